package entity

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/gdict"
)

const (
	minConnectPause = 50 * time.Millisecond // after a store that could not be opened; it doubles
	maxConnectPause = time.Second
)

// A connection is the outcome of a unit's latest attempt to open its store.
type connection struct {
	place string // as the record "store" of the group has it
	err   error
}

// storeWithin bounds one request to the store.
func storeWithin(c Config) time.Duration { return min(c.Timeout, process.DefaultTimeout) }

func (u *unit) storeContext() (context.Context, context.CancelFunc) {
	return context.WithTimeout(u.life, storeWithin(u.Config))
}

// doubt notes that a write for some of the unit's keys may be under way, of which no actor knows.
func (u *unit) doubt() { u.doubtUntil.Store(int64(u.clock() + min(u.Timeout, u.Remember))) }

// keeper returns the store that the unit uses.
func (u *unit) keeper() Store {
	if u.dictStore != nil {
		return u.dictStore
	}
	return u.Store
}

func (u *unit) isConnected() bool {
	c := u.connection.Load()
	return c != nil && c.err == nil
}

// connect opens the store, for as long as that takes. The unit has its keys meanwhile, and tells their callers what is wrong.
func (u *unit) connect() error {
	for pause := minConnectPause; !u.isConnected(); pause = min(2*pause, maxConnectPause) {
		if u.connection.Load() != nil && !sleep(u.role, pause) {
			break
		}
		u.tryConnect()
	}
	return nil
}

func (u *unit) tryConnect() {
	ctx, cancel := context.WithTimeout(u.role, storeWithin(u.Config))
	defer cancel()
	c := &connection{}
	if u.dictStore == nil {
		c.place, c.err = u.Store.Open(ctx, u.owner)
		c.place = "store " + c.place
	}
	if c.err == nil {
		c.err = u.declare(ctx, c.place)
	}
	isFirst := u.connection.Swap(c) == nil
	if isFirst {
		close(u.tried)
	}
	switch {
	case c.err == nil:
		u.station.poke()
	case isFirst && u.role.Err() == nil:
		u.role.Logger().Error("entities cannot start before their store is open", slog.Any("err", c.err))
	}
}

// declare records where the group keeps its state. It refuses another place than the one in use, where all entities would seem new.
func (u *unit) declare(ctx context.Context, place string) error {
	view, key := u.dict.View(), u.keys.store()
	was, has := view.Find(key)
	switch {
	case has && string(was.Value) == place:
		return nil
	case len(was.Value) > 0:
		return fmt.Errorf("the group has used %s, and Config.Store is %s; to change that, erase the key %s", was.Value, describe(place), key)
	case place != "" && hasAny(view, u.keys.state("")):
		return fmt.Errorf("the group has state in the dictionary, and Config.Store is %s; to change that, erase the keys %s*", place, u.keys.state(""))
	case place != "" && hasAny(view, u.keys.index()):
		return fmt.Errorf("a group that uses the dictionary has sent durable messages to this one, and Config.Store is %s: "+
			"use the same Store, or erase the keys %sinbox/* and %s*", place, u.keys, u.keys.index())
	}
	_, err := u.dict.CompareAndStore(ctx, key, was.Rev, []byte(place))
	switch {
	case errors.Is(err, gdict.ErrConflict): // another unit has started too
		return u.declare(ctx, place)
	case place == "": // a full dictionary must not keep a unit from its keys
		return nil
	}
	return err
}

// compareStores refuses a group that has declared another store than this unit's.
func (u *unit) compareStores(group string) (isDeclared bool, err error) {
	theirs, isDeclared := u.dict.Find(prefixOf(group).store())
	if ours := u.connection.Load().place; isDeclared && string(theirs.Value) != ours {
		return true, fmt.Errorf("%w: that group uses %s, and this one %s: durable messages need the same Store",
			process.ErrUnsupported, describe(string(theirs.Value)), describe(ours))
	}
	return isDeclared, nil
}

// awaitReceivers keeps messages out of a database that their receivers may never read: it waits until their groups have declared the same
// store. Messages in the dictionary need not wait, because a group that has some refuses another store: see dictTxn.expectDictionary.
func (s *slot) awaitReceivers(messages []Message) error {
	if s.unit.dictStore != nil {
		return nil
	}
	for _, m := range messages {
		if m.To.Group == s.unit.group {
			continue
		}
		if err := s.awaitStoreOf(m.To.Group); err != nil {
			return fmt.Errorf("entity: Send to %.40q of %s: %w", m.To.Key, m.To.Group, err)
		}
	}
	return nil
}

func (s *slot) awaitStoreOf(group string) error {
	u := s.unit
	s.stopClock()
	defer s.startClock()
	for giveUp := u.clock() + storeWithin(u.Config)/2; ; {
		isDeclared, err := u.compareStores(group)
		if isDeclared {
			return err
		}
		if u.clock() >= giveUp || !sleep(u.role, minConnectPause) {
			return fmt.Errorf("%w: that group has never opened its store, which has to be the same as this one's", ErrUnavailable)
		}
	}
}

func hasAny(view gdict.View, prefix string) bool {
	for range view.Scan(gdict.Range{Prefix: prefix, Limit: 1}) {
		return true
	}
	return false
}

func describe(place string) string {
	if place == "" {
		return "the dictionary"
	}
	return place
}

// A reading is a store with the context for one read.
type reading struct {
	Store
	ctx context.Context
}

// read reads from the store for a slot. Its error is ErrUnavailable.
func read[T any](s *slot, f func(reading) (T, error)) (value T, err error) {
	u := s.unit
	if u.dictStore != nil && u.isConnected() {
		return f(reading{u.dictStore, u.life})
	}
	s.stopClock()
	defer s.startClock()
	ctx, cancel := u.storeContext()
	defer cancel()
	select {
	case <-u.tried:
		err = u.connection.Load().err
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err == nil {
		value, err = f(reading{u.keeper(), ctx})
	}
	if err != nil && !errors.Is(err, ErrUnavailable) {
		err = fmt.Errorf("%w: %v", ErrUnavailable, err) //nolint:errorlint // a timeout of the read is not one of the call
	}
	return value, err
}
