package entity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/listing"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/turn"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/gdict"
)

// An operator's change of a key travels and queues as a call, so the key keeps its one writer, also while it moves. For a
// treatment of messages:
//
//  1. From its arrival until its command has ended, the key begins no attempt at a durable message.
//  2. A page of the inbox that was read before it is not delivered.
//  3. It waits for an attempt under way, so that a message is not both handled and reported as dropped. Only if the callback takes
//     longer than treatmentPatience does it go ahead beside the slot, whose commits then wait.

var errDeleting = fmt.Errorf("%w: it was stopped to delete its key", ErrCrashed)

// operate carries out an operation without the actor, and closes its job. If the result is a refusal, the caller closes it.
func (s *slot) operate(j *job, op *wire.Operation) (r *refusal) {
	u, done := s.unit, &wire.Operated{}
	if !u.role.Active() {
		return away(storeconn.ErrNotActive)
	}
	isDeletion := op.GetVerb() == wire.Operation_VERB_DELETE
	if isDeletion && s.live != nil {
		s.requeue(j)
		s.discard(failed(errDeleting))
		return nil
	}
	s.stopClock()
	defer s.startClock()
	if isDeletion {
		done.Existed, r = s.deleteKey()
		u.offer(s.key) // a pass forgets the failures of messages that are gone
	} else {
		done.Changed, r = s.treat(op, s.store)
	}
	if r != nil {
		return r
	}
	answer, _ := answered(nil, done, nil, false)
	j.Closed = true
	j.reply(answer)
	return nil
}

// treatmentIn returns the operation of a job that retries, parks or drops messages; nil for any other job.
func treatmentIn(j *job) *wire.Operation {
	if j.name != operationType || j.kind != turn.Call {
		return nil
	}
	op := &wire.Operation{}
	if proto.Unmarshal(j.body, op) != nil || op.GetVerb() == wire.Operation_VERB_DELETE {
		return nil
	}
	return op
}

// treatmentPatience is how long a callback may run before a treatment stops waiting for it.
const treatmentPatience = time.Second

// admitTreatment pauses the key's deliveries, and puts a treatment first in the queue, even a full one. It is called with unit.mu held.
func (s *slot) admitTreatment(j *job, op *wire.Operation) {
	u := s.unit
	u.pauses.Extend(s.key)
	j.slot = s
	s.queue = slices.Insert(s.queue, 0, j)
	u.use(s)
	s.wake()
	busySince := cmp.Or(time.Duration(s.since.Load()), j.came)
	time.AfterFunc(busySince+treatmentPatience-j.came, func() { treatBeside(u, j, op) })
}

// treatBeside carries out a treatment that still waits for the actor. It reserves the key at a moment when the slot is not using the store.
func treatBeside(u *unit, j *job, op *wire.Operation) {
	u.mu.Lock()
	s := j.slot
	at := slices.Index(s.queue, j)
	isAwaited := at >= 0 && u.clock()-j.came < j.within
	usesStore := s.batch.isPending() || (s.busy && s.since.Load() == 0)
	var release func()
	if isAwaited && !usesStore {
		release = u.pauses.Reserve(s.key)
	}
	if release != nil {
		s.queue = slices.Delete(s.queue, at, at+1)
	}
	var running delivery.ID
	for _, open := range s.open {
		if open.letter != nil {
			running = open.letter.ID
		}
	}
	u.mu.Unlock()
	if release == nil {
		if isAwaited {
			time.AfterFunc(treatmentPatience/10, func() { treatBeside(u, j, op) })
		}
		return
	}
	changed, r := s.treat(op, func(c storage.Change) (uint64, error) { return u.conn.Commit(u.life, c) })
	release()
	u.offer(s.key)
	if u.claims.IsPaused() || !u.claims.Covers(s.key) { // the key has left without waiting for this write
		r = uncertain(ownership.ErrMoving)
	}
	answer, _ := answered(nil, &wire.Operated{Changed: changed, Running: string(running)}, nil, false)
	if r != nil {
		answer = r.reply()
	}
	j.reply(answer)
}

// treat retries, parks or drops messages, and returns the indexes of those that it has changed. It is for any goroutine.
func (s *slot) treat(op *wire.Operation, commit func(storage.Change) (uint64, error)) (changed []uint32, r *refusal) {
	u := s.unit
	switch op.GetVerb() {
	case wire.Operation_VERB_RETRY, wire.Operation_VERB_PARK:
		changed, r = s.changeFailures(op)
	case wire.Operation_VERB_DROP:
		changed, r = s.dropMessages(op, commit)
	default:
		r = failed(fmt.Errorf("%w: this member's release does not know the operation", process.ErrUnsupported))
	}
	s.pageIsStale.Store(true)
	if op.GetMore() {
		u.pauses.Extend(s.key)
		return changed, r
	}
	u.pauses.End(s.key)
	u.offer(s.key) // a pass tries what waits, and forgets the failures of messages that are gone
	return changed, r
}

// changeFailures retries or parks messages, and returns when the dictionary has recorded that.
func (s *slot) changeFailures(op *wire.Operation) (changed []uint32, r *refusal) {
	u := s.unit
	ctx, cancel := context.WithTimeout(u.life, storeWithin(u.Config))
	defer cancel()
	if _, err := u.dict.Read(ctx, gdict.Linearizable); err != nil { // another member has listed the messages, and the next pass must find them
		return nil, u.refusalOfRead(storeconn.Unavailable(err))
	}
	var messages []*delivery.Attempt
	for _, listed := range op.GetMessages() {
		m := listing.StoredOf(u.group, listed)
		messages = append(messages, &delivery.Attempt{Message: m, ID: delivery.IDOf(m), TypeName: listed.GetPending().GetType()})
	}
	messages, err := delivery.StillDue(ctx, u.conn, s.address(), messages, u.uptime.Date())
	if err != nil {
		return nil, u.refusalOfRead(err)
	}
	change := u.attempts.Park
	if op.GetVerb() == wire.Operation_VERB_RETRY {
		change = u.attempts.Retry
	}
	changed, err = change(messages)
	switch {
	case errors.Is(err, delivery.ErrUnwritten):
		return nil, uncertain(err)
	case err != nil:
		return nil, failed(err)
	}
	return changed, nil
}

// dropMessages erases messages in one commit. If some are gone, or they are too many, it goes on by halves, the later half first. It leaves
// their failures to the next pass.
func (s *slot) dropMessages(op *wire.Operation, commit func(storage.Change) (uint64, error)) (changed []uint32, r *refusal) {
	u := s.unit
	record, err := u.conn.Load(u.life, s.address())
	if err != nil {
		return nil, u.refusalOfRead(err)
	}
	var all []storage.Handled
	for _, listed := range op.GetMessages() {
		all = append(all, storage.Handled{Message: listing.StoredOf(u.group, listed)})
	}
	var erase func(from, to int) error
	erase = func(from, to int) error {
		_, err := commit(storage.Change{Key: s.key, Record: storage.Record{Version: record.Version}, Done: all[from:to]})
		isGone := errors.Is(err, ErrConflict) && u.role.Active()
		switch {
		case to-from > 1 && (isGone || errors.Is(err, ErrTooLarge)):
			if err := erase((from+to)/2, to); err != nil {
				return err
			}
			return erase(from, (from+to)/2)
		case isGone:
			return nil
		case err != nil:
			return err
		}
		for i := from; i < to; i++ {
			changed = append(changed, uint32(i))
			what := delivery.Describe(all[i].Message, op.GetMessages()[i].GetPending().GetType())
			u.role.Logger().Info("an operator has dropped a durable message", slog.String("key", s.key), slog.String("what", what))
		}
		return nil
	}
	if err := erase(0, len(all)); err != nil {
		return nil, u.refusalOf(err)
	}
	return changed, nil
}

// deleteKey is called while the key has no actor.
func (s *slot) deleteKey() (existed bool, r *refusal) {
	u := s.unit
	record, err := u.conn.Load(s.storeContext(), s.address())
	if err != nil {
		return false, u.refusalOfRead(err)
	}
	change := storage.Change{Key: s.key, Record: storage.Record{Version: record.Version}, Write: true}
	if r := s.prepareDeletion(&change); r != nil {
		return false, r
	}
	if _, err := s.store(change); err != nil {
		return false, u.refusalOf(err)
	}
	return record.Version != 0 || len(change.Done) > 0, nil
}
