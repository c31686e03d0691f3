package planner

import (
	"cmp"
	"slices"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
)

// A unit whose definition has changed goes on by the former one until it is its turn to start anew. Its standbys come first: see
// renew_standby.go. Then the actives follow, one unit of a group at a time. All of this follows from the orders and reports, so another
// leader goes on with it.

// differs says whether a digest is of another definition than the present one. Without either of them nobody knows.
func (u *unit) differs(d model.Definition) bool {
	return d != "" && u.rules.Definition != "" && d != u.rules.Definition
}

// isOutdated says whether the active runs by a former definition, and needs a new start for the present one. Its member says so.
func (u *unit) isOutdated() bool {
	a := u.order.Active
	if a != nil && !u.removed && len(u.share().Surplus(a)) > 0 { // only a new activation ends its claims
		return true
	}
	return a != nil && slices.ContainsFunc(u.runOf(a), func(name string) bool {
		r, answered := u.report(a.Member, name, a.Epoch)
		return answered && r.Epoch == a.Epoch && r.Phase == model.Running && r.Role == app.Active && u.differs(r.Definition)
	})
}

// runsFormer says whether anything of the unit runs by a former definition on a member in contact.
func (p *Planner) runsFormer(u *unit) bool {
	return slices.ContainsFunc(u.reports, func(r model.Report) bool {
		return r.Phase == model.Running && u.differs(r.Definition) && !p.gone(r.Member)
	})
}

// isUnderway says whether the unit is on its way, or was given out by its present definition and does not run. One that was lost while it
// ran says nothing against the definition.
func (u *unit) isUnderway() bool {
	o := &u.order
	if o.Active == nil {
		return o.Previous != nil && o.Previous.Definition == u.rules.Definition
	}
	return !o.Active.Released && (o.Quiesce || !u.stored().running(o.Active)) // it may wait for a group that waits for the other units
}

// refutation is how the present definition has failed in the unit, if it has and does not run there all the same.
func (t *turn) refutation() (f model.Failure, refuted bool) {
	i := slices.IndexFunc(t.order.Failures, func(f model.Failure) bool { return f.Definition == t.rules.Definition })
	if i < 0 || !t.isUnderway() && (!t.isOutdated() || slices.ContainsFunc(t.order.Standby, t.isCurrent)) {
		return f, false
	}
	return t.order.Failures[i], true
}

// noteRenewal notes at the end of a turn how far the unit is with its present definition.
func (t *turn) noteRenewal() {
	_, refuted := t.refutation()
	t.outdated.put(t.index, t.isOutdated())
	t.underway.put(t.index, t.isUnderway())
	t.refuted.put(t.index, refuted || t.failedTrial())
}

// renew has the active quiesce if it is the unit's turn to start by its changed definition, and else notes whether it could.
func (t *turn) renew() {
	begins := t.renews
	t.renews = false
	to, may := t.renewsAt()
	if may && begins {
		t.quiesce(to, "its definition has changed")
		t.order.Renews, may = true, false
	}
	t.renewable.put(t.index, may)
}

// renewsAt is where a unit that runs by a former definition can start by the present one: at a standby that is ready; or, if there is
// none, where it is, unless only others may have it, or have what it asks for now. Where the present definition has failed to stand by it would fail to
// run, so then the unit goes on as it is.
func (t *turn) renewsAt() (to model.Member, may bool) {
	o := &t.order
	if !t.settled() || !t.isOutdated() || t.whyNotRenewed() != "" || t.movesAnyway() || !t.needsMet() {
		return to, false
	}
	comes := t.choice.StandbyMayCome()
	for _, member := range o.Standby {
		if !t.isCurrent(member) || t.gone(member) || t.choice.Fit(member) && !t.keepsUp(member) || t.behind(member) != "" {
			comes = true
		} else if t.choice.Fit(member) {
			return member, true
		}
	}
	if comes {
		return to, false
	}
	if to = o.Active.Member; t.choice.Fit(to) {
		return to, true
	}
	if to, may = t.successor(); !may {
		t.wakeAt(t.choice.RetryAt(t.choice.IsCandidate))
	}
	return to, may
}

// movesAnyway says whether a unit that runs is to move for another reason. Then it starts by its present definition there.
func (t *turn) movesAnyway() bool {
	a := t.order.Active
	return t.chosen() || t.asked.order != nil || t.sentAway(a.Member) || t.preemptor(a) != nil
}

// whyNotRenewed says what somebody has asked for that keeps the unit as it is.
func (t *turn) whyNotRenewed() string {
	switch {
	case t.halted != nil:
		return t.whyHalted()
	case t.locked != nil:
		return t.whyLocked()
	case t.paused != nil:
		return t.name.String() + " is paused" + asker(t.paused)
	}
	return ""
}

// hasFailed says how the present definition has failed in a unit; empty if it has not.
func (p *Planner) hasFailed(u *unit) string {
	t := p.inspect(u)
	if f, refuted := t.refutation(); refuted {
		return "that has failed in " + u.name.String() + ": " + f.String()
	}
	if u.failedTrial() {
		return "that has failed in " + u.order.Trial.Err
	}
	return ""
}

// awaitsRenewal says that a unit that runs has yet to start by its changed definition; empty if it has not. It costs time in the units of
// the group.
func (t *turn) awaitsRenewal() string {
	if !t.isOutdated() {
		return ""
	}
	why := t.whyNotRenewed()
	of := t.spans[t.name.Group]
	for i := of.first; why == "" && i < of.end; i++ {
		why = t.hasFailed(t.units[i])
	}
	return "its definition has changed, and it has yet to start by the new one: " + cmp.Or(why, "one unit of a group does at a time")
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
		if !u.storing && p.underway.in(of) < 0 && p.refuted.in(of) < 0 && !p.trials.standbys.pending(of) && !p.trials.actives.pending(of) &&
			p.swapReady(u.name.Group) {
			u.renews = true
			p.touched.put(i, true)
			room--
		}
		i = p.renewable.from(of.end)
	}
}

// in returns the first unit of a group that is in the set; -1 if there is none.
func (s set) in(group span) int {
	if i := s.from(group.first); i < group.end {
		return i
	}
	return -1
}

// stoppedRollouts are alarms of groups in which units go on by a former definition because the present one has failed.
func (p *Planner) stoppedRollouts() (alarms []model.Alarm) {
	for i := p.outdated.from(0); i >= 0; {
		group := p.units[i].name.Group
		of := p.spans[group]
		if n := p.refuted.in(of); n >= 0 {
			alarms = append(alarms, model.Alarm{Unit: model.Unit{Group: group}, Name: Outdated, Why: "units go on by a former definition instead of the present one, because " +
				p.hasFailed(p.units[n]) + ". Apply a version of the specification that runs, or a former one again"})
		}
		i = p.outdated.from(of.end)
	}
	return alarms
}
