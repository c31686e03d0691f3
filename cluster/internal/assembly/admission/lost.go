package admission

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/model"
)

// Thin members outlive the disks of their servers. They still know of the cluster, so nobody founds another, and they have nothing that
// could bring it back.

// Wiped returns the voters whose names later processes without state have taken, if the others are no majority. blank has the latest
// such process of each name.
func Wiped(voters []model.Member, blank map[string]model.Member) (names []string) {
	for _, voter := range voters {
		if blank[voter.Name].Incarnation > voter.Incarnation {
			names = append(names, voter.Name)
		}
	}
	if 2*len(names) < len(voters) {
		return nil
	}
	slices.Sort(names)
	return names
}

// An Origin describes a cluster to a process that is in another of the same name, or in none.
type Origin struct {
	Bootstrapped time.Time `json:"bootstrapped"`
	Restored     bool      `json:"restored,omitempty"`
	Voters       []string  `json:"voters,omitempty"`
}

// Succeeds reports whether a cluster has taken the place of a former one: it is later, and was restored or has most of its voters. A
// cluster that was founded by mistake beside a living one does neither.
func (o Origin) Succeeds(former Origin) bool {
	taken := 0
	for _, name := range former.Voters {
		if slices.Contains(o.Voters, name) {
			taken++
		}
	}
	return o.Bootstrapped.After(former.Bootstrapped) && (o.Restored || 2*taken > len(former.Voters))
}
