package agent

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
)

// claims are the members that an active has named as holding all its writes. The stored list alone does not release it from one of them: a
// report that names the member may still be on its way.
type claims struct {
	number uint64   // counts the changes of the list
	has    bool     // there is a list
	latest []string // that is it
	open   []string // all that were named since the leader last stored the latest list

	// droppedAt is when a probe first lacked a member of the stored list; zero unless the report of that is being put off.
	droppedAt time.Time
}

// putOffDrop keeps the stored list in a probe that lacks one of its members, until the lease counts from a later moment than that finding.
// It reports whether it has done so.
//
// An active that can send but not receive loses its standbys too. Its report of that would bar them from the failover, although the active
// never hears that it may write without them. The renewal shows that it still receives. To put the report off is safe, because the service
// waits for every member of the stored list.
func (c *claims) putOffDrop(found *record.Probe, stored record.Mark, now, leasedFrom time.Time) bool {
	isStored := stored.SyncNumber == c.number
	drops := found.HasSync && slices.ContainsFunc(stored.Sync, func(name string) bool { return !slices.Contains(found.Sync, name) })
	if c.droppedAt.IsZero() {
		c.droppedAt = now
	}
	if !isStored || !drops || leasedFrom.After(c.droppedAt) {
		c.droppedAt = time.Time{}
		return false
	}
	found.Sync = stored.Sync
	return true
}

// claim numbers the list of a probe that has found the active. A new activation inherits from its predecessor that the service is
// synchronous, under the number zero. So the lack of a list is news to the leader then.
func (c *claims) claim(found *record.Probe, stored record.Mark) {
	isMistaken := stored.SyncNumber == c.number && stored.HasSync != found.HasSync
	if isMistaken || found.HasSync != c.has || !slices.Equal(found.Sync, c.latest) {
		c.number++
		c.has, c.latest, c.open = found.HasSync, found.Sync, union(c.open, found.Sync)
	}
	found.SyncNumber = c.number
}

// binding returns the members that the leader may count on, now or later.
func (c *claims) binding(stored record.Mark) []string {
	if stored.SyncNumber == c.number {
		c.open = c.latest
	}
	return union(stored.Sync, c.open)
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}
