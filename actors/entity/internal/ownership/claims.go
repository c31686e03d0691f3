package ownership

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strconv"
	"strings"
	"sync"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/gdict"
)

// Claims are the claim and the holds of one activation of a unit. The methods are for any goroutine, but only one may change the claim:
// with Want, then Store once the actors of other keys have ended, then Take.
type Claims struct {
	Group
	dict   *gdict.Dict
	number int
	epoch  uint64

	mu       sync.Mutex
	standing standing
}

// New returns the claims of a copy that has no keys yet.
func New(dict *gdict.Dict, group Group, number int, epoch uint64) *Claims {
	return &Claims{Group: group, dict: dict, number: number, epoch: epoch, standing: standing{waiting: errNoClaim}}
}

// Number returns the number of the unit's copy.
func (c *Claims) Number() int { return c.number }

var errClaimChanged = errors.New("entity: the unit's claim to its keys was changed concurrently")

// Store replaces the claim of this unit. Its condition keeps a write that was given up from undoing a later one.
//
// A unit that uses the dictionary also writes the record of the group's store again. So either that write fails, or the declaration of
// another store by a unit that has not seen this claim does.
func (c *Claims) Store(ctx context.Context, copies int, usesDictionary bool, also gdict.Cond) error {
	own := c.keys.Unit(c.number)
	was, _ := c.dict.Find(own)
	var ops []gdict.Op
	if former, err := strconv.Atoi(string(was.Value)); err == nil && former != copies {
		ops = append(ops, gdict.Erase(c.keys.Claim(former, c.number)))
	}
	ops = append(ops, gdict.Store(own, []byte(dictstore.Fixed(copies))), gdict.Store(c.keys.Claim(copies, c.number), fmt.Appendf(nil, "%020d", c.epoch)))
	conds := []gdict.Cond{gdict.RevIs(own, was.Rev), also, gdict.UsingReserve()}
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
func (c *Claims) rival(h uint64, copies int) (unit string, is bool) {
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
			number := CopyOfHash(h, some.copies)
			if e, has := view.Find(c.keys.Claim(some.copies, number)); has && c.counts(claim{e, some.copies, number}) {
				return UnitName(c.name, number), true
			}
		}
	}
	return "", false
}

// Obsolete yields the records of units that have ended, and whose claim is not that of one of so many copies.
func (c *Claims) Obsolete(copies int) iter.Seq[[]gdict.Entry] {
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

// Hold keeps a key from all units, until Release or the end of this activation.
func (c *Claims) Hold(ctx context.Context, key string) error {
	_, err := c.dict.Store(ctx, c.keys.Hold(key), fmt.Appendf(nil, "%d %d", c.number, c.epoch))
	return err
}

// Release erases the hold of a key.
func (c *Claims) Release(ctx context.Context, key string) error {
	_, err := c.dict.Erase(ctx, c.keys.Hold(key))
	return err
}

// holder returns the unit that holds a key, if one does.
func (c *Claims) holder(key string) (unit string, is bool) {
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
	unit = UnitName(c.name, number)
	return unit, c.mayAct(unit, epoch)
}

// ObsoleteHolds yields the holds of units that have ended.
func (c *Claims) ObsoleteHolds() iter.Seq[[]gdict.Entry] {
	return func(yield func([]gdict.Entry) bool) {
		for e := range c.dict.View().Scan(gdict.Range{Prefix: c.keys.Holds()}) {
			if _, counts := c.holder(strings.TrimPrefix(e.Key, c.keys.Holds())); !counts && !yield([]gdict.Entry{e}) {
				return
			}
		}
	}
}
