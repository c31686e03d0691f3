package planner

import (
	"github.com/gendac/gendac/cluster/internal/selection"
	"github.com/gendac/gendac/cluster/model"
)

// beginMove begins the latest Move or Restart of a unit whose active runs, or goes on with a move that was chosen for it. The active
// quiesces first.
func (t *turn) beginMove() {
	w, o := t.asked.order, &t.order
	if t.chosen() {
		t.evenOut()
	}
	if w == nil || w.ID <= o.Wish || !t.settled() || !w.Until.IsZero() && !t.now.Before(w.Until) || !t.needsMet() {
		return
	}
	to := o.Active.Member
	if w.What == model.Move {
		next, ready := t.destination(w)
		if !ready {
			return
		}
		to = next
		if t.choice.WouldReturnFrom(to.Name) || o.Chosen != "" && t.choice.Tier(to.Name) > 1 {
			o.Chosen = to.Name
		}
	}
	o.Wish = w.ID
	t.quiesce(to, "a "+w.What.String()+" was asked for"+asker(w))
}

// destination returns where a Move goes, unless the unit is there. One with standbys moves only to one that stands by, so a member
// that does not is made a standby first, if it may be one.
func (t *turn) destination(w *model.Wish) (to model.Member, ready bool) {
	if code, _ := t.refuseMove(w); code != "" || w.Member == "" || w.Member == t.order.Active.Member.Name {
		return model.Member{}, false
	}
	to = t.up(w.Member)
	return to, to != (model.Member{}) && t.warm(to, "a move there was asked for, and it has to stand by first"+asker(w))
}

// refuseMove says why a Move or Restart that has not begun cannot be done; empty if it can, or may soon.
func (t *turn) refuseMove(w *model.Wish) (model.Refusal, string) {
	o := &t.order
	switch {
	case t.halted != nil:
		return model.Halted, t.whyHalted()
	case w.What == model.Move && completed(o, t.rules):
		return model.Ended, t.whyCompleted()
	case w.What == model.Restart || t.at(w.Member):
		return "", ""
	case w.Member == t.pinned && t.pinned != "": // it may have to be forced there
		return "", ""
	case t.locked != nil:
		return model.Locked, t.whyLocked()
	case o.Active == nil || t.gone(o.Active.Member) || w.Member == "":
		return "", "" // it may be otherwise by the deadline
	}
	if to := t.up(w.Member); to == (model.Member{}) {
		if t.unheardName(w.Member) {
			return "", ""
		}
		return model.Unfit, w.Member + " is not in contact"
	} else if !t.choice.Fit(to) {
		return model.Unfit, t.whyNot(selection.Active, to)
	}
	if why := t.longBehind(t.up(w.Member)); why != "" {
		return model.Unfit, why
	}
	if t.lead != nil && t.choice.WouldReturnFrom(w.Member) { // it follows another unit
		return model.Preferred, t.whyPreferred()
	}
	return "", ""
}

func (t *turn) whyPreferred() string {
	return "the group prefers " + t.order.Active.Member.Name + " (packed: false), so it would go back at once"
}

// at says whether a member in contact is active for the unit.
func (t *turn) at(name string) bool {
	a := t.order.Active
	return a != nil && a.Member.Name == name && !t.gone(a.Member)
}

func (t *turn) whyLocked() string {
	if t.locked.What == model.Maintain {
		return t.whyPinned()
	}
	return t.name.String() + " is locked to where it is" + asker(t.locked)
}
