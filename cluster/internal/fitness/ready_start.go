package fitness

import (
	"time"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/model"
)

// After a restart of all servers, nobody can tell that the former processes have ended, so their units wait for start_after.
// A process that was ready meanwhile would get clients whose calls fail.

// MayAwaitLeases reports whether JudgeStart is needed for a process that has known a leader for so long. Calls outlast a short wait by themselves.
// The limit is for units that wait for more than a lease, such as an operator.
func MayAwaitLeases(startAfter, ledFor time.Duration) bool {
	return startAfter >= process.DefaultTimeout && ledFor < 2*startAfter
}

// JudgeStart refuses while the active of one of some orders is out of contact. Until the leader has listed the process that asks, the orders may
// be those of a former leader.
func JudgeStart(isListed bool, orders []model.Order, readErr error) Verdict {
	switch {
	case readErr != nil:
		return notReady(Behind, "the orders cannot be read: %w", readErr)
	case !isListed:
		return notReady(AwaitsLeases, "the leader has not listed this process yet")
	}
	for _, o := range orders {
		if o.Active != nil && !o.LostAt.IsZero() {
			return notReady(AwaitsLeases, "%v waits until the lease of %v has ended", o.Unit, o.Active.Member)
		}
	}
	return Verdict{}
}
