package fitness

import (
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// After a restart of all servers, nobody can tell that the former processes have ended, so their units wait for start_after.
// A process that was ready meanwhile would get clients whose calls fail.

// MayAwaitLeases reports whether readiness may still be held back after the elapsed time. A short start_after never holds it back, because
// calls outlast that wait. The limit of twice start_after keeps a unit that needs an operator from blocking a start.
func MayAwaitLeases(startAfter, elapsed time.Duration) bool {
	return startAfter >= process.DefaultTimeout && elapsed < 2*startAfter
}

// A Start is a process that has not been ready yet.
type Start struct {
	Member     string
	IsListed   bool      // until the leader has listed the process, the orders may be those of a former leader
	Now        time.Time // the cluster's time
	StartAfter time.Duration
	Voters     []genleader.Member
}

// followsRestart reports whether most voters have only just started.
func (s Start) followsRestart() bool {
	young := 0
	for _, voter := range s.Voters {
		if MayAwaitLeases(s.StartAfter, s.Now.Sub(genleader.StartedAt(voter.Incarnation))) {
			young++
		}
	}
	return 2*young > len(s.Voters)
}

// awaited returns the last holder of a unit, if the unit can be expected to run again when that lease has ended.
func (s Start) awaited(o record.Order) (holder model.Member, waits bool) {
	switch {
	case o.Active != nil:
		holder, waits = o.Active.Member, !o.LostAt.IsZero() && MayAwaitLeases(s.StartAfter, s.Now.Sub(o.LostAt))
	case o.Previous != nil: // at other times, such a unit may lack a candidate for long
		holder, waits = o.Previous.Member, s.followsRestart()
	}
	isBoundToOther := o.Unit.Copy == holder.Name && o.Unit.Copy != s.Member // such a copy stays down until its member is back
	return holder, waits && !isBoundToOther
}

// JudgeStart reports a process as not ready while any of the orders waits for the lease of a lost active.
func JudgeStart(s Start, orders []record.Order, readErr error) Verdict {
	switch {
	case readErr != nil:
		return notReady(Behind, "the orders cannot be read: %w", readErr)
	case !s.IsListed:
		return notReady(AwaitsLeases, "the leader has not listed this process yet")
	}
	for _, o := range orders {
		if holder, waits := s.awaited(o); waits {
			return notReady(AwaitsLeases, "%v waits until the lease of %v has ended, and another process can run it", o.Unit, holder)
		}
	}
	return Verdict{}
}
