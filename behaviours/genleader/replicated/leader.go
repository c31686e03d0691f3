package replicated

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
)

// leadership is what a behaviour keeps while its member leads.
type leadership struct {
	stamps    bool // the version that will apply the next broadcast takes an Entry
	nextSweep time.Time
}

// maxDueTimers bounds the broadcasts for timers at one time.
const maxDueTimers = 512

func (b *behaviour[S, Req, Reply]) Proposed(version int) {
	b.leader.stamps = b.versions[version-1].ofEntry != nil
	b.repeats.suspects = nil
}

func (b *behaviour[S, Req, Reply]) Elected(_ *genleader.Election, joiner *genleader.Member) []byte {
	if joiner == nil {
		b.attendance.reset(b.agenda.Waiters)
	}
	return nil
}

// accept returns the broadcast for a caller's message, unless some replica could not read that.
func (b *behaviour[S, Req, Reply]) accept(caller genleader.Member, msg []byte) ([]byte, error) {
	if len(msg) <= len(callID{}) {
		return nil, errors.New("it was not sent by State.Call")
	}
	id, body := callID(msg), msg[len(callID{}):]
	if _, index, isCommand := parseCommand(body); isCommand {
		b.attendance.attend(index) // so that no sweep dismisses the waiter behind an entry that collects its answer
		return stamped(id, b.group.Time(), caller, body), nil
	}
	hasUnknown, err := decodeKnown(body, new(Req))
	if err == nil && (hasUnknown || !b.acceptsOwn) {
		body, err = screened(body, b.accepted)
		msg = unstamped(id, body)
	}
	for _, limit := range b.limits {
		if err == nil {
			_, err = screened(body, limit)
		}
	}
	if b.leader.stamps {
		msg = stamped(id, b.group.Time(), caller, body)
	}
	return msg, err
}

// refusal returns why a broadcast that accept has made for a caller is kept out of the log.
func (b *behaviour[S, Req, Reply]) refusal(msg []byte) error {
	body := parseBroadcast(msg).body
	if err := b.checkRoom(body); err != nil {
		return err
	}
	return b.repeats.refusal(body)
}

// undelivered returns the waiter whose answer has not arrived, if a caller's message says that, and otherwise zero.
func undelivered(msg []byte) (index uint64) {
	if body, is := bytes.CutPrefix(msg, undeliveredCall[:]); is {
		_, index, _ = parseCommand(body)
	}
	return index
}

func (*behaviour[S, Req, Reply]) NeedsCurrentState(msg []byte) bool { return undelivered(msg) != 0 }

func (b *behaviour[S, Req, Reply]) HandleLeaderCall(e *genleader.Election, from genleader.From, msg []byte) genleader.Answer {
	if w := b.agenda.Waiters[undelivered(msg)]; w != nil && w.Unconfirmed {
		e.Broadcast(stamped(takingBack(undelivered(msg)), b.group.Time(), w.Caller, w.IfGivenUp))
	}
	msg, err := b.accept(from.Member, msg)
	if err != nil {
		return genleader.Reply([]byte(err.Error()))
	}
	if err := b.refusal(msg); err != nil {
		var none Reply
		return genleader.Reply(b.result(thinCall, none, err))
	}
	return genleader.Broadcast(msg)
}

func (b *behaviour[S, Req, Reply]) HandleLeaderCast(e *genleader.Election, msg []byte) genleader.Answer {
	msg, err := b.accept(genleader.Member{}, msg)
	if err == nil {
		err = b.refusal(msg)
	}
	if err != nil {
		e.Logger().Warn("dropped a cast", slog.Any("err", err))
		return genleader.NoReply()
	}
	return genleader.Broadcast(msg)
}

func (b *behaviour[S, Req, Reply]) HandleDown(e *genleader.Election, who genleader.Member, _ error) genleader.Answer {
	for _, msg := range b.dismissals(func(w *waiter) bool { return w.Caller == who }) {
		e.Broadcast(msg)
	}
	if b.onDown == nil {
		return genleader.NoReply()
	}
	msg, err := b.message(callID{}, b.onDown(who))
	if err == nil {
		msg, err = b.accept(genleader.Member{}, msg)
	}
	switch {
	case errors.Is(err, errNotInEffect):
		return genleader.Reply([]byte("OnDown is put off, because its " + err.Error()))
	case err != nil:
		return genleader.Stop(fmt.Errorf("OnDown: %w", err))
	}
	return genleader.Broadcast(msg)
}

func (b *behaviour[S, Req, Reply]) EndWaits() [][]byte {
	return b.dismissals(func(w *waiter) bool { return !w.Collected })
}

// dismissals returns the broadcasts that end some waiters, the latest first: so none of them inherits what an earlier one gives up.
func (b *behaviour[S, Req, Reply]) dismissals(ends func(*waiter) bool) (broadcasts [][]byte) {
	for _, index := range slices.Backward(slices.Sorted(maps.Keys(b.agenda.Waiters))) {
		if ends(b.agenda.Waiters[index]) {
			broadcasts = append(broadcasts, b.ownCommand(dismissVerb, index))
		}
	}
	return broadcasts
}

// ownCommand returns the broadcast of a command that has no caller.
func (b *behaviour[S, Req, Reply]) ownCommand(v verb, waiter uint64) []byte {
	return stamped(callID{}, b.group.Time(), genleader.Member{}, command(v, waiter))
}

func (b *behaviour[S, Req, Reply]) Pending() ledger.Pending {
	return ledger.Pending{Waiters: len(b.agenda.Waiters), Timers: len(b.agenda.Timers), LatestStamp: time.Unix(0, b.agenda.Time)}
}

func (b *behaviour[S, Req, Reply]) Timers(yield func(name string, at time.Time) bool) {
	b.agenda.timers(func(t timer) bool { return yield(t.name, t.At) })
}

func (b *behaviour[S, Req, Reply]) NextDue() (due time.Time) {
	if first, has := b.agenda.firstTimer(); has {
		left := first.At.Sub(b.group.Time())
		due = time.Now().Add(left)
	}
	if len(b.agenda.Waiters) > 0 && (due.IsZero() || b.leader.nextSweep.Before(due)) {
		return b.leader.nextSweep
	}
	return due
}

func (b *behaviour[S, Req, Reply]) Due() (broadcasts [][]byte) {
	now, groupTime := time.Now(), b.group.Time()
	for t := range b.agenda.timers {
		if t.At.After(groupTime) || len(broadcasts) == maxDueTimers {
			break
		}
		broadcasts = append(broadcasts, b.ownCommand(timerVerb, 0))
	}
	if !now.Before(b.leader.nextSweep) {
		b.leader.nextSweep = now.Add(sweepEvery)
		for _, index := range b.attendance.sweep() {
			broadcasts = append(broadcasts, b.ownCommand(dismissVerb, index))
		}
	}
	return broadcasts
}
