package storeconn

import (
	"context"
	"errors"
	"fmt"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/gdict"
)

// StorePlace begins the place of a group that has a Store.
const StorePlace = "store "

// declare records where the group keeps its state, or refuses the place.
func (c *Conn) declare(ctx context.Context, place string, isInUse bool) error {
	view, key := c.Dict.View(), c.keys.Store()
	was, has := view.Find(key)
	places := Places{Wanted: place, Declared: string(was.Value), IsDeclared: has, IsInUse: isInUse, IsMovable: c.Movable}
	if place != places.Declared {
		var err error
		places.DictionaryHasState, places.DictionaryHasMessages, err = c.inside.HasData(ctx, c.keys)
		if err != nil {
			return err
		}
		places.OthersHaveClaims = c.Claims.IsServed(view, c.Claims.Number())
	}
	switch Rule(places) {
	case Use:
		return nil
	case OtherStore:
		return fmt.Errorf("the group has used %s, and Config.Store is %s; to start there without state, erase the key %s", Describe(places.Declared), Describe(place), key)
	case StateInDictionary:
		return fmt.Errorf("the group has state in the dictionary, and Config.Store is %s; "+
			"set Config.Movable and run gendac migrate, or erase the keys %s*", place, c.keys.State(""))
	case MessagesInDictionary:
		return fmt.Errorf("a group that uses the dictionary has sent durable messages to this one, and Config.Store is %s: "+
			"use the same Store, or erase the keys %sinbox/* and %s*", place, c.keys, c.keys.Index())
	case DictionaryInUse:
		return fmt.Errorf("other units of the group still use the dictionary, and Config.Store is %s: give all members that Store, or none", place)
	case Declare:
	}
	_, err := c.Dict.CompareAndStore(ctx, key, was.Rev, []byte(place))
	switch {
	case errors.Is(err, gdict.ErrConflict): // another unit has started too
		return c.declare(ctx, place, isInUse)
	case place == Dictionary: // a full dictionary must not keep a unit from its keys
		return nil
	}
	return err
}

// CompareStores refuses a group that has declared another store than this unit's. It is called for each message to another group.
func (c *Conn) CompareStores(group string) (isDeclared bool, err error) {
	c.monitor.receivers.LoadOrStore(group, true)
	theirs, isDeclared := c.Dict.Find(dictstore.PrefixOf(group).Store())
	if ours := c.Status().Place; isDeclared && string(theirs.Value) != ours {
		why := fmt.Sprintf("%s uses %s, and %s uses %s: durable messages need the same Store; gendac migrate moves groups",
			group, Describe(string(theirs.Value)), c.Owner.Group, Describe(ours))
		c.monitor.seen.noteSplit(group, why)
		return true, fmt.Errorf("%w: %s", process.ErrUnsupported, why)
	}
	return isDeclared, nil
}

// Describe names a place in a sentence.
func Describe(place string) string {
	if place == Dictionary {
		return "the dictionary"
	}
	return place
}

// IsInPlace reports whether the unit has opened the place that it uses, and its group has declared no other.
func (c *Conn) IsInPlace(opened *Status) bool {
	declared, has := c.Dict.Find(c.keys.Store())
	isOpen := opened.confirmed > 0 && (opened.Place == Dictionary) == c.UsesDictionary()
	return isOpen && (!has || string(declared.Value) == opened.Place)
}

// AwaitReceivers waits until the groups of the receivers have declared the same store.
func (c *Conn) AwaitReceivers(messages []storage.Message) error {
	if c.UsesDictionary() {
		return nil // a group that has messages in the dictionary refuses another store
	}
	for _, m := range messages {
		if m.To.Group == c.Owner.Group {
			continue
		}
		if err := c.awaitStoreOf(m.To.Group); err != nil {
			return fmt.Errorf("entity: Send to %.40q of %s: %w", m.To.Key, m.To.Group, err)
		}
	}
	return nil
}

func (c *Conn) awaitStoreOf(group string) error {
	for giveUp := c.Clock.Now() + c.Within/2; ; {
		isDeclared, err := c.CompareStores(group)
		if isDeclared {
			return err
		}
		if c.Clock.Now() >= giveUp || !timing.Sleep(c.Role, MinPause) {
			return fmt.Errorf("%w: that group has never opened its store, which has to be the same as this one's", storage.ErrUnavailable)
		}
	}
}

// ConfirmPlace fails if a group has left a place. A read of that place may then have missed what the move has erased.
func ConfirmPlace(ctx context.Context, dict *gdict.Dict, group, place string) error {
	view, err := dict.Read(ctx, gdict.Linearizable)
	if err != nil {
		return err
	}
	if declared, _ := view.Find(dictstore.PrefixOf(group).Store()); string(declared.Value) != place {
		return fmt.Errorf("entity: %s has left %s", group, Describe(place))
	}
	return nil
}
