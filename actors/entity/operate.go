package entity

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/wire"
)

// A Treatment is what an operator does to durable messages.
type Treatment uint8

// The treatments.
const (
	// Retry has a failing or parked message tried at once, with a new count of attempts.
	Retry Treatment = iota + 1
	// Park keeps a message that is due from further attempts. One that is under way goes on.
	Park
	// Drop erases a message, with its repetitions. A running handler gets a second to finish; after that its attempt is undone, except
	// for its outside effects, and the returned LastError says so. The timeout of a genstatem is part of its state, and cannot be dropped.
	Drop
)

// AppliesTo reports whether the treatment would change a message.
func (t Treatment) AppliesTo(m ListedMessage) bool {
	switch t {
	case Retry:
		return m.State != Waiting
	case Park:
		return (m.State != Parked || m.Every > 0) && !m.Due.After(time.Now())
	case Drop:
		isTimeout := m.Type == delivery.TimeoutType && m.Body == ""
		return !isTimeout
	}
	return false
}

var verbs = map[Treatment]wire.Operation_Verb{Retry: wire.Operation_VERB_RETRY, Park: wire.Operation_VERB_PARK, Drop: wire.Operation_VERB_DROP}

// keysAtOnce is how many keys Treat calls together.
const keysAtOnce = 32

// treatedAtOnce is how many messages one operation has. Between two operations, the key serves its calls.
const treatedAtOnce = 256

// Treat retries, parks or drops messages as Messages has returned them, and returns those that it has changed. It leaves out those to
// which the treatment does not apply, or no longer does. It starts no entity. While it works on a key, that key gets no durable message.
// After an error, further messages than the returned ones may have been changed: list them again.
func (g *Group) Treat(ctx context.Context, t Treatment, messages []ListedMessage) (changed []ListedMessage, err error) {
	return g.treat(ctx, t, messages, nil)
}

// These letters come before the cursor of Messages in a cursor of TreatPage.
const (
	cursorHasSpared = "s" // an earlier page has spared failed messages
	cursorOfSpared  = "f" // the second round, which drops those
)

// TreatPage treats one page of Messages, and returns the messages that it has changed. Call it with each cursor that it returns, until
// that is empty. Unlike Treat for page after page, Drop and Park let no selected message begin an attempt until the last page, or for ten
// seconds after the latest one. A key's failed messages, behind which the others wait, are dropped last.
//
// An error matches active.ErrUncertain if more than the returned messages may have been changed.
func (g *Group) TreatPage(ctx context.Context, t Treatment, f MessageFilter, cursor string, limit int) (MessagePage, error) {
	var round string
	if strings.HasPrefix(cursor, cursorHasSpared) || strings.HasPrefix(cursor, cursorOfSpared) {
		round, cursor = cursor[:1], cursor[1:]
	}
	_, err := parseCursor(cursor)
	if err := errors.Join(err, checkLimit(limit)); err != nil { // a bad query must freeze nothing
		return MessagePage{}, err
	}
	selection := f
	if t != Retry {
		g.freeze(ctx, selection, delivery.PauseFor)
	}
	if round == cursorOfSpared {
		f.AtLeast = max(f.AtLeast, Failing)
	}
	page, err := g.Messages(ctx, f, cursor, limit)
	if errors.Is(err, active.ErrUncertain) {
		err = fmt.Errorf("%w: the messages could not be listed: %v", active.ErrNobody, err) //nolint:errorlint // nothing was changed
	}
	if err != nil {
		return MessagePage{}, err
	}
	at, _ := parseCursor(page.Next) // Messages has made it
	next := at.after
	if t == Drop && next != nil && f.AtLeast == Waiting {
		listed := len(page.Messages)
		page.Messages = slices.DeleteFunc(page.Messages, func(m ListedMessage) bool { return m.State != Waiting && m.Key == string(next.GetKey()) })
		if len(page.Messages) < listed {
			round = cursorHasSpared
		}
	}
	switch {
	case page.Next != "":
		page.Next = round + page.Next
	case round == cursorHasSpared:
		page.Next = cursorOfSpared
	}
	if page.Messages, err = g.treat(ctx, t, page.Messages, next); err != nil {
		return page, unknownOutcome(err.Error())
	}
	if t != Retry && page.Next == "" {
		g.freeze(ctx, selection, 0)
	}
	return page, nil
}

// freezeWithin is how long a page waits for a unit to confirm a freeze.
const freezeWithin = time.Second

// freeze keeps the selected messages from attempts for a time. A unit that is down does not hold up the command.
func (g *Group) freeze(ctx context.Context, f MessageFilter, lasts time.Duration) {
	copies, err := copiesOf(g.find, g.name)
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, freezeWithin)
	defer cancel()
	q := &wire.Survey{Of: &wire.Survey_Freeze{Freeze: &wire.Freeze{Filter: f.survey(), Lasts: int64(lasts)}}}
	count, _ := copies.Count()
	var asking sync.WaitGroup
	for i := range count {
		number := ownership.OnlyCopy
		if count > 1 {
			number = i + 1
		}
		if f.Key != nil && number != ownership.CopyOf(*f.Key, count) {
			continue
		}
		if target, err := g.find(ownership.UnitName(g.name, number)); err == nil {
			asking.Go(func() { _, _ = askUnit(ctx, target, q) })
		}
	}
	asking.Wait()
}

// treat leaves the key paused at which the next page begins, if there is one. It drops a key's messages from the last to the first, so
// that an interruption releases none that waited behind another.
func (g *Group) treat(ctx context.Context, t Treatment, messages []ListedMessage, nextPage *wire.Position) (changed []ListedMessage, err error) {
	var (
		calling  sync.WaitGroup
		places   = make(chan struct{}, keysAtOnce)
		doneBy   = make([]*wire.Operated, len(messages)) // nil for a message that is unchanged
		firstErr atomic.Pointer[error]
	)
	for key, indexes := range byKey(t, messages) {
		places <- struct{}{}
		calling.Go(func() {
			defer func() { <-places }()
			chunks := slices.Collect(slices.Chunk(indexes, treatedAtOnce))
			if t == Drop {
				slices.Reverse(chunks)
			}
			continues := nextPage != nil && string(nextPage.GetKey()) == key
			for n, some := range chunks {
				op := operationOn(t, messages, some)
				op.More = t != Retry && (continues || n < len(chunks)-1)
				done, err := call[*wire.Operated](ctx, g, key, "", op)
				if err != nil {
					firstErr.CompareAndSwap(nil, &err)
					return
				}
				for _, i := range done.GetChanged() {
					doneBy[some[i]] = done
				}
			}
		})
	}
	calling.Wait()
	for i, m := range messages {
		if doneBy[i] == nil {
			continue
		}
		if t == Drop && doneBy[i].GetRunning() == m.ID {
			m = interrupted(m)
		}
		changed = append(changed, m)
	}
	if failure := firstErr.Load(); failure != nil {
		return changed, *failure
	}
	return changed, nil
}

// interrupted counts the attempt that a drop has undone, so that the operator does not repeat its effects by hand.
func interrupted(m ListedMessage) ListedMessage {
	if m.State == Waiting {
		m.State = Failing
		m.FailingSince = time.Now()
	}
	m.Attempts++
	m.LastError = "dropped while its handler was running: its side effects may have happened"
	return m
}

// byKey returns the indexes of the messages to which a treatment applies.
func byKey(t Treatment, messages []ListedMessage) map[string][]int {
	indexes := map[string][]int{}
	for i, m := range messages {
		if t.AppliesTo(m) {
			indexes[m.Key] = append(indexes[m.Key], i)
		}
	}
	return indexes
}

func operationOn(t Treatment, messages []ListedMessage, indexes []int) *wire.Operation {
	op := &wire.Operation{Verb: verbs[t]}
	for _, i := range indexes {
		m := messages[i]
		op.Messages = append(op.Messages, &wire.Listed{
			At:      &wire.Position{Key: []byte(m.Key), Due: timing.Micros(m.Due), Ref: []byte(m.ref)},
			Pending: &wire.Pending{FromGroup: m.From.Group, FromKey: []byte(m.From.Key), Name: []byte(m.Name), Type: m.Type},
		})
	}
	return op
}

// Delete does to a key what Entity.Delete does, from outside: it also works if the actor cannot start. A live actor is stopped first. It
// reports whether the key had state or reminders. Its errors are those of Call; after active.ErrUncertain, repeat it.
func (g *Group) Delete(ctx context.Context, key string) (existed bool, err error) {
	done, err := call[*wire.Operated](ctx, g, key, "", &wire.Operation{Verb: wire.Operation_VERB_DELETE})
	if err != nil {
		return false, fmt.Errorf("delete: %w", err)
	}
	return done.GetExisted(), nil
}
