package ownership

import (
	"iter"
	"strconv"
	"strings"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/gdict"
)

// A Group reads the claims of one group's units.
type Group struct {
	name   string
	keys   dictstore.Prefix
	mayAct func(unit string, epoch uint64) bool
}

// GroupOf returns the reader of a group's claims. MayAct is that of active.Copies.
func GroupOf(name string, mayAct func(unit string, epoch uint64) bool) Group {
	return Group{name: name, keys: dictstore.PrefixOf(name), mayAct: mayAct}
}

// Other returns the reader for another group of the same cluster.
func (g Group) Other(name string) Group { return GroupOf(name, g.mayAct) }

type claim struct {
	gdict.Entry
	copies, number int
}

// isPaused reports whether the unit has given up all keys. It says so by a claim among zero copies.
func (held claim) isPaused() bool { return held.copies == 0 }

func (g Group) parse(e gdict.Entry) (claim, bool) {
	among, which, _ := strings.Cut(strings.TrimPrefix(e.Key, g.keys.Claims()), "/")
	copies, err1 := strconv.Atoi(among)
	number, err2 := strconv.Atoi(which)
	return claim{e, copies, number}, err1 == nil && err2 == nil
}

func (g Group) counts(held claim) bool {
	epoch, err := strconv.ParseUint(string(held.Value), 10, 64)
	return err != nil || g.mayAct(UnitName(g.name, held.number), epoch)
}

// all yields the claims of the group, whether they count or not.
func (g Group) all(view gdict.View) iter.Seq[claim] {
	return func(yield func(claim) bool) {
		for e := range view.Scan(gdict.Range{Prefix: g.keys.Claims()}) {
			if held, ok := g.parse(e); ok && !yield(held) {
				return
			}
		}
	}
}

func (g Group) some(view gdict.View, is func(claim) bool) bool {
	for held := range g.all(view) {
		if is(held) {
			return true
		}
	}
	return false
}

// IsServed reports whether a unit of the group has a claim that counts. The unit with the number except is left out.
func (g Group) IsServed(view gdict.View, except int) bool {
	return g.some(view, func(held claim) bool { return held.number != except && g.counts(held) })
}

// Unserved returns the numbers of those among so many copies that have no claim which counts.
func (g Group) Unserved(view gdict.View, copies int) (numbers []int) {
	for number := 1; number <= copies; number++ {
		held := claim{copies: copies, number: number}
		if copies == 1 {
			held.number = OnlyCopy
		}
		var has bool
		if held.Entry, has = view.Find(g.keys.Claim(copies, held.number)); !has || !g.counts(held) {
			numbers = append(numbers, held.number)
		}
	}
	return numbers
}

// HasFirstUnit reports whether the only copy of the group, or its first, has a claim that counts.
func (g Group) HasFirstUnit(view gdict.View) bool { return g.HasLowerUnit(view, 2) }

// HasLowerUnit reports whether a copy below a number has a claim that counts.
func (g Group) HasLowerUnit(view gdict.View, number int) bool {
	return g.some(view, func(held claim) bool { return held.number < number && g.counts(held) })
}

// Count counts the units that serve keys, and those that have paused for a move.
func (g Group) Count(view gdict.View) (serving, paused int) {
	for held := range g.all(view) {
		switch {
		case !g.counts(held):
		case held.isPaused():
			paused++
		default:
			serving++
		}
	}
	return serving, paused
}
