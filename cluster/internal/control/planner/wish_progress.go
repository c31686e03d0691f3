package planner

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// expire ends the wishes whose time is over. A Drain that is done goes on to hold: its time was for becoming empty.
func (p *Planner) expire() {
	for _, w := range slices.Clone(p.wishes.All()) {
		drain := w.What == model.Drain
		if w.Until.IsZero() || p.now.Before(w.Until) || drain && w.State == model.Done {
			continue
		}
		switch {
		case drain:
			w.State, w.Reason = model.TimedOut, w.Member+" may have units again. Still there: "+listed(p.left(w))
		case w.What.Stands():
			w.State, w.Reason = model.Withdrawn, "its time is over"
		default:
			w.State = model.TimedOut
		}
		p.further(w)
	}
}

// emptied says whether a member has nothing left of the units that a wish is about.
func (p *Planner) emptied(w *model.Wish) (model.WishState, model.Refusal, string) {
	state, reason := model.Done, ""
	for u := range p.coveredAt(*w, w.Member) {
		if t := p.inspect(u); t.holds(w.Member) {
			return model.Open, "", u.name.String() + " has yet to leave " + w.Member + t.held.suffix()
		} else if u.storing { // it may be planned anew before its order is stored
			state, reason = model.Open, w.Reason
		}
	}
	return state, "", reason
}

// left are the units that have yet to leave a member.
func (p *Planner) left(w model.Wish) (names []string) {
	for u := range p.coveredAt(w, w.Member) {
		if t := p.inspect(u); t.holds(w.Member) {
			names = append(names, u.name.String())
		}
	}
	return names
}

// review says which open wishes have come further. See progress for what it costs.
func (p *Planner) review() {
	for _, w := range slices.Clone(p.wishes.All()) {
		if was := w; w.State == model.Open {
			if w.State, w.Code, w.Reason = p.progress(&w); w != was {
				if w.State == model.Done {
					w = withLosses(w, p.covered(w))
				}
				p.further(w)
			}
		}
	}
}

// further notes a wish that has come further, to be stored.
func (p *Planner) further(w model.Wish) {
	p.plan.Wishes = append(p.plan.Wishes, w)
	p.Wish(w)
}

// progress says how far an open wish has come. It ends by what the dictionary has of its units. It costs time in the units that the
// member has which it is about; for a Rebalance in all units, and otherwise in the units that it is about.
func (p *Planner) progress(w *model.Wish) (model.WishState, model.Refusal, string) {
	if w.What == model.Move && w.Member == "" {
		return p.nameStandby(w)
	}
	switch {
	case w.What.Empties() || w.What == model.Bar:
		return p.emptied(w)
	case w.What == model.ConfirmStopped:
		return p.confirmation(w)
	case w.What == model.Rebalance:
		return p.rebalance(w)
	case w.What.Moves():
		return p.movedAll(w)
	}
	for u := range p.covered(*w) {
		t := p.inspect(u)
		if waits, why := t.waitsFor(w); waits {
			if w.What == model.Clear && !u.storing { // its next turn forgets the failures
				p.touched.put(u.index, true)
			}
			return model.Open, "", why
		} else if u.storing { // it may be planned anew before its order is stored
			return model.Open, "", w.Reason
		}
	}
	return model.Done, "", ""
}

// holds says whether a member, in whatever incarnation, has a place of the unit or may still act for it.
func (p progress) holds(name string) bool {
	isOver := p.phase() == vacant || (p.phase() == ending && p.ended(p.last()))
	return (!isOver && p.holder() == name) || slices.ContainsFunc(p.by.Standby, func(s model.Member) bool { return s.Name == name })
}

// serviceRuns says whether a member in contact still runs a service of the unit, in any role. After a halt, an operator may work on its files.
func (t *turn) serviceRuns() bool {
	return slices.ContainsFunc(t.reports, func(r record.Report) bool {
		runs := r.Phase == record.Quiesced || (r.Phase != record.Unreported && !r.Phase.Over())
		return runs && r.Probe != nil && t.up(r.Member.Name) == r.Member
	})
}

// waitsFor says what a Halt, a Mode, a Maintain or a Clear has yet to do for the unit.
func (t *turn) waitsFor(w *model.Wish) (waits bool, why string) {
	o := &t.order
	switch w.What {
	case model.Halt, model.Mode:
		stops := w.What == model.Halt || !t.rules.RunsIn(w.Mode)
		lingers := w.What == model.Halt && t.serviceRuns()
		return stops && (t.phase() != vacant || lingers), t.name.String() + " has yet to stop" + t.held.suffix()
	case model.Maintain:
		return t.awaitsMaintenance(w)
	case model.Clear:
		return slices.ContainsFunc(o.Failures, func(f record.Failure) bool { return t.forgets(w, f) }), ""
	default: // the others are looked at elsewhere, or done at once
	}
	return false, ""
}

// nameStandby says where a Move goes that leaves it open: to the first standby of a unit that runs, once that is ready. In a
// pool it goes to a spare, and without either to the next candidate.
func (p *Planner) nameStandby(w *model.Wish) (model.WishState, model.Refusal, string) {
	u := p.wantedUnit(w.Unit)
	if u == nil {
		return model.Refused, model.UnknownUnit, w.Unit.String() + " is not a unit of the specification"
	}
	t := p.inspect(u)
	t.listen()
	t.order.Standby = t.usableFirst(t.choice.Staying())
	o := &t.order
	delayed := t.rules.FailoverDelay > 0 && t.phase() == lost // the command ends the delay
	switch {
	case o.Wish == w.ID && o.Active != nil: // it has begun, and somebody changed the wish before the dictionary had the name
		w.Member = cmp.Or(o.Target, o.Active.Member).Name
		return model.Open, "", ""
	case w.Recall != "":
		return model.Withdrawn, "", w.Recall
	case t.rules.Standbys == 0 && t.rules.Spares.Max == 0:
		if o.Active != nil {
			if next, found := t.instead(o.Active.Member); found && !t.choice.WouldReturnFrom(next.Name) {
				w.Member = next.Name
				return model.Open, "", ""
			}
		}
		return model.Refused, model.NoStandby, u.name.String() + " has no standby in the specification: name the member to move it to"
	case !t.settled() && !delayed:
		return model.Open, "", u.name.String() + " does not run yet"
	case t.rules.Standbys == 0:
		spare, found := t.instead(o.Active.Member)
		if !found {
			return model.Refused, model.NoStandby, u.name.String() + " has no spare left that could take it"
		}
		w.Member = spare.Name
		return model.Open, "", ""
	case len(o.Standby) == 0:
		return model.Refused, model.NoStandby, u.name.String() + " has no standby"
	case !delayed && t.choice.WouldReturnFrom(o.Standby[0].Name): // only a Move that names its member overrules the tiers
		return model.Refused, model.Preferred, t.say.preferred()
	case !t.ready(o.Standby[0]):
		return model.Open, "", o.Standby[0].Name + " does not stand by yet"
	case t.longBehind(o.Standby[0]):
		return model.Refused, model.Unfit, t.say.behind(o.Standby[0])
	case t.behind(o.Standby[0]):
		return model.Open, "", t.say.behind(o.Standby[0])
	default:
		w.Member = o.Standby[0].Name
		return model.Open, "", ""
	}
}

// movedAll says how far a Move or Restart has come. Of several units some may have moved when others cannot: then it names these.
func (p *Planner) movedAll(w *model.Wish) (model.WishState, model.Refusal, string) {
	all, moved, left := 0, 0, []string(nil)
	state, code, reason := model.Done, model.Refusal(""), ""
	for u := range p.covered(*w) {
		all++
		t := p.inspect(u)
		t.listen()
		w.Begun = w.Begun || u.order.Wish == w.ID
		is, refusal, why := t.moved(w)
		switch {
		case is == model.Open:
			return is, refusal, why
		case u.storing: // it may be planned anew before its order is stored
			return model.Open, w.Code, w.Reason
		case is == model.Done:
			moved++
			continue
		case len(left) == 0:
			state, code, reason = is, refusal, why
		}
		left = append(left, u.name.String())
	}
	if all > 1 && len(left) > 0 {
		reason = fmt.Sprintf("%s. Not moved: %s, the first because %s", haveMoved(moved), listed(left), reason)
	}
	return state, code, reason
}

// moved says how far a Move or Restart has come for the unit.
func (t *turn) moved(w *model.Wish) (model.WishState, model.Refusal, string) {
	o := &t.order
	switch begun := o.Wish >= w.ID; {
	case t.asked.Halted != nil:
		return model.Refused, model.Halted, t.say.halted()
	case completed(o, t.rules) && w.What == model.Move:
		return model.Refused, model.Ended, t.say.completed()
	case completed(o, t.rules) && o.Wish >= w.ID: // it has run again, and not for long
		return model.Done, "", ""
	case w.What == model.Move && w.Member != "" && t.settled() && o.Active.Member.Name == w.Member:
		return model.Done, "", ""
	case o.Active == nil && t.choice.StaysAway() && w.What == model.Restart:
		return model.Done, "", "" // there is nothing to restart, and there may never be
	case o.Active == nil && t.choice.StaysAway():
		return model.Refused, model.Unfit, t.name.String() + " is pinned to a member that may not run it now"
	case o.Wish > w.ID || t.asked.Command != nil && t.asked.Command.ID > w.ID && !begun:
		return model.Done, "", "" // a later wish says where the unit goes
	case !begun && w.Recall != "":
		return model.Withdrawn, "", w.Recall
	case !begun:
		if code, why := t.refuseMove(w); code != "" {
			return model.Refused, code, why
		}
		if to := t.up(w.Member); t.behind(to) {
			return model.Open, "", t.say.behind(to)
		}
		return model.Open, "", t.name.String() + " waits until it can be moved" + t.held.suffix()
	case !t.settled():
		return model.Open, "", t.name.String() + " is being moved" + t.held.suffix()
	case w.What == model.Move:
		return model.Refused, model.Returned, t.name.String() + " could not become active at " + w.Member + ", and is at " + o.Active.Member.Name + t.whyBack()
	}
	return model.Done, "", ""
}

// whyBack is for the end of a reason, if the probes have undone a switchover.
func (t *turn) whyBack() string {
	if t.now.Before(t.service().Retry) {
		return ": " + t.order.Active.Why
	}
	return ""
}

// expiry wakes the planner when the time of a wish is over.
func (p *Planner) expiry() (next time.Time) {
	for _, w := range p.wishes.All() {
		next = firstAfter(p.now, next, w.Until)
	}
	return next
}
