package planner

import (
	"time"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// beginCommand begins the latest Move or Restart of a unit whose active runs. The active quiesces first.
func (t *turn) beginCommand() wait {
	w, o := t.asked.Command, &t.order
	if !isDue(w, o, t.now) || !t.settled() {
		return wait{}
	}
	if paced := t.awaitPacing(pacing.Command); paced.blocks() {
		return paced
	}
	to := o.Active.Member
	if w.What == model.Move {
		to = t.up(w.Member)
		if code, _ := t.refuseMove(w); code != "" || to == (model.Member{}) || t.at(w.Member) {
			return wait{}
		}
		if cold := t.warm(to, "a move there was asked for, and it has to stand by first"+asker(w)); cold.blocks() {
			return cold
		}
		if t.choice.WouldReturnFrom(to.Name) || t.choice.IsReserve(to.Name) || (o.Chosen != "" && t.choice.Tier(to.Name) > 1) {
			o.Chosen = to.Name
		}
	}
	o.Wish = w.ID
	return t.quiesce(to, "a "+w.What.String()+" was asked for"+asker(w))
}

// refuseMove says why a Move or Restart that has not begun cannot be done; empty if it can, or may soon.
func (t *turn) refuseMove(w *model.Wish) (model.Refusal, string) {
	o := &t.order
	switch {
	case t.asked.Halted != nil:
		return model.Halted, t.say.halted()
	case w.What == model.Move && completed(o, t.rules):
		return model.Ended, t.say.completed()
	case w.What == model.Restart || t.at(w.Member):
		return "", ""
	case w.Member == t.choice.Pinned && t.choice.Pinned != "": // it may have to be forced there
		return "", ""
	case t.asked.Locked != nil:
		return model.Locked, t.say.locked()
	case t.phase().lacksActive() || w.Member == "":
		return "", "" // it may be otherwise by the deadline
	}
	if to := t.up(w.Member); to == (model.Member{}) {
		for member := range t.members {
			if member.Name == w.Member && t.unheard(member) {
				return "", ""
			}
		}
		return model.Unfit, w.Member + " is not in contact"
	} else if !t.choice.Fit(to) {
		return model.Unfit, t.say.unfit(selection.Active, to)
	}
	if to := t.up(w.Member); t.longBehind(to) {
		return model.Unfit, t.say.behind(to)
	}
	if t.lead != nil && t.choice.WouldReturnFrom(w.Member) { // it follows another unit
		return model.Preferred, t.say.preferred()
	}
	return "", ""
}

// at says whether a member in contact is active for the unit.
func (p progress) at(name string) bool {
	return !p.phase().lacksActive() && p.holder() == name
}

// isDue says whether a Move or Restart has yet to be begun for an order, and still may be. w may be nil.
func isDue(w *model.Wish, o *record.Order, now time.Time) bool {
	return w != nil && w.ID > o.Wish && (w.Until.IsZero() || now.Before(w.Until))
}
