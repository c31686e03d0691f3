package agent

import (
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

// claims are the members that an active has named as holding all its writes. The stored list alone does not release it from one of them: a
// report that names the member may still be on its way.
type claims struct {
	number uint64   // counts the changes of the list
	has    bool     // there is a list
	latest []string // that is it
	open   []string // all that were named since the leader last stored the latest list
}

// claim numbers the list of a probe that has found the active.
func (c *claims) claim(found *model.Probe) {
	if found.HasSync != c.has || !slices.Equal(found.Sync, c.latest) {
		c.number++
		c.has, c.latest, c.open = found.HasSync, found.Sync, union(c.open, found.Sync)
	}
	found.SyncNumber = c.number
}

// binding returns the members that the leader may count on, now or later.
func (c *claims) binding(stored model.Mark) []string {
	if stored.SyncNumber == c.number {
		c.open = c.latest
	}
	return union(stored.Sync, c.open)
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}
