package entity

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/gdict"
)

// A dictStore is the Store of one activation of a unit in the cluster's dictionary.
//
//  1. The guard of the role's dictionary fences its writes, so Open has nothing to do.
//  2. It reads this member's copy. That has every earlier write of a key: see claims.
//  3. A record exists if its state key does, and has the revision of that key as its version. So a write by release 0.3 or by an operator
//     changes the version, and one condition covers the machine too.
type dictStore struct {
	dict *gdict.Dict
	puts atomic.Uint64 // makes the keys of its messages unique

	fence []gdict.Cond // further conditions of Import and Purge
}

// Open implements Store.
func (*dictStore) Open(context.Context, Owner) (string, error) { return "", nil }

// Load implements Store.
func (s *dictStore) Load(_ context.Context, of Address) (Record, error) {
	view, keys := s.dict.View(), prefixOf(of.Group)
	state, has := view.Find(keys.state(of.Key))
	if !has {
		return Record{}, nil
	}
	machine, _ := view.Find(keys.machine(of.Key))
	return Record{State: state.Value, Machine: machine.Value, Version: state.Rev}, nil
}

// emptyReply is what release 0.3 has stored as no bytes: an answer of nil.
var emptyReply = []byte{0x08, 0x00}

// Reply implements Store.
func (s *dictStore) Reply(_ context.Context, of Address, id string) ([]byte, error) {
	reply, has := s.dict.Find(prefixOf(of.Group).request(of.Key, id))
	if has && len(reply.Value) == 0 {
		return emptyReply, nil
	}
	return reply.Value, nil
}

// Forget implements Store. The time of a reply is within its value.
func (s *dictStore) Forget(ctx context.Context, owner Owner, before time.Time) error {
	return forgetReplies(ctx, s.dict, prefixOf(owner.Group), before)
}

// Redact implements Redactor.
func (s *dictStore) Redact(ctx context.Context, owner Owner, key string, value []byte) error {
	var ops []gdict.Op
	for e := range s.dict.View().Scan(gdict.Range{Prefix: prefixOf(owner.Group).request(key, "")}) {
		redacted := value
		if at := wire.StoredAt(e.Value); at > wire.StoredAt(value) { // the reply must not expire earlier
			redacted = wire.AppendRemembered(slices.Clip(value), nil, at)
		}
		ops = append(ops, gdict.Store(e.Key, redacted))
	}
	for batch := range slices.Chunk(ops, gdict.DefaultMaxOps) {
		if _, err := s.dict.Txn(ctx, gdict.If(), gdict.Then(batch...)); err != nil {
			return storeError(err)
		}
	}
	return nil
}

// Commit implements Store. To replace a named message it must know the stored one, which its receiver may change meanwhile. So it tries
// again while only such a guess was wrong.
func (s *dictStore) Commit(ctx context.Context, owner Owner, change Change) (uint64, error) {
	for {
		t := dictTxn{view: s.dict.View()}
		for _, done := range change.Done { // first, so that a full dictionary has their room for the rest
			if err := t.handled(done); err != nil {
				return 0, err
			}
		}
		t.record(prefixOf(owner.Group), change)
		if err := s.addMessages(&t, owner, change); err != nil {
			return 0, err
		}
		done, err := s.dict.Combine(ctx, t.conds, t.ops)
		switch {
		case err != nil:
			return 0, storeError(err)
		case !done.Succeeded && t.guessedWrong(s.dict.View()):
			continue
		case !done.Succeeded:
			return 0, ErrConflict
		case !change.Write:
			return change.Record.Version, nil
		case isErased(change.Record):
			return 0, nil
		}
		return done.Rev, nil
	}
}

func isErased(r Record) bool { return len(r.State) == 0 && len(r.Machine) == 0 }

// A dictTxn is a Change as a transaction of the dictionary.
type dictTxn struct {
	view  gdict.View
	conds []gdict.Cond
	ops   []gdict.Op

	guessed []gdict.Entry     // the named messages as view has them
	indexed map[string]string // for the key of a named message, its key in the index after the operations so far; empty: none
}

// record adds the record and the replies.
func (t *dictTxn) record(keys prefix, c Change) {
	state := keys.state(c.Key)
	if c.Write && !isErased(c.Record) {
		t.ops = append(t.ops, gdict.CompareAndStore(state, c.Record.Version, c.Record.State))
	} else {
		t.conds = append(t.conds, gdict.RevIs(state, c.Record.Version))
	}
	if c.Write && isErased(c.Record) {
		t.ops = append(t.ops, gdict.Erase(state))
	}
	if c.Write {
		t.machine(state, keys.machine(c.Key), c.Record)
	}
	for _, reply := range c.Replies {
		t.ops = append(t.ops, gdict.StoreIfMissing(keys.request(c.Key, reply.ID), reply.Value))
	}
}

func (t *dictTxn) machine(stateKey, key string, r Record) {
	state, _ := t.view.Find(stateKey)
	stored, _ := t.view.Find(key)
	switch {
	case state.Rev == r.Version && bytes.Equal(stored.Value, r.Machine):
	case len(r.Machine) == 0:
		t.ops = append(t.ops, gdict.Erase(key))
	default:
		t.ops = append(t.ops, gdict.Store(key, r.Machine))
	}
}

// guessedWrong reports whether a named message is not as the transaction has assumed.
func (t *dictTxn) guessedWrong(now gdict.View) bool {
	for _, was := range t.guessed {
		if is, _ := now.Find(was.Key); is.Rev != was.Rev {
			return true
		}
	}
	return false
}

// storeError turns an error of the dictionary into one of a Store. Only an uncertain write may have been done.
func storeError(err error) error {
	limit, limited := errors.AsType[*gdict.LimitError](err)
	switch {
	case errors.Is(err, genleader.ErrUncertain):
		return err
	case limited && limit.What == "dictionary":
		return fmt.Errorf("%w: %w", ErrFull, err)
	case limited:
		return fmt.Errorf("%w: %w", ErrTooLarge, err)
	case errors.Is(err, gdict.ErrConflict) || errors.Is(err, app.ErrNotActive):
		return fmt.Errorf("%w: %w", ErrConflict, err)
	}
	return fmt.Errorf("%w: %w", ErrUnavailable, err)
}
