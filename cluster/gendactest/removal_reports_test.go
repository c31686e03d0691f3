package gendactest

import (
	"strings"
	"testing"
)

// a1 stops db while the cluster has no majority, and then stays for its vote. No goodbye tells the leader of that stop.
func TestARemovedMemberThatStaysToVoteReportsItsStops(t *testing.T) {
	const grows, script = 3, `
		seed 421734022
		0s add new1
		1s add new2
		3.52s halt db for 2.53s
		3.534s remove a1
		4.776s kill new2 for 100s
		`
	for name, more := range map[string]string{
		"the majority is soon back":            "",
		"it is back after the stop's deadline": "7s isolate new1 for 70s",
	} {
		t.Run(name, func(t *testing.T) {
			s, err := parseScript(script + more)
			if err != nil {
				t.Fatal(err)
			}
			out := play(t, defaults([]Option{Operations()}), parse(t, sites[grows]), services(), s)
			_, since, _ := strings.Cut(out.timeline(), "new2 is killed")
			meanwhile, _, _ := strings.Cut(since, "new2 begins")
			if len(out.problems) > 0 || !strings.Contains(meanwhile, "db/db starts as active on new1") {
				t.Errorf("%v, want db to start while new2 is down:\n%s", out.problems, out.timeline())
			}
		})
	}
}
