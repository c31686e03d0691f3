package planner

import (
	"cmp"
	"iter"
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

// heard are the wishes that hold, each list with the first one first. So a unit finds what is about it without looking at all.
type heard struct {
	all   []model.Wish
	about map[model.Unit][]model.Wish // by the unit, the group, or zero for all units; not those that empty a member
	off   map[string][]model.Wish     // those that empty a member, by its name
}

func newHeard() heard {
	return heard{about: map[model.Unit][]model.Wish{}, off: map[string][]model.Wish{}}
}

func (h *heard) find(id uint64) (model.Wish, bool) {
	i, known := slices.BinarySearchFunc(h.all, id, byID)
	if !known {
		return model.Wish{}, false
	}
	return h.all[i], true
}

// put takes a wish, or forgets it if it does not hold any more.
func (h *heard) put(w model.Wish) {
	h.all = with(h.all, w)
	if w.What.Empties() {
		putIn(h.off, w.Member, w)
	} else {
		putIn(h.about, w.Unit, w)
	}
}

func putIn[K comparable](lists map[K][]model.Wish, key K, w model.Wish) {
	if list := with(lists[key], w); len(list) > 0 {
		lists[key] = list
	} else {
		delete(lists, key)
	}
}

func byID(w model.Wish, id uint64) int { return cmp.Compare(w.ID, id) }

// with returns a list that has the wish as it is now.
func with(wishes []model.Wish, w model.Wish) []model.Wish {
	i, known := slices.BinarySearchFunc(wishes, w.ID, byID)
	switch {
	case known && w.Holds():
		wishes[i] = w
	case known:
		wishes = slices.Delete(wishes, i, i+1)
	case w.Holds():
		wishes = slices.Insert(wishes, i, w)
	}
	return wishes
}

// A span is the units of a group, which follow one another.
type span struct{ first, end int }

// wantedUnit returns a unit that the specification has; nil: it has none of that name.
func (p *Planner) wantedUnit(name model.Unit) *unit {
	if u := p.named[name]; u != nil && !u.removed {
		return u
	}
	return nil
}

// covered yields the units that a wish is about. It costs time in their number.
func (p *Planner) covered(w model.Wish) iter.Seq[*unit] {
	return func(yield func(*unit) bool) {
		of := span{end: p.kept}
		if u := p.wantedUnit(w.Unit); u != nil {
			of = span{u.index, u.index + 1}
		} else if w.Unit.Copy != "" {
			return
		} else if w.Unit.Group != "" {
			of = p.spans[w.Unit.Group]
		}
		for _, u := range p.units[of.first:of.end] {
			if !yield(u) {
				return
			}
		}
	}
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
