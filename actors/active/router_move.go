package active

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/behaviours/process"
)

// In a planned move, a router keeps each sender's order by these rules:
//
//  1. It numbers its messages. The instance that leaves sends back those that no user code has seen.
//  2. After the first message that comes back, the router sends that activation nothing more.
//  3. Before it sends to another activation, it knocks at the former door. A link keeps its order, so all has come back before the answer.
//  4. It passes on what waits in the order of the numbers. What comes back later than that is a dead letter.

const (
	// longestMove is how long messages wait for an instance that is stopping. It outlasts the default stop of a program's groups.
	longestMove = 70 * time.Second
	// maxWaitingInMove replaces maxWaiting during a planned move.
	maxWaitingInMove = 1 << 16
	// collectWithin bounds the knock at a former door.
	collectWithin = time.Second
)

// A move is what a router knows of the planned stop of the activation to which it has sent last. It is zero if the router knows of none.
type move struct {
	from   location
	began  time.Time // when the first message came back
	seenAt time.Time // when the activation was last seen to be the present one
}

func (m move) isUnderWay() bool { return !m.began.IsZero() && time.Since(m.began) < longestMove }

// holds reports whether a location is to be sent nothing more.
func (m move) holds(at location) bool { return at == m.from && m.isUnderWay() }

// expiry returns when a message that waits becomes a dead letter. Its time does not run while the instance stops.
func (m move) expiry(w waiting) time.Time {
	if m.seenAt.After(w.since) {
		return m.seenAt.Add(process.DefaultTimeout)
	}
	return w.since.Add(process.DefaultTimeout)
}

// capacity returns how many messages may wait.
func (m move) capacity() int {
	if m.isUnderWay() {
		return maxWaitingInMove
	}
	return maxWaiting
}

// A returned is a message that the activation of an epoch has sent back.
type returned struct {
	waiting
	epoch uint64
}

// A returnBox has a lock of its own, because a door of this member sends a message back while the router's lock is held.
type returnBox struct {
	mu       sync.Mutex
	messages []returned
}

func (b *returnBox) put(msg returned) (isFirst bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.messages = append(b.messages, msg)
	return len(b.messages) == 1
}

func (b *returnBox) isEmpty() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.messages) == 0
}

func (b *returnBox) take() []returned {
	b.mu.Lock()
	defer b.mu.Unlock()
	messages := b.messages
	b.messages = nil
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
	for _, msg := range r.box.take() {
		if r.over || msg.epoch != r.at.epoch || len(r.waiting) >= maxWaitingInMove {
			r.giveUp(msg.envelope)
			continue
		}
		if !r.move.holds(r.at) {
			r.move = move{from: r.at, began: time.Now()}
		}
		place, _ := slices.BinarySearchFunc(r.waiting, msg.number, func(w waiting, number uint64) int { return cmp.Compare(w.number, number) })
		r.waiting = slices.Insert(r.waiting, place, msg.waiting)
		r.beginDrain()
	}
}

// collect waits for what the former activation may still send back, once there is another. A member that is lost sends nothing back.
func (r *router) collect() {
	at, ok := r.target.locate()
	r.mu.Lock()
	former, mayReturn := r.at, r.mayReturn
	hasJustSent := time.Since(r.sentFarAt) < process.DefaultTimeout
	r.mu.Unlock()
	if !ok || at == former || !mayReturn {
		return
	}
	source, knows := r.target.source.(interface{ HasFailedOver() bool })
	if isLost := knows && source.HasFailedOver(); !isLost {
		ctx, cancel := context.WithTimeout(r.life, collectWithin)
		defer cancel()
		if !opens(ctx, r.target.system, r.target.doorAt(former)) && hasJustSent {
			r.target.system.Logger().Warn("the former active is gone, and may not have got a router's last messages", slog.String("instance", r.target.instance))
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.at == former {
		r.mayReturn = false
	}
}
