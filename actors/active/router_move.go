package active

import (
	"cmp"
	"context"
	"log/slog"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/process"
)

// At the end of a role, a router keeps each sender's order by these rules:
//
//  1. It numbers its messages. The instance that leaves sends back those that no user code has seen.
//  2. After the first message that comes back, or a farewell, the router sends that activation nothing more.
//  3. Before it sends to another activation, it knocks at the former door. A link keeps its order, so all has come back before the answer.
//  4. It passes on what waits in the order of the numbers. What comes back later than that is a dead letter.
//
// After a failure the instance may restart behind the same door, so the router knocks until that is no longer closed.

const (
	// collectWithin bounds the silence of a former door, and is the least time for any knock.
	collectWithin = time.Second
	// knockEvery is the time between two knocks at a closed door.
	knockEvery = 50 * time.Millisecond
	// confirmAfter is short enough to find a member that stops gracefully still there.
	confirmAfter = lingerFor / 2
)

// A move is what a router knows of the stop of the activation to which it has sent last. It is zero if the router knows of none.
type move struct {
	from      location
	began     time.Time // when the router learnt of the stop
	seenAt    time.Time // when the activation was last seen to be the present one, or has last sent a message back
	knockedAt time.Time // when the latest knock at its door ended
}

func (m move) isUnderWay() bool { return !m.began.IsZero() && time.Since(m.began) < doors.LongestMove }

// holds reports whether a location is to be sent nothing more.
func (m move) holds(at location) bool { return at == m.from && m.isUnderWay() }

// A returned is a message that the activation of an epoch has sent back.
type returned struct {
	waiting
	epoch uint64
}

// A returnBox has a lock of its own, because a door of this member sends a message back while the router's lock is held.
type returnBox struct {
	mu       sync.Mutex
	messages []returned
	isFilled atomic.Bool // spares each message the lock
}

func (b *returnBox) put(msg returned) (isFirst bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.messages = append(b.messages, msg)
	b.isFilled.Store(true)
	return len(b.messages) == 1
}

func (b *returnBox) isEmpty() bool { return !b.isFilled.Load() }

func (b *returnBox) take() []returned {
	if b.isEmpty() {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	messages := b.messages
	b.messages = nil
	b.isFilled.Store(false)
	return messages
}

// takeBack accepts a message that has come back.
func (r *router) takeBack(msg returned) {
	if r.box.put(msg) {
		go func() {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.requeue()
		}()
	}
}

// requeue puts what has come back among the messages that wait. It is called with mu held.
func (r *router) requeue() {
	ordered, oldest := len(r.waiting), uint64(math.MaxUint64)
	for _, msg := range r.box.take() {
		if r.over || msg.epoch != r.at.epoch {
			r.giveUp(msg.envelope)
			continue
		}
		r.hold(r.at)
		r.move.seenAt = time.Now()
		if !r.account.HasReserve() {
			r.overflow(msg.envelope)
			continue
		}
		r.keep(msg.waiting)
		oldest = min(oldest, msg.number)
	}
	if len(r.waiting) > ordered {
		place, _ := slices.BinarySearchFunc(r.waiting[:ordered], oldest, func(w waiting, number uint64) int { return cmp.Compare(w.number, number) })
		slices.SortStableFunc(r.waiting[place:], func(a, b waiting) int { return cmp.Compare(a.number, b.number) })
	}
}

// hold begins a move from a location, unless one is under way. It is called with mu held.
func (r *router) hold(at location) {
	if !r.move.holds(at) {
		r.move = move{from: at, began: time.Now()}
	}
}

// collect waits for what the former activation may still send back, once there is another. A member that is lost sends nothing back.
func (r *router) collect() {
	at, ok := r.target.locate()
	r.mu.Lock()
	former, mayReturn := r.at, r.mayReturn
	r.mu.Unlock()
	if !ok || at == former || !mayReturn {
		return
	}
	source, knows := r.target.source.(interface{ HasFailedOver() bool })
	if isLost := knows && source.HasFailedOver(); !isLost {
		for r.isStillReturning(former) {
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.at == former {
		r.mayReturn = false
	}
}

// isStillReturning knocks at a former door. It reports whether messages have come back in place of the answer, which waits behind them.
func (r *router) isStillReturning(former location) bool {
	began := time.Now()
	ctx, cancel := context.WithTimeout(r.life, collectWithin)
	defer cancel()
	state := doors.Knock(ctx, r.target.system, r.target.doorAt(former))
	r.mu.Lock()
	defer r.mu.Unlock()
	return state == doors.Silent && r.move.seenAt.After(began)
}

// lookForRestart ends a move whose door has opened again, or is gone. All has come back before the door's answer.
func (r *router) lookForRestart() {
	at, _ := r.target.locate()
	r.mu.Lock()
	isDue := r.move.holds(at) && time.Since(r.move.knockedAt) >= knockEvery
	r.mu.Unlock()
	if !isDue {
		return
	}
	ctx, cancel := context.WithTimeout(r.life, collectWithin)
	defer cancel()
	state := doors.Knock(ctx, r.target.system, r.target.doorAt(at))
	r.mu.Lock()
	defer r.mu.Unlock()
	r.requeue()
	r.move.knockedAt = time.Now()
	switch state {
	case doors.Opened:
		r.move = move{seenAt: time.Now()}
		r.flush()
	case doors.Gone:
		r.move = move{seenAt: time.Now()}
		r.open = location{}
	case doors.Closed, doors.Silent:
	}
}

// confirmLater is called with mu held, for a message that goes over a link.
func (r *router) confirmLater(at location) {
	r.unconfirmed = at
	time.AfterFunc(confirmAfter, func() { r.confirm(at) })
}

// confirm warns, once for a location, if its door is not found after messages have gone there. Nothing comes back from a member that has
// crashed or is cut off.
func (r *router) confirm(at location) {
	r.mu.Lock()
	r.unconfirmed = location{}
	r.mu.Unlock()
	silence := time.AfterFunc(collectWithin, func() { // further messages wait here, where a successor can get them
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.open == at {
			r.open = location{}
		}
	})
	defer silence.Stop()
	if doors.Knock(r.life, r.target.system, r.target.doorAt(at)).Stands() {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.over && r.doubted != at {
		r.doubted = at
		r.mu.afterUnlock(func() {
			r.target.system.Logger().Warn("an active is gone or silent, and may not have got a router's last messages", slog.String("instance", r.target.instance))
		})
	}
}

// takeFarewell answers a farewell, and reports whether a message is one.
func (r *router) takeFarewell(envelope any) bool {
	call, isCall := actor.UnwrapEnvelopeMessage(envelope).(*process.Request)
	if !isCall {
		return false
	}
	word, is := call.Body.(doors.Farewell)
	if !is {
		return false
	}
	r.mu.Lock()
	if r.at.epoch == word.Epoch {
		r.hold(r.at)
		r.open = location{}
	}
	r.mu.Unlock()
	process.Respond(call.From, nil, nil)
	return true
}
