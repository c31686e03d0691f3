package planner

import (
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

// Wish takes what the dictionary has of a wish. One that does not hold any more is forgotten; it need say nothing but its number.
func (p *Planner) Wish(w model.Wish) {
	if p.losses.stale = true; w.ID == model.OwnPause {
		p.losses.pause = w
	}
	was, known := p.wishes.find(w.ID)
	if known && was == w || !known && !w.Holds() {
		return
	}
	if known && !w.Holds() { // it may say nothing of what it was about
		was.State = w.State
		w = was
	}
	p.wishes.put(w)
	p.auto.stale = true
	if (w.What == model.Lock || w.What == model.Pause) && (!known || !w.Holds()) {
		p.touched.add(p.claimants)
	}
	if known && w.Holds() && was.Member == w.Member && was.Recall == w.Recall {
		return // how far it has come changes nothing for units
	}
	if w.What.Empties() {
		news := make([]bool, len(p.roster.Seats))
		p.note(news, model.Member{Name: w.Member})
		p.meet(news)
		return
	}
	for u := range p.covered(w) {
		p.touched.put(u.index, true)
	}
	if w.What == model.ConfirmStopped {
		p.touchRemoved()
	}
	if w.What == model.Halt {
		p.touchNeeding(w)
	}
}

// blocked returns the first wish that keeps a member from all places.
func (p *Planner) blocked(name string) (model.Wish, bool) {
	if off := p.wishes.off[name]; len(off) > 0 {
		return off[0], true
	}
	return model.Wish{}, false
}

// asked is what the wishes that hold say of one unit.
type asked struct {
	paused *model.Wish
	halted *model.Wish   // a Halt, or a Mode without the unit
	needed model.Unit    // the unit or group that is halted, and that this one needs; zero: it is halted itself
	locked *model.Wish   // it stays where it is
	bars   []*model.Wish // by what members get no place
	clears []*model.Wish // by what failures are forgotten
	order  *model.Wish   // the latest Move or Restart that is open
	evens  *model.Wish   // the Rebalance that is open

	maintains []*model.Wish
	pinned    string // the only member that may be active; empty: any
}

// listen finds what the wishes say of the unit.
func (t *turn) listen() {
	defer t.pin()
	defer t.consult()
	if t.removed {
		t.halted = &removal
		return
	}
	t.hear(model.Unit{})
	t.hear(model.Unit{Group: t.name.Group})
	if t.name.Copy != "" {
		t.hear(t.name)
	}
	if t.halted == nil && t.rules.ties != nil {
		t.halted, t.needed = t.haltFor(t.name, t.rules.ties)
	}
}

// hear takes the wishes about one name. The latest of a kind counts.
func (t *turn) hear(about model.Unit) {
	later := func(known **model.Wish, w *model.Wish) {
		if *known == nil || (*known).ID < w.ID {
			*known = w
		}
	}
	wishes := t.wishes.about[about]
	for i := range wishes {
		w := &wishes[i]
		if w.Recall != "" {
			continue // what it has begun goes on by the unit's order
		}
		switch w.What {
		case model.Pause:
			later(&t.paused, w)
		case model.Halt:
			later(&t.halted, w)
		case model.Mode:
			if !t.rules.RunsIn(w.Mode) {
				later(&t.halted, w)
			}
		case model.Lock:
			later(&t.locked, w)
		case model.Bar:
			t.bars = append(t.bars, w)
		case model.Move, model.Restart:
			later(&t.asked.order, w)
		case model.Rebalance:
			later(&t.evens, w)
		case model.Maintain:
			t.maintains = append(t.maintains, w)
		case model.Clear:
			t.clears = append(t.clears, w)
		case model.Block, model.Drain, model.ConfirmStopped, model.NothingAsked: // those about a member: see blocked, sentAway and confirmStops
		}
	}
}

// clear forgets the failures that somebody wants forgotten.
func (t *turn) clear() {
	for _, w := range t.clears {
		t.order.Failures = slices.DeleteFunc(t.order.Failures, func(f model.Failure) bool {
			forget := t.forgets(w, f)
			if forget {
				t.step("forget the failure of "+f.Member.String(), "somebody has cleared it"+asker(w))
			}
			return forget
		})
	}
}

// forgets says whether a wish has a failure forgotten. One of an activation that may still go on is not: it would be noted again
// at once.
func (t *turn) forgets(w *model.Wish, f model.Failure) bool {
	for _, a := range []*model.Activation{t.order.Active, t.order.Previous} {
		if a != nil && a.Member == f.Member && a.Epoch == f.Epoch && !t.ended(a) {
			return false
		}
	}
	return w.Member == "" || w.Member == f.Member.Name
}

// removal halts the units that the specification has no more, whatever anybody else asks.
var removal = model.Wish{What: model.Halt}

func (t *turn) whyHalted() string {
	if t.removed {
		return "the specification has it no more"
	}
	who, why := t.name.String(), " is halted"
	if t.halted.What == model.Mode {
		why = " does not run in the mode " + t.halted.Mode
	}
	if t.needed != (model.Unit{}) {
		who += " needs " + t.needed.String() + ", which"
	}
	return who + why + asker(t.halted)
}
