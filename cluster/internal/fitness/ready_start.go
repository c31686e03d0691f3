package fitness

import (
	"time"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/model"
)

// After a restart of all servers, nobody can tell that the former processes have ended, so their units wait for start_after.
// A process that was ready meanwhile would get clients whose calls fail.

// MayAwaitLeases reports whether a start still waits, so long after its first leader or a unit's loss. Calls outlast a short wait by themselves.
// The limit is for units that wait for more than a lease, such as an operator.
func MayAwaitLeases(startAfter, elapsed time.Duration) bool {
	return startAfter >= process.DefaultTimeout && elapsed < 2*startAfter
}

// A Start is a process that has not been ready yet.
type Start struct {
	Member     string
	IsListed   bool      // until the leader has listed the process, the orders may be those of a former leader
	Now        time.Time // the cluster's time
	StartAfter time.Duration
}

// awaits reports whether a unit has lost its active, and can be expected to run again when that lease has ended.
func (s Start) awaits(o model.Order) bool {
	if o.Active == nil || o.LostAt.IsZero() {
		return false
	}
	isBoundToOther := o.Unit.Copy == o.Active.Member.Name && o.Unit.Copy != s.Member // such a copy stays down until its member is back
	return !isBoundToOther && MayAwaitLeases(s.StartAfter, s.Now.Sub(o.LostAt))
}

// JudgeStart refuses while one of some orders waits for the lease of a lost active.
func JudgeStart(s Start, orders []model.Order, readErr error) Verdict {
	switch {
	case readErr != nil:
		return notReady(Behind, "the orders cannot be read: %w", readErr)
	case !s.IsListed:
		return notReady(AwaitsLeases, "the leader has not listed this process yet")
	}
	for _, o := range orders {
		if s.awaits(o) {
			return notReady(AwaitsLeases, "%v waits until the lease of %v has ended", o.Unit, o.Active.Member)
		}
	}
	return Verdict{}
}
