package storeconn

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/plumbing/shape"
	"github.com/gendac/gendac/gdict"
)

// A store can be newer than the dictionary: the cluster is founded anew, or restored. So a BulkStore has a copy of each group's record of
// stored types, as a reply of a group that cannot exist. Invariants:
//
//  1. The dictionary has what the copy knows before a unit uses the store, and before that unit records its own types.
//  2. The copy is replaced only by a record into which it was merged. If two members overtake each other, the slower one copies again.
//  3. The copy is erased with the group's data.
const typesGroup, typesID = "/types", "latest"

func typesItem(group string, record []byte) storage.Item {
	return storage.Item{
		Of: storage.Address{Group: typesGroup, Key: group}, Kind: storage.ReplyItem, Reply: storage.Reply{ID: typesID, Value: record, At: timing.Now()},
	}
}

// EraseTypes erases the copies of some groups from a store. It writes nothing if they have none.
func EraseTypes(ctx context.Context, store storage.BulkStore, owner storage.Owner, groups ...string) error {
	for _, group := range groups {
		empty := typesItem(group, nil)
		copied, err := store.Reply(ctx, empty.Of, typesID)
		if copied != nil {
			err = store.Import(ctx, owner, []storage.Item{empty})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// adoptTypes merges a store's copy into the dictionary's record. It returns that record, and whether the copy differs from it.
func adoptTypes(ctx context.Context, dict *gdict.Dict, store storage.Store, group string) (record gdict.Entry, differs bool, err error) {
	if _, isBulk := store.(storage.BulkStore); !isBulk {
		return record, false, nil
	}
	copied, err := store.Reply(ctx, storage.Address{Group: typesGroup, Key: group}, typesID)
	if err != nil {
		return record, false, err
	}
	key := dictstore.PrefixOf(group).Types()
	for {
		record, _ = dict.Find(key)
		merged, err := shape.Merge(record.Value, copied)
		if err != nil {
			return record, false, fmt.Errorf("%w; erase the key %s, or else the store's reply to %q of the group %s", err, key, group, typesGroup)
		}
		if bytes.Equal(merged, record.Value) {
			return record, !bytes.Equal(merged, copied), nil
		}
		if _, err := dict.Txn(ctx, gdict.If(gdict.RevIs(key, record.Rev), gdict.UsingReserve()), gdict.Then(gdict.Store(key, merged))); err != nil {
			return record, false, fmt.Errorf("the key %s cannot be stored: %w", key, err)
		}
	}
}

// AdoptTypes gives the dictionary what the unit's store knows about the types of a group.
func (c *Conn) AdoptTypes(ctx context.Context, group string) error {
	if c.UsesDictionary() {
		return nil
	}
	if _, _, err := adoptTypes(ctx, c.Dict, c.Store, group); err != nil {
		return Unavailable(err)
	}
	return nil
}

// compareTypes refuses a place whose data the unit would misread, and fails the unit.
func (c *Conn) compareTypes(ctx context.Context) error {
	if err := c.AdoptTypes(ctx, c.Owner.Group); err != nil {
		return err
	}
	err := c.CheckTypes()
	if err != nil {
		c.Role.Fail(err)
	}
	return err
}

// A typesCopy is what a member knows of the copy in its group's store.
type typesCopy struct {
	isDue atomic.Bool // the store was opened since the latest attempt, and may have gone back

	isBusy    atomic.Bool // guards rev and hasFailed
	rev       uint64      // the revision of the record that was copied last
	hasFailed bool        // the latest attempt has failed
}

// CopyTypes brings the store's copy up to date. The monitor repeats what fails, and reports a failure that lasts.
func (c *Conn) CopyTypes() {
	store, isBulk := c.Store.(storage.BulkStore)
	if !isBulk || c.UsesDictionary() || c.Role.Err() != nil {
		return
	}
	known := &c.monitor.types
	if !c.IsInPlace(c.Status()) || !known.isBusy.CompareAndSwap(false, true) {
		return
	}
	defer known.isBusy.Store(false)
	record, _ := c.Dict.Find(c.keys.Types())
	if isDue := known.isDue.Swap(false); !isDue && !known.hasFailed && record.Rev == known.rev {
		return
	}
	ctx, cancel := context.WithTimeout(c.Role, c.Within)
	defer cancel()
	began := time.Now()
	record, differs, err := adoptTypes(ctx, c.Dict, store, c.Owner.Group)
	if differs {
		err = store.Import(ctx, c.Owner, []storage.Item{typesItem(c.Owner.Group, record.Value)})
	}
	if err != nil && !known.hasFailed && c.Role.Err() == nil {
		c.Role.Logger().Warn("the record of the stored types cannot be copied to the store", slog.Any("err", err))
	}
	known.rev, known.hasFailed = record.Rev, err != nil
	if err != nil {
		err = fmt.Errorf("the record of the stored types cannot be copied to the store: %w", err)
	}
	c.monitor.seen.note(Types, began, err)
}
