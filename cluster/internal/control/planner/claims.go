package planner

import (
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/vacancy"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// After an apply, a unit may still hold an application or an address that the specification no longer gives it. Package vacancy keeps
// these claims. gate_claims.go has who waits for them.

func (u *unit) share() vacancy.Share {
	return vacancy.Share{Rules: u.rules.Rules, Addresses: u.rules.addresses, Removed: u.removed}
}

// surveyOrders updates the claims of the touched units and the candidates of their followers, before any wish is judged. A claim ends
// only when the order without it is stored: the order of the unit that waits could otherwise be stored alone.
func (p *Planner) surveyOrders() {
	var gained, lost bool
	for i := p.touched.from(0); i >= 0; i = p.touched.from(i + 1) {
		u := p.units[i]
		p.guide(u)
		claimed := p.claimed(u, &u.order)
		if u.before != nil {
			claimed = append(claimed, p.claimed(u, u.before)...)
		}
		more, fewer := p.claims.Put(u.name, claimed)
		gained, lost = gained || more, lost || fewer
	}
	if gained {
		p.touchAll()
	} else if lost {
		p.touched.add(p.claimants)
	}
}

// claimed are the claims of a unit by one order.
func (p *Planner) claimed(u *unit, o *record.Order) []vacancy.Resource {
	var lingering []string
	if u.removed && (progress{u, o, &p.census}).phase() == vacant && !o.Empty() {
		lingering = p.stillRuns(u, o)
	}
	return u.share().Claimed(o, lingering, p.spec.Applications)
}

// updateClaims releases what an activation held once it has ended, if the unit does not go on at once. It also adds the addresses to an
// activation that a leader of an earlier release has stored without them.
func (t *turn) updateClaims() wait {
	a := t.last()
	if a == nil || a.Released || t.removed || t.leftBehind(a) {
		return wait{}
	}
	if len(a.Addresses) == 0 && len(t.rules.addresses) > 0 && a.Definition.Starts() == t.rules.Definition.Starts() {
		amend(&t.order).Addresses = t.rules.addresses
		t.step("record the addresses of "+a.Member.String(), "its order does not name them")
	}
	if surplus := t.share().Surplus(a); len(surplus) > 0 && (t.ended(a) || t.gone(a.Member)) {
		why, w := t.vacated(a)
		if w.blocks() {
			return wait{check: w.until}
		}
		amend(&t.order).Released = true
		t.step("give up "+surplus[0].String(), why)
	}
	return wait{}
}

// leftBehind says whether a process has gone in maintenance while it held something that its unit has since lost. The member's next process
// adopts only what the specification has, so neither its reports nor the end of a lease prove the end of the rest. A next
// process with another directory adopts nothing.
func (p progress) leftBehind(a *record.Activation) bool {
	if a == nil || p.unguarded() == "" || p.confirmed(a) {
		return false
	}
	return p.who.gone(a.Member) && (len(p.of.share().Surplus(a)) > 0 || p.adoption() == vacancy.OutOfItsView)
}

// adoption judges the latest process of the member on which a service was left in maintenance.
func (p progress) adoption() vacancy.Adoption {
	latest := p.who.up(p.unguarded())
	return vacancy.JudgeAdoption(p.maintenance().GuardDir, p.who.members[latest].Program)
}
