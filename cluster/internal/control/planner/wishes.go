package planner

import (
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// Wish takes what the dictionary has of a wish. One that does not hold any more is forgotten; it need say nothing but its number.
func (p *Planner) Wish(w model.Wish) {
	if p.losses.stale = true; w.ID == model.OwnPause {
		p.losses.pause = w
	}
	was, known := p.wishes.Find(w.ID)
	if known && was == w || !known && !w.Holds() {
		return
	}
	if known && !w.Holds() { // it may say nothing of what it was about
		was.State = w.State
		w = was
	}
	p.wishes.Put(w)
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

// listen finds what the wishes say of the unit, and with that which members may have its places.
func (t *turn) listen() {
	if t.removed {
		t.asked = pacing.Asked{Halted: &removal}
	} else {
		t.asked = t.wishes.For(t.name, t.rules.Rules, t.rules.ties)
	}
	t.choice.Halted, t.choice.Paused = t.asked.Halted != nil, t.asked.Paused != nil
	t.choice.Bars, t.choice.Command = t.asked.Bars, t.asked.Command
	if t.rules.Placement != "" {
		t.choice.Function = t.askFunction
	}
	t.pin()
}

// clear forgets the failures that somebody wants forgotten.
func (t *turn) clear() {
	for _, w := range t.asked.Clears {
		t.order.Failures = slices.DeleteFunc(t.order.Failures, func(f record.Failure) bool {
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
func (p progress) forgets(w *model.Wish, f record.Failure) bool {
	for _, a := range []*record.Activation{p.by.Active, p.by.Previous} {
		if a != nil && a.Member == f.Member && a.Epoch == f.Epoch && !p.ended(a) {
			return false
		}
	}
	return w.Member == "" || w.Member == f.Member.Name
}

// removal halts the units that the specification has no more, whatever anybody else asks.
var removal = model.Wish{What: model.Halt}
