package entity

import (
	"context"
	"errors"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/turn"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/process"
)

// batchWithin is how long a finished turn waits for later ones, at most.
const batchWithin = 10 * time.Millisecond

// A finishedTurn waits for its write.
type finishedTurn struct {
	job    *job
	change storage.Change // as if the turn were committed by itself
	at     time.Duration  // when it was finished; zero if nobody measures
}

func (t finishedTurn) load() turn.Load {
	c := t.change
	l := turn.Load{Turns: 1, Replies: len(c.Replies), Messages: len(c.Done) + len(c.Cancel) + len(c.Put), Bytes: len(t.job.answer.Body)}
	if c.Write {
		l.Bytes += len(c.Record.State) + len(c.Record.Machine)
	}
	for _, m := range c.Put {
		l.Bytes += len(m.Body)
	}
	return l
}

// A batch has consecutive turns of one actor, which one commit stores. Invariants:
//
//  1. It is written once: by its slot, by its timer while the actor is in a slow callback, or before a call that the actor makes.
//  2. Its slot stores nothing else, and reads no inbox, before the batch is decided. Until then only the end of its unit abandons the slot.
//  3. If the store refuses the commit, the turns are committed one by one. The first that is refused fails as it would have without a
//     batch, and the later ones run again.
type batch struct {
	slot  *slot
	ctx   context.Context //nolint:containedctx // of its requests to the store
	timer *time.Timer
	load  turn.Load

	// These are guarded by unit.mu. The turns do not change once the batch is sealed.
	turns    []finishedTurn
	isSealed bool
	undone   []*job // new attempts at the calls and casts that have to run again

	decided   chan struct{} // closed when the following are set
	version   uint64        // of the stored record
	hasFailed bool
}

func newBatch(ctx context.Context, s *slot) *batch {
	b := &batch{slot: s, ctx: ctx, decided: make(chan struct{})}
	b.timer = time.AfterFunc(batchWithin, b.write)
	return b
}

// add is called with unit.mu held.
func (b *batch) add(t finishedTurn) bool {
	if b.isSealed {
		return false
	}
	b.turns, b.load = append(b.turns, t), b.load.Add(t.load())
	return true
}

// isPending is false for no batch.
func (b *batch) isPending() bool {
	if b == nil {
		return false
	}
	select {
	case <-b.decided:
		return false
	default:
		return true
	}
}

// await writes the batch, or waits for its timer to have done so.
func (b *batch) await() {
	if b.timer.Stop() {
		b.write()
	}
	<-b.decided
}

func (b *batch) write() {
	defer close(b.decided)
	u := b.slot.unit
	u.mu.Lock()
	b.isSealed = true
	u.mu.Unlock()
	b.version = b.turns[0].change.Record.Version
	r := b.commit(b.turns)
	switch {
	case r == nil:
	case len(b.turns) == 1 || mayBeStored(r):
		b.fail(b.turns, nil, r)
	case errors.Is(r.why, ErrUnavailable) && b.load.Messages == 0: // neither the size of the commit nor a receiver is the cause
		b.fail(b.turns[:1], b.turns[1:], r)
	default:
		b.writeSingly()
	}
}

func (b *batch) writeSingly() {
	for i := range b.turns {
		if r := b.commit(b.turns[i : i+1]); r != nil {
			b.fail(b.turns[i:i+1], b.turns[i+1:], r)
			return
		}
	}
}

// commit stores turns in one transaction, and then acknowledges them.
func (b *batch) commit(turns []finishedTurn) *refusal {
	s, change := b.slot, merged(turns)
	u := s.unit
	change.Record.Version = b.version
	if err := u.conn.AwaitReceivers(change.Put); err != nil {
		return failed(err)
	}
	if !isEmpty(change) {
		version, err := s.storeWith(b.ctx, change)
		if err != nil {
			return u.refusalOf(err)
		}
		b.version = version
	}
	s.announce(change)
	for _, t := range turns {
		j := t.job
		j.waitedForStore(t.at)
		j.reply(j.answer)
		if j.letter != nil {
			s.endAttempt(j.letter, nil)
		}
	}
	return nil
}

// merged returns the change that has the effect of several turns.
func merged(turns []finishedTurn) storage.Change {
	all := turns[len(turns)-1].change
	if len(turns) == 1 {
		return all
	}
	all.Replies, all.Done = nil, nil
	var sent delivery.Outbox
	for _, t := range turns {
		all.Write = all.Write || t.change.Write
		all.Replies = append(all.Replies, t.change.Replies...)
		all.Done = append(all.Done, t.change.Done...)
		for _, m := range t.change.Cancel {
			sent.Remove(m)
		}
		for _, m := range t.change.Put {
			sent.Add(m)
		}
	}
	all.Cancel, all.Put = sent.Cancel, sent.Put
	return all
}

// fail refuses some turns, and undoes those that have followed them.
func (b *batch) fail(refused, undone []finishedTurn, r *refusal) {
	s := b.slot
	b.hasFailed = true
	for _, t := range refused {
		j := t.job
		j.waitedForStore(t.at)
		j.finish(process.MarshalError(r.why))
		j.reply(r.reply())
		if j.letter != nil {
			s.endAttempt(j.letter, r)
		} else if j.kind == turn.Cast {
			s.lose(1, r.why)
		}
	}
	var again []*job
	for _, t := range undone {
		t.job.finish(nil)
		if t.job.letter == nil {
			again = append(again, jobOf(t.job.request, s))
		}
	}
	s.unit.mu.Lock()
	if !s.abandoned.Load() {
		b.undone, again = again, nil
	}
	s.unit.mu.Unlock()
	s.dropQueued(again)
}
