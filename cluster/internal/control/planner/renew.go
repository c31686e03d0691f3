package planner

import (
	"slices"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// A unit whose definition has changed goes on by the former one until it is its turn to start anew. Its standbys come first: see
// renew_standby.go. Then the actives follow, one unit of a group at a time. All of this follows from the orders and reports, so another
// leader goes on with it.

// differs says whether a digest is of another definition than the present one. Without either of them nobody knows.
func (u *unit) differs(d model.Definition) bool {
	return d != "" && u.rules.Definition != "" && d != u.rules.Definition
}

// isOutdated says whether the active runs by a former definition, and needs a new start for the present one. Its member says so, unless
// an apply overtook the activation: the member then runs the present definition, but only the applications that the activation names.
func (u *unit) isOutdated() bool {
	a := u.order.Active
	if a == nil {
		return false
	}
	if !u.removed && (len(u.share().Surplus(a)) > 0 || u.share().Newcomers(&u.order) > 0) {
		return true // only a new activation changes what the unit holds
	}
	return slices.ContainsFunc(u.runOf(a), func(name string) bool {
		r := u.latest(a.Member, name)
		return r != nil && r.Epoch == a.Epoch && r.Phase == record.Running && r.Role == app.Active && u.differs(r.Definition)
	})
}

// isUnderway says whether the unit is on its way, or was given out by its present definition and does not run. One that was lost while it
// ran says nothing against the definition.
func (p progress) isUnderway() bool {
	o := p.by
	if o.Active == nil {
		return o.Previous != nil && o.Previous.Definition == p.of.rules.Definition
	}
	return !o.Active.Released && (o.Quiesce || !p.running(o.Active)) // it may wait for a group that waits for the other units
}

// refutation is how the present definition has failed in the unit, if it has and does not run there all the same.
func (p progress) refutation() (f record.Failure, refuted bool) {
	i := slices.IndexFunc(p.by.Failures, func(f record.Failure) bool { return f.Definition == p.of.rules.Definition })
	if i < 0 || !p.isUnderway() && (!p.of.isOutdated() || slices.ContainsFunc(p.by.Standby, p.isCurrent)) {
		return f, false
	}
	return p.by.Failures[i], true
}

// noteRenewal notes at the end of a turn how far the unit is with its present definition.
func (p *Planner) noteRenewal(u *unit) {
	stored := u.stored(&p.census)
	_, refuted := stored.refutation()
	p.unnoted.put(u.index, false)
	p.outdated.put(u.index, u.isOutdated())
	isStalled := stored.isStalled(p.claims)
	if isStalled { // the unit counts again once the claim has ended
		p.claimants.put(u.index, true)
	}
	p.underway.put(u.index, stored.isUnderway() && !isStalled)
	p.refuted.put(u.index, refuted || u.failedTrial())
}

// renew has the active quiesce if it is the unit's turn to start by its changed definition, and else notes whether it could.
func (t *turn) renew() wait {
	to, w := t.renewsAt()
	switch {
	case to == (model.Member{}):
	case t.renews:
		t.quiesce(to, "its definition has changed")
		t.order.Renews = true
	default:
		t.out.renewable = true
	}
	return w
}

// renewsAt is where a unit that runs by a former definition can start by the present one: at a standby that is ready; or, if there is
// none, where it is, unless only others may have it, or have what it asks for now. Where the present definition has failed to stand by it would fail to
// run, so then the unit goes on as it is, and the member is zero.
func (t *turn) renewsAt() (to model.Member, w wait) {
	o := &t.order
	if !t.isOutdated() || !t.settled() || t.asked.Forbids(pacing.Rollout) != pacing.Go {
		return to, w
	}
	movesAnyway := t.chosen() || t.asked.Command != nil || t.sentAway(o.Active.Member) || t.preemptor(o.Active) != nil
	if movesAnyway {
		return to, w
	}
	if w = t.awaitPacing(pacing.Rollout); w.blocks() {
		return to, w
	}
	comes := t.choice.StandbyMayCome()
	for _, member := range o.Standby {
		stands := t.isCurrent(member) && !t.gone(member)
		var lag wait
		if stands && t.choice.Fit(member) {
			lag = t.awaitPosition(member)
		}
		w = w.then(lag)
		if !stands || lag.blocks() || t.behind(member) {
			comes = true
		} else if t.choice.Fit(member) {
			return member, w
		}
	}
	if comes {
		return to, w
	}
	if to = o.Active.Member; t.choice.Fit(to) {
		return to, w
	}
	to, _ = t.successor()
	return to, w
}

// hasFailed says whether the present definition has failed in a unit, and how.
func (c *census) hasFailed(u *unit) (how string, failed bool) {
	if f, refuted := u.stored(c).refutation(); refuted {
		return "that has failed in " + u.name.String() + ": " + f.String(), true
	}
	return "that has failed in " + u.order.Trial.Err, u.failedTrial()
}

// whyNotRenewed says why a unit that runs has yet to start by its changed definition. It costs time in the units of the group.
func (t *turn) whyNotRenewed() string {
	const outdated = "its definition has changed, and it has yet to restart with the new one: "
	if code := t.asked.Forbids(pacing.Rollout); code != pacing.Go {
		return outdated + t.say.forbidden(code)
	}
	of := t.spans[t.name.Group]
	for _, u := range t.units[of.first:of.end] {
		if how, failed := t.hasFailed(u); failed {
			return outdated + how
		}
	}
	return outdated + "a group updates one unit at a time"
}

// renewal gathers how far a group is with its changed definition.
func (p *Planner) renewal(of span) pacing.Renewal {
	return pacing.Renewal{
		Units: of.end - of.first, Underway: p.underway.in(of) >= 0, Refuted: p.refuted.in(of) >= 0, Rearming: p.rearming.count(of),
		StandbyTrial: p.trials.standbys.pending(of), ActiveTrial: p.trials.actives.pending(of), Incomplete: p.unnoted.in(of) >= 0,
	}
}

// rollOut has the next units start by their changed definitions, once everything else is planned: one of each group, if no other of it is
// under way, and as many as may move at once. It costs time in the number of groups with such units.
func (p *Planner) rollOut() {
	if p.due(0) >= 0 {
		return
	}
	room := p.budget - p.movers
	for i := p.renewable.from(0); i >= 0 && (p.budget == 0 || room > 0); {
		u := p.units[i]
		of := p.spans[u.name.Group]
		if !u.storing && p.renewal(of).MayRenewActive() && p.swapReady(u.name.Group) {
			u.renews = true
			p.touched.put(i, true)
			room--
		}
		i = p.renewable.from(of.end)
	}
}

// stoppedRollouts are alarms of groups in which units go on by a former definition because the present one has failed.
func (p *Planner) stoppedRollouts() (alarms []model.Alarm) {
	for i := p.outdated.from(0); i >= 0; {
		group := p.units[i].name.Group
		of := p.spans[group]
		if n := p.refuted.in(of); n >= 0 {
			how, _ := p.hasFailed(p.units[n])
			alarms = append(alarms, model.Alarm{Unit: model.Unit{Group: group}, Name: Outdated, Why: "units still run an older definition, because " +
				how + ". Apply a version of the specification that runs, or a former one again"})
		}
		i = p.outdated.from(of.end)
	}
	return alarms
}
