package planner

import (
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// Explain says why a unit is where it is and, for every other member, why it is not there; false if there is no such unit. It changes
// no decision, and costs time in the number of members and of touched units.
func (p *Planner) Explain(name model.Unit, now time.Time) (model.Explanation, bool) {
	if p.named[name] != nil && p.late { // the unit may wait for one that was removed
		p.Follow(p.spec, p.wanted)
	}
	u := p.named[name]
	if u == nil {
		return model.Explanation{}, false
	}
	p.surveyOrders()
	p.survey()
	at := p.situation
	at.now, at.clock = now.Round(0).UTC(), now
	defer p.setAside(u)()
	t := at.inspect(u)
	t.listen()
	told := model.Explanation{Unit: name}
	if a := t.order.Active; a != nil {
		if _, w := t.vacated(a); w.blocks() || t.phase() != lost {
			told.Active = a.Member.Name
		}
	}
	told.Why = t.whyHere(told.Active == "")
	if told.Active != "" {
		told.Why += t.say.positions(t.order.Active.Member)
	}
	w := rehearse(&at, u)
	if w.what != told.Why {
		told.Awaits, told.Until = w.what, w.until
	}
	// Only the leader's own planner knows for how long a probe has been awaited, and it may have given up.
	isOver := t.phase() == lost && told.Active == ""
	if why, is := t.awaitsOperator(); is && isOver && w.kind == forProbe {
		told.Awaits += "; " + why
	}
	for seat := range t.roster.Named {
		if s := &t.roster.Seats[seat]; s.Name != told.Active {
			other := t.elsewhere(s)
			other.Why += t.say.positions(s.Up)
			told.Others = append(told.Others, other)
		}
	}
	return told, true
}

// whyHere says why the active place is where it is, or why nobody has it. With isOver, an active acts no more because its member is gone.
func (t *turn) whyHere(isOver bool) string {
	a := t.order.Active
	switch {
	case a == nil && !t.removed && completed(&t.order, t.rules):
		return t.say.completed()
	case a == nil && t.asked.Halted != nil:
		return t.say.halted()
	case a == nil:
		if why, is := t.awaitsOperator(); is {
			return why
		}
		if _, found := t.successor(); !found {
			return t.say.nobody()
		}
		return "no member is assigned yet"
	case isOver:
		return "it was active on " + a.Member.Name + ", and " + t.describe(a.Member)
	case a.Why == "":
		return began(a)
	default:
		return began(a) + reasonOf(a.Why)
	}
}

// reasonOf joins the reason of an activation to a sentence. A purpose, or the reason of a start without a predecessor, is no clause.
func reasonOf(why string) string {
	if strings.HasPrefix(why, firstStart) || strings.HasPrefix(why, startAfterStop) || strings.HasPrefix(why, "to ") {
		return " (" + why + ")"
	}
	return ", because " + why
}

func began(a *record.Activation) string {
	switch a.Kind {
	case app.Failover:
		return "it failed over from " + a.From
	case app.Takeover:
		return "it took over from " + a.From
	default:
		return "it was started on " + a.Member.Name
	}
}

// rehearse returns what a unit waits for, from a turn whose outcome is not adopted.
func rehearse(at *situation, u *unit) wait {
	var t turn
	t.begin(at, u, clone(u.order))
	t.explains = true
	was := t.phase()
	t.run()
	switch {
	case t.phase() != was || t.order.Epoch != u.order.Epoch: // the turn's wait is about an order that nobody has got yet
		return wait{kind: forStorage, what: "the leader has yet to store its next order"}
	case t.out.awaited.what == "" && t.settled() && t.isOutdated(): // not the turn but rollOut decides when a unit restarts
		return moveAwaits(t.whyNotRenewed())
	}
	return t.out.awaited
}

// awaitsOperator says by which command a unit without an active could go on, if it does not by itself.
func (t *turn) awaitsOperator() (why string, is bool) {
	if to, manual := t.awaitsCommand(); manual {
		return t.say.command(to), true
	}
	if refused := t.awaitsForce(); len(refused) > 0 {
		return t.say.refused(refused), true
	}
	return "", false
}

// elsewhere says why the unit is not active on the member of a seat.
func (t *turn) elsewhere(s *selection.Seat) model.Elsewhere {
	o := &t.order
	say := func(code model.Obstacle, why string) model.Elsewhere {
		return model.Elsewhere{Member: s.Name, Code: code, Why: why}
	}
	if !t.choice.IsCandidate(s.Name) {
		return say(model.NotCandidate, s.Name+" is not a candidate")
	}
	if completed(o, t.rules) {
		return say(model.HasCompleted, t.say.completed())
	}
	if s.Up == (model.Member{}) {
		return say(model.OutOfContact, s.Name+" is not in contact")
	}
	if o.Target == s.Up || o.MoveTo == s.Up {
		return say(model.IsNext, s.Name+" is to take over")
	}
	if v := t.choice.Judge(selection.Active, s.Up); v.Code != selection.Fit {
		return t.say.obstacle(v, s.Up)
	}
	if v := t.choice.Accepts(selection.Active, s.Up); v.Code == selection.LeftOut && !slices.Contains(o.Standby, s.Up) {
		return t.say.obstacle(v, s.Up)
	}
	if !t.qualifies(s.Up, true) && (t.choice.LacksActive() || slices.Contains(o.Standby, s.Up)) {
		return say(model.NotPromotable, t.say.unpromotable(s.Up, true))
	}
	if t.phase().lacksActive() {
		next, found := t.successor()
		if !found {
			return say(model.AwaitsCommand, "the group fails over by command only: gendac move "+t.name.String()+" "+s.Name)
		}
		if next == s.Up {
			return say(model.IsNext, s.Name+" is next to become active")
		}
		return say(model.LowerTier, next.Name+" comes first")
	}
	holder := o.Active.Member.Name
	f, shunned := t.choice.Shunned(s.Up)
	switch {
	case t.asked.Locked != nil && !slices.Contains(o.Standby, s.Up):
		return model.Elsewhere{Member: s.Name, Code: model.IsLocked, Why: t.say.locked(), Until: t.asked.Locked.Until, Wish: t.asked.Locked.ID}
	case o.Chosen == holder && t.choice.Better(s.Name, holder):
		return say(model.WouldStay, "the unit was moved to "+holder+" by command. To move it back: gendac move "+t.name.String()+" "+s.Name)
	case t.choice.RisksMore(s.Up) && !shunned:
		return say(model.WouldStay, s.Name+" has yet to prove its release")
	case shunned && t.rules.Returns && t.choice.Better(s.Name, holder):
		again := say(model.HasFailed, f.String()+", and the unit is not moved there before "+clock(selection.PreferAgain(f)))
		again.Until = selection.PreferAgain(f)
		return again
	case slices.Contains(o.Standby, s.Up) && t.ready(s.Up):
		return say(model.ReadyToFollow, s.Name+" stands by, and takes over when "+holder+" is lost")
	case t.choice.Better(holder, s.Name):
		return say(model.LowerTier, "the specification prefers "+holder)
	default:
		return say(model.WouldStay, s.Name+" could run it, but a healthy unit is not moved")
	}
}
