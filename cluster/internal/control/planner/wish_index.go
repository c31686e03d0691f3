package planner

import (
	"iter"
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

// A span is the units of a group, which follow one another.
type span struct{ first, end int }

// wantedUnit returns a unit that the specification has; nil: it has none of that name.
func (p *Planner) wantedUnit(name model.Unit) *unit {
	if u := p.named[name]; u != nil && !u.removed {
		return u
	}
	return nil
}

// spanOf returns the units of a name: one unit, a group, or for the zero name all.
func (p *Planner) spanOf(name model.Unit) span {
	switch u := p.wantedUnit(name); {
	case u != nil:
		return span{u.index, u.index + 1}
	case name.Copy != "":
		return span{}
	case name.Group != "":
		return p.spans[name.Group]
	default:
		return span{end: p.kept}
	}
}

// covered yields the units that a wish is about. It costs time in their number.
func (p *Planner) covered(w model.Wish) iter.Seq[*unit] {
	of := p.spanOf(w.Unit)
	return slices.Values(p.units[of.first:of.end])
}

// coveredAt yields those whose orders name a member. It costs time in what the member has.
func (p *Planner) coveredAt(w model.Wish, name string) iter.Seq[*unit] {
	return func(yield func(*unit) bool) {
		for u := range p.unitsAt(name) {
			if w.Covers(u.name) && !yield(u) {
				return
			}
		}
	}
}
