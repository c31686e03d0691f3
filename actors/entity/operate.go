package entity

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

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
	// Drop erases a message, with its repetitions. An attempt that is under way is undone. The timeout of a genstatem is part of its
	// state, and cannot be dropped.
	Drop
)

// AppliesTo reports whether the treatment would change a message.
func (t Treatment) AppliesTo(m ListedMessage) bool {
	switch t {
	case Retry:
		return m.State != Waiting
	case Park:
		return m.State != Parked && !m.Due.After(time.Now())
	case Drop:
		isTimeout := m.Type == timeoutType && m.Body == ""
		return !isTimeout
	}
	return false
}

var verbs = map[Treatment]wire.Operation_Verb{Retry: wire.Operation_VERB_RETRY, Park: wire.Operation_VERB_PARK, Drop: wire.Operation_VERB_DROP}

// keysAtOnce is how many keys Treat calls together.
const keysAtOnce = 32

// Treat retries, parks or drops messages as Messages has returned them, and returns those that it has changed. It leaves out those to
// which the treatment does not apply, or no longer does. It starts no entity, but waits for its turn at each key as a call does.
// After an error, further messages than the returned ones may have been changed: list them again.
func (g *Group) Treat(ctx context.Context, t Treatment, messages []ListedMessage) (changed []ListedMessage, err error) {
	var (
		calling  sync.WaitGroup
		places   = make(chan struct{}, keysAtOnce)
		isDone   = make([]bool, len(messages))
		firstErr atomic.Pointer[error]
	)
	for key, indexes := range byKey(t, messages) {
		places <- struct{}{}
		calling.Go(func() {
			defer func() { <-places }()
			for some := range slices.Chunk(indexes, erasuresAtOnce) { // between two operations, the key serves its calls
				done, err := call[*wire.Operated](ctx, g, key, "", operationOn(t, messages, some))
				if err != nil {
					firstErr.CompareAndSwap(nil, &err)
					return
				}
				for _, i := range done.GetChanged() {
					isDone[some[i]] = true
				}
			}
		})
	}
	calling.Wait()
	for i, m := range messages {
		if isDone[i] {
			changed = append(changed, m)
		}
	}
	if failure := firstErr.Load(); failure != nil {
		return changed, *failure
	}
	return changed, nil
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
			At:      &wire.Position{Key: []byte(m.Key), Due: microsOf(m.Due), Ref: []byte(m.ref)},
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
