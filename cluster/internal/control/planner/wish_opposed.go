package planner

import (
	"fmt"
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

// oppose ends the wishes that cannot be carried out, or not beside others that hold, before anything is done for them. What cannot be done
// anyway goes first, so that it stands in nobody's way. The table of docs/internals/planner.md has all pairs.
func (p *Planner) oppose() {
	for _, judge := range []func(*model.Wish) (model.WishState, model.Refusal, string){p.obsolete, p.impossible, p.contested} {
		for _, w := range slices.Clone(p.wishes.All()) {
			if state, code, why := judge(&w); state != model.Open {
				w.State, w.Code, w.Reason = state, code, why
				p.further(w)
			}
		}
	}
}

// contested says how a wish ends because another one says otherwise; Open if it does not.
func (p *Planner) contested(w *model.Wish) (model.WishState, model.Refusal, string) {
	switch {
	case w.What == model.Mode:
		if later := p.laterMode(w); later != 0 {
			return model.Superseded, "", fmt.Sprintf("wish %d came later", later)
		}
	case w.What == model.Rebalance:
		for _, other := range p.wishes.All() {
			if other.What == w.What && other.ID < w.ID && (other.Covers(w.Unit) || w.Covers(other.Unit)) {
				return model.Refused, model.InTransition, fmt.Sprintf("wish %d moves units already", other.ID)
			}
		}
	case w.What.Moves():
		return p.compete(w)
	}
	return model.Open, "", ""
}

// impossible says why an open wish cannot be carried out as things are; Open if it can, or has begun.
func (p *Planner) impossible(w *model.Wish) (model.WishState, model.Refusal, string) {
	if w.State != model.Open {
		return model.Open, "", ""
	}
	if code, why := p.unknown(w); code != "" {
		return model.Refused, code, why
	}
	switch {
	case w.What == model.Move || w.What == model.Restart:
		return p.refusedFirst(w)
	case w.What.Empties() || w.What == model.Bar:
		for u := range p.coveredAt(*w, w.Member) {
			t := p.inspect(u)
			if t.listen(); t.asked.Locked != nil && t.asked.Locked.ID < w.ID && t.at(w.Member) {
				return model.Refused, model.Locked, t.say.locked()
			}
		}
	}
	return model.Open, "", ""
}

// laterMode returns the number of a later wish for a mode, since there is one mode at a time; zero if there is none.
func (p *Planner) laterMode(w *model.Wish) uint64 {
	for _, other := range p.wishes.About(w.Unit) {
		if other.What == model.Mode && other.ID > w.ID {
			return other.ID
		}
	}
	return 0
}

// unknown says what the specification does not have of that which a wish names.
func (p *Planner) unknown(w *model.Wish) (model.Refusal, string) {
	if w.What == model.ConfirmStopped {
		return "", "" // see confirmation
	}
	member := p.roster.Seat(w.Member) != nil
	_, mode := p.spec.Modes[w.Mode]
	_, group := p.spans[w.Unit.Group]
	switch {
	case w.Member != "" && !member:
		return model.UnknownMember, w.Member + " is not a member of the specification"
	case w.What == model.Mode && !mode:
		return model.UnknownMode, w.Mode + " is not a mode of the specification"
	case w.Unit.Group != "" && !group, w.Unit.Copy != "" && p.wantedUnit(w.Unit) == nil:
		return model.UnknownUnit, w.Unit.String() + " is not a unit of the specification"
	}
	return "", ""
}

// compete settles which of two open wishes moves the same unit or group: the earlier one if it has begun, or if the later one does not say
// where to; else the later one. If one names more units than the other, both go on: each unit goes by the later one.
func (p *Planner) compete(w *model.Wish) (model.WishState, model.Refusal, string) {
	for _, other := range p.wishes.About(w.Unit) {
		if other.ID == w.ID || other.State != model.Open || other.What != model.Move && other.What != model.Restart {
			continue
		}
		first, second := &other, w
		if other.ID > w.ID {
			first, second = w, &other
		}
		switch stays := second.Member == "" || p.hasBegun(first); {
		case stays && second == w:
			return model.Refused, model.InTransition, fmt.Sprintf("wish %d moves %v already", first.ID, w.Unit)
		case !stays && first == w:
			return model.Superseded, "", fmt.Sprintf("wish %d came later", second.ID)
		}
	}
	return model.Open, "", ""
}

func (p *Planner) hasBegun(w *model.Wish) bool {
	for u := range p.covered(*w) {
		if u.order.Wish == w.ID {
			return true
		}
	}
	return w.Begun
}

// refusedFirst refuses a Move or Restart that has not begun if it is known of any unit that it cannot be done. So either all move or, as
// far as it can be foreseen, none.
func (p *Planner) refusedFirst(w *model.Wish) (model.WishState, model.Refusal, string) {
	if p.hasBegun(w) {
		return model.Open, "", ""
	}
	for u := range p.covered(*w) {
		restore := p.setAside(u)
		t := p.inspect(u)
		t.listen()
		code, why := t.refuseMove(w)
		restore()
		if code != "" && w.Unit != u.name {
			why = u.name.String() + ": " + why
		}
		if code != "" {
			return model.Refused, code, why
		}
	}
	return model.Open, "", ""
}
