package leader

import (
	"fmt"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// A comeback tracks the members of a large cluster that returns from a stop of all. Its first plan waits for them: the first ones would get
// all units while they are busy linking to the others.
type comeback struct {
	arrivals
	over bool // this process has planned, so it never waits again
}

// wait returns for how long the first plan is put off. It is zero once all members are up, or no further one has arrived for timing.settle.
// That time counts only from the first arrival, because the members get their leases together.
func (c *comeback) wait(s *store.Specification, up int, now time.Time) time.Duration {
	listed, settle := len(s.Spec.Members), s.Spec.Timing.Settle.Std()
	if listed < largeCluster || up >= listed {
		return 0
	}
	c.count(up, listed, now)
	if up == 0 {
		c.latest = now
	}
	return max(0, earlier(c.latest.Add(settle), c.first.Add(openSettles*settle)).Sub(now))
}

// hasRun tells a running cluster from one that has restarted. It reports whether the last published membership shows as up both a present
// process and the process of an active unit. After a restart of all members, no membership shows both. With few units the present process is enough,
// because all their actives may have been on one member that is lost.
func hasRun(published []record.MemberStatus, present map[model.Member]bool, orders map[model.Unit]store.Order) bool {
	wasUp, isRecent := map[model.Member]bool{}, false
	for _, m := range published {
		if m.State == model.Up {
			wasUp[m.Member], isRecent = true, isRecent || present[m.Member]
		}
	}
	if !isRecent || len(orders) < manyUnits {
		return isRecent
	}
	for _, o := range orders {
		if o.Active != nil && wasUp[o.Active.Member] {
			return true
		}
	}
	return false
}

// awaitReturn returns for how long the first plan after a stop of all members is put off. Meanwhile it publishes who is back, so that every
// member can tell that the units are down.
func (l *leader) awaitReturn(now time.Time) (wait time.Duration) {
	if l.comeback.over {
		return 0
	}
	present, isNews := upMembers(l.spec, l.facts.Members), l.comeback.first.IsZero()
	up := len(present)
	present[l.self] = true
	if len(l.orders) > 0 && !hasRun(l.published.Members, present, l.orders) {
		wait = l.comeback.wait(l.spec, up, now)
	}
	if wait == 0 {
		l.comeback.over = true
		return 0
	}
	if isNews {
		why := fmt.Sprintf("all members have stopped, and more of them may return within %v", openSettles*l.spec.Spec.Timing.Settle.Std())
		l.note([]model.Step{{What: "wait", Why: why}})
	}
	if l.flying == nil && l.paused.IsZero() {
		b := &batch{began: now}
		l.publish(b, l.membership(now), now)
		if b.membership != nil {
			l.send(b)
		}
	}
	return wait
}
