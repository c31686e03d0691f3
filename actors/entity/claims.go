package entity

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strconv"
	"strings"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/moving"
	"github.com/gendac/gendac/gdict"
)

// An epoch fences a unit, and a change of copies takes a key from one unit to another. Claims close that gap.
//
// A unit stores the number of copies by which it picks its keys, before it starts any entity, and replaces that claim only when its
// entities of other keys have ended. It starts an entity only if no claim of another unit covers the key. Of two units that claim one key,
// the later one sees the claim of the earlier, because a member has applied the log up to its own writes. A claim counts for as long as
// the cluster lets its epoch act, so that of a member which is cut off ends as its unit does.
//
// An actor that is stuck in a callback would keep all keys of its unit waiting. So the unit abandons it, and stores a hold of that one key
// before it replaces its claim. A hold counts as a claim does. Release 0.3 ignores holds, which loses no write: the abandoned actor stores
// and answers nothing.

// claims are those of one group, as one activation of one unit sees and writes them.
type claims struct {
	dict   *gdict.Dict
	keys   dictstore.Prefix
	group  string
	number int // of this unit
	epoch  uint64
	mayAct func(unit string, epoch uint64) bool
}

type claim struct {
	gdict.Entry
	copies, number int
}

// isPaused reports whether the unit has given up all keys. It says so by a claim among zero copies.
func (held claim) isPaused() bool { return held.copies == 0 }

func (c *claims) parse(e gdict.Entry) (claim, bool) {
	among, which, _ := strings.Cut(strings.TrimPrefix(e.Key, c.keys.Claims()), "/")
	copies, err1 := strconv.Atoi(among)
	number, err2 := strconv.Atoi(which)
	return claim{e, copies, number}, err1 == nil && err2 == nil
}

func (c *claims) counts(held claim) bool {
	epoch, err := strconv.ParseUint(string(held.Value), 10, 64)
	return err != nil || c.mayAct(unitName(c.group, held.number), epoch)
}

var errClaimChanged = errors.New("entity: the unit's claim to its keys was changed concurrently")

// store replaces the claim of this unit. Its condition keeps a write that was given up from undoing a later one.
//
// A unit that uses the dictionary also writes the record of the group's store again. So either that write fails, or the declaration of
// another store by a unit that has not seen this claim does.
func (c *claims) store(ctx context.Context, copies int, usesDictionary bool, also gdict.Cond) error {
	own := c.keys.Unit(c.number)
	was, _ := c.dict.Find(own)
	var ops []gdict.Op
	if former, err := strconv.Atoi(string(was.Value)); err == nil && former != copies {
		ops = append(ops, gdict.Erase(c.keys.Claim(former, c.number)))
	}
	ops = append(ops, gdict.Store(own, []byte(dictstore.Fixed(copies))), gdict.Store(c.keys.Claim(copies, c.number), fmt.Appendf(nil, "%020d", c.epoch)))
	conds := []gdict.Cond{gdict.RevIs(own, was.Rev), also}
	if declared := c.keys.Store(); usesDictionary && c.dict.View().IsKey(declared) {
		conds, ops = append(conds, gdict.ValueIs(declared, nil)), append(ops, gdict.Store(declared, nil))
	}
	done, err := c.dict.Txn(ctx, gdict.If(conds...), gdict.Then(ops...))
	if err == nil && !done.Succeeded {
		return errClaimChanged
	}
	return err
}

// rival returns another unit that may have a key which this one has claimed among so many copies. It costs one search for each number of
// copies that is claimed.
func (c *claims) rival(h uint64, copies int) (unit string, is bool) {
	view, all := c.dict.View(), c.keys.Claims()
	for from := all; from != ""; {
		next := gdict.Range{Prefix: all, From: from, Limit: 1}
		from = ""
		for e := range view.Scan(next) {
			some, ok := c.parse(e)
			if !ok {
				from = e.Key + "\x00"
				continue
			}
			from = e.Key[:strings.LastIndexByte(e.Key, '/')] + "0" // the character after the slash
			if some.copies == copies {
				continue
			}
			number := copyOf(h, some.copies)
			if e, has := view.Find(c.keys.Claim(some.copies, number)); has && c.counts(claim{e, some.copies, number}) {
				return unitName(c.group, number), true
			}
		}
	}
	return "", false
}

// all yields the claims of the group, whether they count or not.
func (c *claims) all(view gdict.View) iter.Seq[claim] {
	return func(yield func(claim) bool) {
		for e := range view.Scan(gdict.Range{Prefix: c.keys.Claims()}) {
			if held, ok := c.parse(e); ok && !yield(held) {
				return
			}
		}
	}
}

func (c *claims) some(view gdict.View, is func(claim) bool) bool {
	for held := range c.all(view) {
		if is(held) {
			return true
		}
	}
	return false
}

// isServed reports whether a unit of the group has a claim that counts. The unit with the number except is left out.
func (c *claims) isServed(view gdict.View, except int) bool {
	return c.some(view, func(held claim) bool { return held.number != except && c.counts(held) })
}

// unserved returns the numbers of those among so many copies that have no claim which counts.
func (c *claims) unserved(view gdict.View, copies int) (numbers []int) {
	for number := 1; number <= copies; number++ {
		held := claim{copies: copies, number: number}
		if copies == 1 {
			held.number = onlyCopy
		}
		var has bool
		if held.Entry, has = view.Find(c.keys.Claim(copies, held.number)); !has || !c.counts(held) {
			numbers = append(numbers, held.number)
		}
	}
	return numbers
}

// hasFirstUnit reports whether the only copy of the group, or its first, has a claim that counts.
func (c *claims) hasFirstUnit(view gdict.View) bool {
	return c.some(view, func(held claim) bool { return held.number <= 1 && c.counts(held) })
}

// isClaimedAfter reports whether a unit has claimed keys after a revision, even if it has ended since.
func (c *claims) isClaimedAfter(view gdict.View, rev uint64) bool {
	return c.some(view, func(held claim) bool { return !held.isPaused() && held.Rev > rev })
}

// count counts the units that serve keys, and those that have paused for a move.
func (c *claims) count(view gdict.View) (n moving.Claims) {
	for held := range c.all(view) {
		switch {
		case !c.counts(held):
		case held.isPaused():
			n.Paused++
		default:
			n.Serving++
		}
	}
	return n
}

// obsolete yields the records of units that have ended, and whose claim is not that of one of so many copies.
func (c *claims) obsolete(copies int) iter.Seq[[]gdict.Entry] {
	return func(yield func([]gdict.Entry) bool) {
		view := c.dict.View()
		for held := range c.all(view) {
			if held.copies == copies && held.number <= copies || c.counts(held) {
				continue
			}
			records := []gdict.Entry{held.Entry}
			if own, has := view.Find(c.keys.Unit(held.number)); has {
				records = append(records, own)
			}
			if !yield(records) {
				return
			}
		}
	}
}

func (c *claims) hold(ctx context.Context, key string) error {
	_, err := c.dict.Store(ctx, c.keys.Hold(key), fmt.Appendf(nil, "%d %d", c.number, c.epoch))
	return err
}

func (c *claims) release(ctx context.Context, key string) error {
	_, err := c.dict.Erase(ctx, c.keys.Hold(key))
	return err
}

// holder returns the unit that holds a key, if one does.
func (c *claims) holder(key string) (unit string, is bool) {
	e, has := c.dict.Find(c.keys.Hold(key))
	if !has {
		return "", false
	}
	var (
		number int
		epoch  uint64
	)
	if _, err := fmt.Sscan(string(e.Value), &number, &epoch); err != nil {
		return "", false
	}
	unit = unitName(c.group, number)
	return unit, c.mayAct(unit, epoch)
}

// obsoleteHolds yields the holds of units that have ended.
func (c *claims) obsoleteHolds() iter.Seq[[]gdict.Entry] {
	return func(yield func([]gdict.Entry) bool) {
		for e := range c.dict.View().Scan(gdict.Range{Prefix: c.keys.Holds()}) {
			if _, counts := c.holder(strings.TrimPrefix(e.Key, c.keys.Holds())); !counts && !yield([]gdict.Entry{e}) {
				return
			}
		}
	}
}
