package process

import (
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	outcomes "github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/plumbing/routers"
)

// A waiter is the caller for which a relay waits.
type waiter interface {
	answered(out outcome) (isTaken bool, seen error) // at most once; returns the error that the caller gets
	expired()                                        // instead: its time is over
	closed(r *relay)                                 // in any case: the relay waits no more
}

// A relay waits for the answer to one call for a caller that cannot block: an actor that used Ask, or a caller on another
// member.
type relay struct {
	plane  *plane
	port   *Port // set if the target is on another member
	ref    Ref   // of the call
	waiter waiter
	to     *actor.PID
	proc   actor.Process // the target; nil if it is on another member
	me     *actor.PID    // for a target that is a plain actor

	count  atomic.Value // the countedCall, once a request is sent
	probes bool         // the call is an inspection
	open   atomic.Bool
	lateness

	mu      sync.Mutex
	timer   *time.Timer   // nil until the relay is armed
	left    time.Duration // how long it waits, from when timer was made
	watches bool
}

var (
	_ actor.Process = (*relay)(nil)
	_ caller        = (*relay)(nil)
)

// newRelay returns an open relay for a target of this system.
func (p *plane) newRelay(ref Ref, w waiter, to *actor.PID, proc actor.Process) *relay {
	r := &relay{plane: p, ref: ref, waiter: w, to: to, proc: proc}
	r.open.Store(true)
	r.me, _ = p.system.ProcessRegistry.Add(r, p.callPrefix+"relay/"+strconv.FormatUint(p.seq.Add(1), 36))
	return r
}

func (r *relay) from() From { return From{r, r.ref.Seq} }

// call sends a request to a target of this system. The time starts afterwards, so that the follow-up cannot overtake the request.
func (r *relay) call(body any, within time.Duration) {
	r.count.Store(countCall(r.proc, body))
	sent := &struct { // the request and its envelope share one allocation
		request  Request
		envelope actor.MessageEnvelope
	}{request: Request{From: r.from(), Body: body, tally: r.counted().tally, hasAmpleTime: outcomes.IsAmple(within)}}
	sent.envelope.Message, sent.envelope.Sender = &sent.request, r.me
	routers.Send(r.plane.system, r.proc, r.to, &sent.envelope)
	r.arm(within)
}

// arm starts the time within which the relay waits. Like a slot, it watches a target that is slow to answer.
func (r *relay) arm(within time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.open.Load() {
		return
	}
	r.left = within
	if r.proc == nil {
		r.timer = time.AfterFunc(within, r.expire)
		return
	}
	r.timer = time.AfterFunc(min(within, watchAfter), r.watch)
}

func (r *relay) incarnation() uint64 { return r.ref.Incarnation }
func (r *relay) waits(uint64) bool   { return r.open.Load() }

func (r *relay) deliver(_ uint64, out outcome) bool {
	if !r.close() {
		return false
	}
	isTaken, seen := r.waiter.answered(out)
	r.counted().answered(seen)
	return isTaken
}

func (r *relay) counted() countedCall {
	count, _ := r.count.Load().(countedCall)
	return count
}

func (r *relay) watch() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.open.Load() {
		return
	}
	r.timer, r.watches = time.AfterFunc(r.left-watchAfter, r.expire), true
	r.counted().waits()
	r.setFor(r.left)
	r.proc.SendSystemMessage(r.to, &actor.Watch{Watcher: r.me})
	if !r.probes {
		follow(r.to, r.proc, r.me, r.from())
	}
}

func (r *relay) expire() {
	if r.close() {
		r.counted().expired()
		r.waiter.expired()
	}
}

// close makes the relay refuse answers from now on. It returns false if the relay was closed already.
func (r *relay) close() bool {
	if !r.open.CompareAndSwap(true, false) {
		return false
	}
	r.waiter.closed(r)
	r.mu.Lock()
	if r.timer != nil {
		r.timer.Stop()
	}
	watches := r.watches
	r.mu.Unlock()
	if r.proc != nil {
		r.plane.system.ProcessRegistry.Remove(r.me)
	}
	if watches {
		r.counted().waitsNoMore()
		r.proc.SendSystemMessage(r.to, &actor.Unwatch{Watcher: r.me})
	}
	return true
}

// SendUserMessage takes the reply of a plain actor that answers with ctx.Respond.
func (r *relay) SendUserMessage(_ *actor.PID, envelope any) {
	switch msg := actor.UnwrapEnvelopeMessage(envelope).(type) {
	case *actor.DeadLetterResponse:
		if r.probes {
			r.deliver(0, outcome{err: &ExitError{Who: r.to, Reason: ErrNoProc}})
			return
		}
		r.deliver(0, outcome{err: forwardedBy(r.to)})
	case *followUp:
	default:
		if r.probes {
			r.deliver(0, outcome{err: notOurs(r.to)})
			return
		}
		r.deliver(0, outcome{value: msg})
	}
}

// SendSystemMessage learns of the target's end.
func (r *relay) SendSystemMessage(_ *actor.PID, msg any) {
	if gone, ok := msg.(*actor.Terminated); ok {
		r.deliver(0, outcome{err: r.plane.goneError(r.to, r.proc, gone)})
	}
}

// Stop does nothing: a relay ends by itself.
func (r *relay) Stop(*actor.PID) {}
