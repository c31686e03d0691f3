package leader

import (
	"time"

	"github.com/gendac/gendac/cluster/internal/control/store"
)

// follow plans by a later version of the specification. What waits to be written was planned by the one before.
func (l *leader) follow(s *store.Specification) {
	l.spec, l.house, l.unplanned = s, true, false
	l.plan.Follow(s.Spec, s.Units)
	l.reconsider()
	l.dropChangedFences()
}

// deferAdmissions spares a member that does not lead a new planner for each admission, which costs time in the number of units. The planner
// catches up before the member leads, and before another version. Next is the specification that has come, if any.
func (l *leader) deferAdmissions(next *store.Specification, leads bool) {
	onlyAdmissions := next != nil && next.Rev == l.spec.Rev && next.Follows(l.spec)
	switch {
	case onlyAdmissions && !leads:
		l.spec, l.unplanned = next, true
	case l.unplanned && (leads || next != nil):
		l.follow(l.spec)
	}
}

// begin stores this member's own specification as the first version. Nothing is planned before the dictionary has one.
func (l *leader) begin(now time.Time) {
	if l.flying == nil && l.paused.IsZero() {
		if records := l.spec.Next(nil, l.self.Name, "the first leader was started with it", now); !l.unreadable.Blocks(records[0]) {
			l.send(&batch{began: now, records: records, first: true})
		}
	}
	l.wakeAt(now, 0)
}
