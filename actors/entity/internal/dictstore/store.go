package dictstore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/plumbing/entitylayout"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

// A Store is the store of one activation of a unit in the cluster's dictionary.
//
//  1. The guard of the role's dictionary fences its writes, so Open has nothing to do.
//  2. It reads this member's copy, or on a thin member the leader's. Either has every earlier write of a key: see package ownership.
//  3. A record exists if its state key does, and has the revision of that key as its version. So a write of the state key alone, as by
//     an operator, changes the version, and one condition covers the machine too.
type Store struct {
	dict *gdict.Dict
	puts atomic.Uint64 // makes the keys of its messages unique

	// hasMachines is true once the store has read or written a machine. Until then, no record that it has loaded has one.
	hasMachines atomic.Bool

	fence []gdict.Cond // further conditions of Import and Purge
}

// New returns a store in a dictionary. Import, Purge and a Batch write only while the conditions of fence hold.
func New(dict *gdict.Dict, fence ...gdict.Cond) *Store { return &Store{dict: dict, fence: fence} }

// View returns this member's copy of the dictionary.
func (s *Store) View() gdict.View { return s.dict.View() }

// Version returns the version that Load would return, unless the store is remote.
func (s *Store) Version(of storage.Address) uint64 {
	state, _ := s.dict.Find(AllGroups + of.Group + "/state/" + of.Key)
	return state.Rev
}

// EditedAt returns when a remote store last heard that somebody other than a unit may have written a record.
func (s *Store) EditedAt(of storage.Address) time.Time {
	return dicthost.EntityData(s.dict).EditedAt(AllGroups + of.Group + "/" + entitylayout.States + of.Key)
}

// Namesake returns the message that now has the sender, receiver and name of a named message from Inbox.
func (s *Store) Namesake(ctx context.Context, m storage.Message) (now storage.Message, exists bool, err error) {
	id := idOfRef(m.Ref)
	key := PrefixOf(m.To.Group).inbox(m.To.Key) + id
	view, err := s.viewWith(ctx, key)
	e, exists := view.Find(key)
	return decodeStored(m.To, id, e), exists, err
}

// Open implements storage.Store.
func (*Store) Open(context.Context, storage.Owner) (string, error) { return "", nil }

// Load implements storage.Store.
func (s *Store) Load(ctx context.Context, of storage.Address) (storage.Record, error) {
	keys := PrefixOf(of.Group)
	stateKey, machineKey := keys.State(of.Key), keys.machine(of.Key)
	view, err := s.viewOfRecord(ctx, stateKey, machineKey)
	machine, hasMachine := view.Find(machineKey)
	if hasMachine {
		s.hasMachines.Store(true)
	}
	state, has := view.Find(stateKey)
	if !has {
		return storage.Record{}, err
	}
	return storage.Record{State: state.Value, Machine: machine.Value, Version: state.Rev}, nil
}

// emptyReply is what a stored reply of no bytes means: an answer of nil.
var emptyReply = []byte{0x08, 0x00}

// Reply implements storage.Store.
func (s *Store) Reply(ctx context.Context, of storage.Address, id string) ([]byte, error) {
	key := PrefixOf(of.Group).request(of.Key, id)
	view, err := s.viewWith(ctx, key)
	reply, has := view.Find(key)
	if has && len(reply.Value) == 0 {
		return emptyReply, nil
	}
	return reply.Value, err
}

// ReplyIDs returns the ids of a key's replies, unless there are more than limit.
func (s *Store) ReplyIDs(ctx context.Context, of storage.Address, limit int) (ids []string, isAll bool, err error) {
	all := PrefixOf(of.Group).request(of.Key, "")
	for e, err := range s.scan(ctx, gdict.Range{Prefix: all, Limit: limit + 1}, keysOnly) {
		if err != nil || len(ids) == limit {
			return nil, false, err
		}
		ids = append(ids, e.Key[len(all):])
	}
	return ids, true, nil
}

// Redact implements storage.Redactor.
func (s *Store) Redact(ctx context.Context, owner storage.Owner, key string, value []byte) error {
	var ops []gdict.Op
	for e, err := range s.scan(ctx, gdict.Range{Prefix: PrefixOf(owner.Group).request(key, "")}, entitydata.Filter{StoredBefore: math.MaxInt64}) {
		if err != nil {
			return err
		}
		redacted := value
		if at := wire.StoredAt(e.Value); at > wire.StoredAt(value) { // the reply must not expire earlier
			redacted = wire.AppendRemembered(slices.Clip(value), nil, at)
		}
		ops = append(ops, gdict.Store(e.Key, redacted))
	}
	for batch := range slices.Chunk(ops, gdict.DefaultMaxOps-1) { // the value may be longer than the one that it replaces
		if _, err := s.dict.Txn(ctx, gdict.If(gdict.UsingReserve()), gdict.Then(batch...)); err != nil {
			return Translate(err)
		}
	}
	return nil
}

// Commit implements storage.Store. To replace a named message it must know the stored one, which its receiver may change meanwhile. So it tries
// again while only such a guess was wrong.
func (s *Store) Commit(ctx context.Context, owner storage.Owner, change storage.Change) (uint64, error) {
	for {
		t, err := s.begin(ctx, change)
		if err != nil {
			return 0, err
		}
		for _, done := range change.Done { // first, so that a full dictionary has their room for the rest
			if err := t.handled(done); err != nil {
				return 0, err
			}
		}
		t.record(PrefixOf(owner.Group), change)
		if err := s.addMessages(&t, owner, change); err != nil {
			return 0, err
		}
		done, err := s.dict.Combine(ctx, t.conds, t.ops)
		makesRoom := change.Write && IsErased(change.Record) && len(change.Put) == 0
		if makesRoom && errors.As(err, new(*gdict.LimitError)) { // the reply of the deletion has not fitted, and will expire
			done, err = s.dict.Txn(ctx, gdict.If(append(t.conds, gdict.UsingReserve())...), gdict.Then(t.ops...))
		}
		switch {
		case err != nil:
			return 0, Translate(err)
		case !done.Succeeded && s.guessedWrong(ctx, t.guessed):
			continue
		case !done.Succeeded:
			return 0, storage.ErrConflict
		case !change.Write:
			return change.Record.Version, nil
		case IsErased(change.Record):
			return 0, nil
		}
		return done.Rev, nil
	}
}

// IsErased reports whether a write of the record erases it.
func IsErased(r storage.Record) bool { return len(r.State) == 0 && len(r.Machine) == 0 }

// A txn is a Change as a transaction of the dictionary.
type txn struct {
	view  gdict.View // this member's copy
	data  gdict.View // has the messages that the change depends on
	conds []gdict.Cond
	ops   []gdict.Op

	guessed []gdict.Entry     // the named messages as data has them
	indexed map[string]string // for the key of a named message, its key in the index after the operations so far; empty: none

	isRemote    bool // the stored record is not known
	hasMachines bool // the stored record may have a machine
}

// begin reads what a change depends on. On a thin member that takes a request only for named messages and those without a delay.
func (s *Store) begin(ctx context.Context, c storage.Change) (txn, error) {
	view := s.dict.View()
	if !s.IsRemote() {
		return txn{view: view, data: view}, nil
	}
	if len(c.Record.Machine) > 0 {
		s.hasMachines.Store(true)
	}
	pages, err := s.read(ctx, dependencies(c)...)
	return txn{view: view, data: viewOf(pages), isRemote: true, hasMachines: s.hasMachines.Load()}, err
}

// record adds the record and the replies.
func (t *txn) record(keys Prefix, c storage.Change) {
	state := keys.State(c.Key)
	if c.Write && !IsErased(c.Record) {
		t.ops = append(t.ops, gdict.CompareAndStore(state, c.Record.Version, c.Record.State))
	} else {
		t.conds = append(t.conds, gdict.RevIs(state, c.Record.Version))
	}
	if c.Write && IsErased(c.Record) {
		t.ops = append(t.ops, gdict.Erase(state))
	}
	if c.Write {
		t.machine(state, keys.machine(c.Key), c.Record)
	}
	for _, reply := range c.Replies {
		t.ops = append(t.ops, gdict.StoreIfMissing(keys.request(c.Key, reply.ID), reply.Value))
	}
}

func (t *txn) machine(stateKey, key string, r storage.Record) {
	isUnchanged := !t.hasMachines
	if !t.isRemote {
		state, _ := t.view.Find(stateKey)
		stored, _ := t.view.Find(key)
		isUnchanged = state.Rev == r.Version && bytes.Equal(stored.Value, r.Machine)
	}
	switch {
	case isUnchanged:
	case len(r.Machine) == 0:
		t.ops = append(t.ops, gdict.Erase(key))
	default:
		t.ops = append(t.ops, gdict.Store(key, r.Machine))
	}
}

// guessedWrong reports whether a named message is known not to be as a transaction has assumed.
func (s *Store) guessedWrong(ctx context.Context, guessed []gdict.Entry) bool {
	keys := make([]string, len(guessed))
	for i, was := range guessed {
		keys[i] = was.Key
	}
	now, err := s.viewWith(ctx, keys...)
	return err == nil && slices.ContainsFunc(guessed, func(was gdict.Entry) bool {
		is, _ := now.Find(was.Key)
		return is.Rev != was.Rev
	})
}

// Translate turns an error of the dictionary into one of a Store. Only an uncertain write may have been done.
func Translate(err error) error {
	limit, limited := errors.AsType[*gdict.LimitError](err)
	switch {
	case errors.Is(err, genleader.ErrUncertain):
		return err
	case limited && limit.What == "dictionary":
		return fmt.Errorf("%w: %w", storage.ErrFull, err)
	case limited:
		return fmt.Errorf("%w: %w", storage.ErrTooLarge, err)
	case errors.Is(err, gdict.ErrConflict) || errors.Is(err, app.ErrNotActive):
		return fmt.Errorf("%w: %w", storage.ErrConflict, err)
	}
	return fmt.Errorf("%w: %w", storage.ErrUnavailable, err)
}
