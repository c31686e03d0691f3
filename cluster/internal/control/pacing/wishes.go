package pacing

import (
	"cmp"
	"slices"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// Wishes is the index of the wishes that hold. Each list has the earliest first, and must not be changed by callers.
type Wishes struct {
	all   []model.Wish
	about map[model.Unit][]model.Wish // by the unit, the group, or zero for all units; not those that empty a member
	off   map[string][]model.Wish     // those that empty a member, by its name
}

// NewWishes returns an empty index.
func NewWishes() *Wishes {
	return &Wishes{about: map[model.Unit][]model.Wish{}, off: map[string][]model.Wish{}}
}

// All returns every wish that holds.
func (ws *Wishes) All() []model.Wish { return ws.all }

// About returns the wishes that name exactly this unit or group.
func (ws *Wishes) About(unit model.Unit) []model.Wish { return ws.about[unit] }

// Block returns the first wish that keeps a member from all places.
func (ws *Wishes) Block(member string) (model.Wish, bool) {
	if off := ws.off[member]; len(off) > 0 {
		return off[0], true
	}
	return model.Wish{}, false
}

// Find returns the wish of that number, if it holds.
func (ws *Wishes) Find(id uint64) (model.Wish, bool) {
	i, known := slices.BinarySearchFunc(ws.all, id, byID)
	if !known {
		return model.Wish{}, false
	}
	return ws.all[i], true
}

// Put takes a wish, or forgets it if it no longer holds.
func (ws *Wishes) Put(w model.Wish) {
	ws.all = with(ws.all, w)
	if w.What.Empties() {
		putIn(ws.off, w.Member, w)
	} else {
		putIn(ws.about, w.Unit, w)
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

// Asked is what the wishes that hold say of one unit. A nil wish means that there is none of that kind.
type Asked struct {
	Paused    *model.Wish
	Halted    *model.Wish // a Halt, or a Mode without the unit
	Needed    model.Unit  // the unit or group that is halted, and that this one needs; zero: it is halted itself
	Locked    *model.Wish
	Command   *model.Wish // the latest Move or Restart that is open
	Rebalance *model.Wish

	Bars, Clears, Maintains []*model.Wish
}

// For returns what is asked of a unit. ties is nil for a group without dependencies.
func (ws *Wishes) For(unit model.Unit, rules *spec.Rules, ties *Ties) (a Asked) {
	if len(ws.all) == 0 {
		return a
	}
	a.hear(ws.about[model.Unit{}], rules)
	a.hear(ws.about[model.Unit{Group: unit.Group}], rules)
	if unit.Copy != "" {
		a.hear(ws.about[unit], rules)
	}
	if a.Halted == nil && ties != nil {
		a.Halted, a.Needed = ties.halt(unit.Copy, ws)
	}
	return a
}

func (a *Asked) hear(wishes []model.Wish, rules *spec.Rules) {
	later := func(known **model.Wish, w *model.Wish) {
		if *known == nil || (*known).ID < w.ID {
			*known = w
		}
	}
	for i := range wishes {
		w := &wishes[i]
		if w.Recall != "" {
			continue // what it has begun goes on by the unit's order
		}
		switch w.What {
		case model.Pause:
			later(&a.Paused, w)
		case model.Halt:
			later(&a.Halted, w)
		case model.Mode:
			if !rules.RunsIn(w.Mode) {
				later(&a.Halted, w)
			}
		case model.Lock:
			later(&a.Locked, w)
		case model.Bar:
			a.Bars = append(a.Bars, w)
		case model.Move, model.Restart:
			later(&a.Command, w)
		case model.Rebalance:
			later(&a.Rebalance, w)
		case model.Maintain:
			a.Maintains = append(a.Maintains, w)
		case model.Clear:
			a.Clears = append(a.Clears, w)
		case model.Block, model.Drain, model.ConfirmStopped, model.NothingAsked: // these are about a member
		}
	}
}

// Keeps reports whether a lock or a pause keeps any of some groups where it is.
func (ws *Wishes) Keeps(groups map[string]bool) bool {
	return slices.ContainsFunc(ws.all, func(w model.Wish) bool {
		return (w.What == model.Lock || w.What == model.Pause) && (w.Unit.Group == "" || groups[w.Unit.Group])
	})
}
