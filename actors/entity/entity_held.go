package entity

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/behaviours/process"
)

// heldReplies are an actor's answers to what has come to its PID. They wait until its changes are stored. The methods are for any goroutine.
type heldReplies struct {
	isActive atomic.Bool // there is a sender or a reply

	mu       sync.Mutex
	sender   *actor.PID             // of the message that is being handled, unless that is a job
	caller   process.From           // of that message, if it is a call
	futures  map[futureID]time.Time // until when each future that has asked the actor may get an answer
	replies  []heldReply
	isClosed bool
	why      error // the actor's changes are not stored
}

// A heldReply is one answer.
type heldReply struct {
	to     *actor.PID // nil for the answer to a process.Request
	send   func()
	refuse func(why error)
}

// expect notes who has sent the message that is being handled.
func (h *heldReplies) expect(sender *actor.PID, caller process.From) {
	if sender == nil && !h.isActive.Load() {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.sender, h.caller = sender, caller
	h.isActive.Store(sender != nil || len(h.replies) > 0)
}

// isFuture reports whether a PID waits for one answer. Protoactor names its futures so.
func isFuture(pid *actor.PID) bool { return strings.HasPrefix(pid.GetId(), "future") }

type futureID struct {
	address, id string
	request     uint32
}

func futureOf(pid *actor.PID) futureID {
	return futureID{pid.GetAddress(), pid.GetId(), pid.GetRequestId()}
}

// expectLater notes a future that the actor may answer in a later turn.
func (h *heldReplies) expectLater(future *actor.PID, within time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	now := time.Now()
	if h.futures == nil {
		h.futures = map[futureID]time.Time{}
	}
	if len(h.futures)%pruneEvery == pruneEvery-1 {
		maps.DeleteFunc(h.futures, func(_ futureID, until time.Time) bool { return now.After(until) })
	}
	h.futures[futureOf(future)] = now.Add(within)
}

// pruneEvery is how many futures go unanswered between two looks for those that have expired.
const pruneEvery = 256

// isOwed reports whether a message to a PID is an answer, or has to keep its order with one.
func (h *heldReplies) isOwed(to *actor.PID) bool {
	if to == nil || (!h.isActive.Load() && !isFuture(to)) {
		return false
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	_, hasAsked := h.futures[futureOf(to)]
	isSame := func(other *actor.PID) bool { return other != nil && other.Equal(to) }
	return hasAsked || isSame(h.sender) || slices.ContainsFunc(h.replies, func(r heldReply) bool { return isSame(r.to) })
}

// callerAt returns the call that a plain actor answers with a message to a PID, if it does.
func (h *heldReplies) callerAt(to *actor.PID) process.From {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.sender == nil || !h.sender.Equal(to) {
		return process.From{}
	}
	return h.caller
}

// add reports whether the reply waits. After the actor's end it does not.
func (h *heldReplies) add(r heldReply) bool {
	h.mu.Lock()
	isClosed, why := h.isClosed, h.why
	delete(h.futures, futureOf(r.to))
	if !isClosed {
		h.replies = append(h.replies, r)
		h.isActive.Store(true)
	}
	h.mu.Unlock()
	if isClosed {
		r.finish(why)
	}
	return !isClosed
}

func (r heldReply) finish(why error) {
	if why == nil {
		r.send()
		return
	}
	r.refuse(fmt.Errorf("%w: %v", active.ErrUncertain, why)) //nolint:errorlint // an earlier write may have a part of the call
}

func (h *heldReplies) count() int {
	if !h.isActive.Load() {
		return 0
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.replies)
}

// release sends the first n replies.
func (h *heldReplies) release(n int) {
	if n == 0 {
		return
	}
	h.mu.Lock()
	released := h.replies[:n]
	h.replies = slices.Clone(h.replies[n:])
	h.isActive.Store(h.sender != nil || len(h.replies) > 0)
	h.mu.Unlock()
	for _, r := range released {
		r.send()
	}
}

// close sends all replies from now on, or refuses them if the actor's changes are not stored. The first call counts.
func (h *heldReplies) close(why error) {
	h.mu.Lock()
	if !h.isClosed {
		h.isClosed, h.why = true, why
	}
	replies, why := h.replies, h.why
	h.replies = nil
	h.mu.Unlock()
	for _, r := range replies {
		r.finish(why)
	}
}

func (e *Entity) hold(r heldReply) {
	if s := e.slot; e.held.add(r) && !s.running.Load() {
		s.touch()
	}
}

// holdMessage holds back an answer in the way of Proto.Actor.
func (e *Entity) holdMessage(send func(*actor.PID, any), to *actor.PID, msg any) {
	caller := e.held.callerAt(to)
	e.hold(heldReply{to: to, send: func() { send(to, msg) }, refuse: func(why error) {
		if !process.Respond(caller, nil, why) && isFuture(to) {
			e.slot.unit.system.Root.Send(to, &actor.DeadLetterResponse{Target: e.pid})
		}
	}})
}

// A pidCall is a call to the PID of an entity, as the actor gets it.
type pidCall struct {
	process.Request
	entity   *Entity
	caller   process.From
	back     process.Return
	came     time.Duration
	answered atomic.Bool
}

// holdAnswerOf returns a call like the given one, whose answer is held back.
func (e *Entity) holdAnswerOf(call *process.Request) *process.Request {
	u := e.slot.unit
	c := &pidCall{Request: *call, entity: e, caller: call.From, came: u.clock()}
	c.From = c.back.Open(u.system, c)
	return &c.Request
}

// Awaits implements process.Awaiter. It cannot see the caller give up, so it assumes that after Config.Timeout.
func (c *pidCall) Awaits() bool {
	u := c.entity.slot.unit
	return !c.answered.Load() && u.clock()-c.came < u.Timeout
}

// Answered implements process.Awaiter.
func (c *pidCall) Answered(value any, err error) bool {
	if !c.answered.CompareAndSwap(false, true) {
		return false
	}
	if c.entity.isOwnEnd(err) {
		return process.Respond(c.caller, nil, err)
	}
	c.entity.hold(heldReply{
		send:   func() { process.Respond(c.caller, value, err) },
		refuse: func(why error) { process.Respond(c.caller, nil, why) },
	})
	return true
}

// isOwnEnd reports whether an error is no answer, but says that the actor has ended.
func (e *Entity) isOwnEnd(err error) bool {
	exit, is := err.(*process.ExitError) //nolint:errorlint // one that is wrapped is an answer
	return is && exit.Who.GetId() == e.pid.GetId()
}

// isJob reports whether a sender stands for a call by key.
func (u *unit) isJob(sender *actor.PID) bool { return sender.GetId() == u.replyTo.GetId() }
