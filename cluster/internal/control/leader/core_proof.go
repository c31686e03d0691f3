package leader

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

const (
	// proofWithin is how long a plan waits for the message of a dead member's guard.
	proofWithin = 20 * time.Millisecond
	// unitsToAwaitProof is the smallest number of units for which a plan waits for that message. With fewer, one more write costs little.
	unitsToAwaitProof = 32
)

// An awaitedProof puts off the plan after a member's death until its guard has confirmed that nothing of it runs. Safe units cannot move
// before that, so an earlier plan would only store that each is lost, and their failover would wait behind that write.
type awaitedProof struct {
	of    model.Member
	until time.Time
}

// after returns what is awaited once the members have changed from one look to the next. Nothing is if a group fails over fast.
func (p awaitedProof) after(was, is []planner.MemberFacts, units *spec.Units, now time.Time) awaitedProof {
	if now.Before(p.until) && slices.ContainsFunc(is, func(m planner.MemberFacts) bool { return m.Member == p.of && isUnproven(m) }) {
		return p
	}
	for _, m := range is {
		wasAlive := func(w planner.MemberFacts) bool {
			return w.Member == m.Member && (w.State == model.Up || w.State == model.Suspect)
		}
		if isUnproven(m) && slices.ContainsFunc(was, wasAlive) && isWorthAProof(units) {
			return awaitedProof{of: m.Member, until: now.Add(proofWithin)}
		}
	}
	return awaitedProof{}
}

func isUnproven(m planner.MemberFacts) bool { return m.State == model.Dead && !m.Ended }

func isWorthAProof(units *spec.Units) bool {
	return len(units.All) >= unitsToAwaitProof && !slices.ContainsFunc(units.Groups(), func(r *spec.Rules) bool { return r.Fast })
}
