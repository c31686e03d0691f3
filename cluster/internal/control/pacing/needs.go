package pacing

import (
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

// A Need is the verdict on what a unit needs. While one is unmet the unit does not become active anywhere. Where it is active it stays.
type Need struct {
	Unit model.Unit // the first unit or group that is not active; zero: all are
	Down bool       // a part of what is needed is nowhere
}

// Unmet reports whether something that is needed is not active.
func (n Need) Unmet() bool { return n.Unit != (model.Unit{}) }

// Need returns what the unit of some copy lacks.
func (t *Ties) Need(copied string) (need Need) {
	for _, n := range t.needs {
		is := n.look(copied)
		if !is.well && !need.Unmet() {
			need.Unit = n.Unit(copied)
		}
		need.Down = need.Down || is.down
	}
	return need
}

// NeedsAny reports whether the group needs one that matches, directly or not.
func (t *Ties) NeedsAny(match func(group string) bool) bool {
	return slices.ContainsFunc(t.chain, func(n Tie) bool { return match(n.Name) })
}

// StartsFirst returns a group that has yet to start before this one does. A halted group is not waited for.
func (t *Ties) StartsFirst(wishes *Wishes) (group string, is bool) {
	for _, n := range t.after {
		if halt, _ := n.halt("", wishes); halt == nil && !n.summary().well {
			return n.Name, true
		}
	}
	return "", false
}

// StopsFirst returns a dependent that has yet to stop before the halted unit of some copy does. One that needs the whole group stops
// only if the whole group is halted.
func (t *Ties) StopsFirst(copied string, wishes *Wishes) (dependent model.Unit, is bool) {
	whole, _ := t.halt("", wishes)
	for _, n := range t.needing {
		if (n.Same || whole != nil) && !n.look(copied).vacant {
			return n.Unit(copied), true
		}
	}
	return model.Unit{}, false
}

// halt returns the wish that halts a copy, or without one the whole group, itself or through what it needs, and what the wish halts.
func (t *Ties) halt(copied string, wishes *Wishes) (*model.Wish, model.Unit) {
	own := model.Unit{Group: t.Name, Copy: copied}
	for i := range wishes.all {
		w := &wishes.all[i]
		if t.haltedBy(w, own) {
			return w, own
		}
		for _, n := range t.chain {
			if unit := n.Unit(copied); n.haltedBy(w, unit) {
				return w, unit
			}
		}
	}
	return nil, model.Unit{}
}

func (t *Ties) haltedBy(w *model.Wish, unit model.Unit) bool {
	if w.What == model.Mode {
		return t.group.Rules != nil && !t.group.Rules.RunsIn(w.Mode)
	}
	return w.What == model.Halt && w.Covers(unit)
}

// Follows returns the unit or group of these ties that stops or starts with what a Halt is about, because it needs that or comes after it.
func (t *Ties) Follows(halt *model.Wish) (unit model.Unit, is bool) {
	for _, n := range slices.Concat(t.chain, t.after) {
		if halt.Covers(n.Unit("")) {
			return model.Unit{Group: t.Name}, true
		}
		if n.Same && halt.Unit.Group == n.Name {
			unit, is = model.Unit{Group: t.Name, Copy: halt.Unit.Copy}, true
		}
	}
	return unit, is
}
