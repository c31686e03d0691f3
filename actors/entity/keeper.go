package entity

import (
	"context"
	"errors"
	"fmt"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/timing"
)

// A keeper is the store of a unit, with what the unit has to do around each request to that kind of store. Its reads fail only with
// ErrUnavailable. Its Open returns the place, as the record "store" of the group has it.
type keeper interface {
	Redactor
	// version returns the version of a record, if that costs no request.
	version(of Address) (version uint64, isKnown bool)
	// named returns the message that has the name of another one now, if it is due.
	named(ctx context.Context, m Message) (now Message, isDue bool, err error)
	// awaitReceivers refuses messages that their receivers may never read.
	awaitReceivers(messages []Message) error
	// revision returns what a receiver's copy of the dictionary must have reached to show the commits so far.
	revision() uint64
}

func newKeeper(u *unit) keeper {
	inside, outside := &dictKeeper{Store: dictstore.New(u.dict), link: &u.link}, &outsideKeeper{unit: u}
	switch {
	case u.Store == nil:
		return inside
	case u.Movable:
		return &movableKeeper{inside: inside, outside: outside}
	}
	return outside
}

// A dictKeeper keeps entities in the dictionary, whose reads are local and show only what is durable.
type dictKeeper struct {
	*dictstore.Store
	link *link
}

// Load implements Store.
func (k *dictKeeper) Load(ctx context.Context, of Address) (Record, error) {
	if err := k.link.failure(); err != nil {
		return Record{}, err
	}
	return k.Store.Load(ctx, of)
}

// Commit implements Store. While the cluster elects a leader, its error is an uncertain one, so that CallOnce tries again.
func (k *dictKeeper) Commit(ctx context.Context, owner Owner, change Change) (uint64, error) {
	if err := k.link.failure(); err != nil {
		return 0, err
	}
	version, err := k.Store.Commit(ctx, owner, change)
	if errors.Is(err, ErrUnavailable) {
		return 0, fmt.Errorf("%v", err) //nolint:errorlint // to drop the sentinel
	}
	return version, err
}

func (k *dictKeeper) version(of Address) (uint64, bool) { return k.Version(of), true }

func (k *dictKeeper) named(_ context.Context, m Message) (Message, bool, error) {
	now, has := k.Namesake(m)
	return now, has && !now.Due.After(timing.Now()), nil
}

// awaitReceivers need not wait, because a group that has messages in the dictionary refuses another store: see dictTxn.expectDictionary.
func (*dictKeeper) awaitReceivers([]Message) error { return nil }

func (k *dictKeeper) revision() uint64 { return k.View().Rev() }
