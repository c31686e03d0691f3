package planner

import (
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/planner/internal/vacancy"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// blocker returns a claim that keeps the unit from its activation after last. The unit has another turn when claims change.
func (t *turn) blocker(last *record.Activation) (vacancy.Claim, bool) {
	claim, blocks := t.claims.Blocker(t.share(), &t.order, last)
	t.out.claimant = t.out.claimant || blocks
	return claim, blocks
}

// awaitClaim returns the wait of the activation after last for a claim.
func (t *turn) awaitClaim(last *record.Activation) wait {
	if claim, blocks := t.blocker(last); blocks {
		return activeAwaits(t.sayClaim(claim, t.name))
	}
	return wait{}
}

// isStalled reports whether a unit has stopped or was lost, and now waits for a claim. Such a unit counts neither in move_budget nor in its
// group's rollout, because the holder of the claim may be waiting for either.
func (p progress) isStalled(claims *vacancy.Claims) bool {
	a := p.last()
	if a == nil {
		return false
	}
	_, isBlocked := claims.Blocker(p.of.share(), p.by, a)
	return isBlocked && (p.ended(a) || p.who.gone(a.Member))
}

// awaitOthers returns the wait of a unit that is handing over for other units.
func (t *turn) awaitOthers(a *record.Activation) wait {
	if w := t.awaitClaim(a); w.blocks() || len(t.share().Surplus(a)) == 0 { // see pacing.Move.BlocksNeed
		return w
	}
	if need := t.need(); need.Unmet() {
		return activeAwaits(t.say.need(need))
	}
	return wait{}
}

// swapReady says whether all groups that have to stop together with this one have renewed and tried their standbys. A group that stopped
// earlier would be down meanwhile, and for good if another one's new definition fails.
func (p *Planner) swapReady(group string) bool {
	if p.claims.Empty() {
		return true
	}
	awaited := p.awaitedBy(group)
	if !awaited[group] {
		return true
	}
	for name := range awaited {
		if of, kept := p.spans[name]; kept && (p.aging.in(of) >= 0 || !p.renewal(of).StandbysHold()) {
			return false
		}
	}
	return true
}

// awaitedBy returns the groups for whose claims a group may wait, directly or not.
func (p *situation) awaitedBy(group string) map[string]bool {
	return p.claims.AwaitedBy(group, func(group string) (vacancy.Demand, bool) {
		of, kept := p.spans[group]
		if !kept {
			return vacancy.Demand{}, false
		}
		grows := func(u *unit) bool { return u.share().Newcomers(&u.order) > 0 }
		return vacancy.Demand{Share: p.units[of.first].share(), Grows: p.claims.Dropped() && slices.ContainsFunc(p.units[of.first:of.end], grows)}, true
	})
}
