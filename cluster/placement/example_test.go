package placement_test

import (
	"fmt"

	"github.com/gendac/gendac/cluster/internal/control/ranking"
	"github.com/gendac/gendac/cluster/placement"
)

// onSSD accepts only members with the label disk=ssd, in the planner's order. A program registers it as
// node.Config{Placement: map[string]placement.Func{"ssd": onSSD}}, and a group asks for it with "placement: ssd".
func onSSD(r placement.Request) (names []string) {
	for _, c := range r.Candidates {
		if c.Label("disk") == "ssd" {
			names = append(names, c.Name)
		}
	}
	return names
}

// Ask calls a function as the planner does, so it suits a test.
func Example() {
	withDisk := func(name, disk string) placement.Available {
		return placement.Available{Name: name, Label: func(string) string { return disk }}
	}
	fmt.Println(ranking.Ask(onSSD, placement.Request{Candidates: []placement.Available{withDisk("m1", "hdd"), withDisk("m2", "ssd")}}))
	// Output: [m2] <nil>
}
