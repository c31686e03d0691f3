package process

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	outcomes "github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/plumbing/routers"
	"github.com/gendac/gendac/behaviours/plumbing/waits"
)

// DefaultTimeout is how long a Call waits if its context has no deadline. On a member whose cluster takes longer to fail over, every wait
// of this length outlasts a failover instead: it is 25 s with the lenient timing. See docs/operate/load.md.
const DefaultTimeout = waits.LeastCall

// A Request is a call as the called actor receives it. If Machine.Lift accepts it, the actor must call Respond once, now
// or later.
type Request struct {
	From From
	Body any

	tally *outcomes.Tally // counts the call; nil unless its target is an application
	// hasAmpleTime is true if a counted call has begun with so much time that it is skipped only after a long wait.
	hasAmpleTime bool
}

// IgnoreDeadLetterLogging keeps protoactor quiet: the caller learns of it anyway.
func (*Request) IgnoreDeadLetterLogging() {}

// Hash returns the key of the body, or "" if that has no such method. It lets a call pass a consistent-hash router of protoactor.
func (r *Request) Hash() string {
	if keyed, is := r.Body.(interface{ Hash() string }); is {
		return keyed.Hash()
	}
	return ""
}

// A From names the caller for Respond, for one answer. The zero value names nobody.
type From struct {
	caller caller
	seq    uint64
}

// A caller waits for the answers to calls, which it tells apart by their numbers.
type caller interface {
	incarnation() uint64
	waits(seq uint64) bool
	deliver(seq uint64, out outcome) bool // the first one counts
}

type outcome struct {
	value        any
	err          error
	encoded      bool // the reply is not in value, but in the slot of the call
	expired      bool // there is no answer: the deadline has come
	isDeadLetter bool // the answer was a DeadLetterResponse
	refused      bool // the error is that of Request.Refuse
}

// Ref returns the reference of the call, zero for nobody.
func (f From) Ref() Ref {
	if f.caller == nil {
		return Ref{}
	}
	return Ref{Incarnation: f.caller.incarnation(), Seq: f.seq}
}

func (f From) String() string { return f.Ref().String() }

func (f From) answered() bool { return f.caller == nil || !f.caller.waits(f.seq) }

// Respond answers a call with value, or with err if that is not nil. It may be called from any goroutine. It returns true
// if the caller takes the answer: the first one, unless the caller has given up. For a caller on another member it
// returns true if the answer was the first and could be sent.
func Respond(from From, value any, err error) bool {
	return from.caller != nil && from.caller.deliver(from.seq, outcome{value: value, err: err})
}

// Call sends req to an actor and waits for its reply, at most until the deadline of ctx, or DefaultTimeout if it has
// none. Do not call it from within Receive, because it blocks the actor; use Ask.
//
// The error is ErrNoProc if there is no such actor or it ended without looking at the request; *ExitError with the reason
// if it ended first, or with ErrForwarded if it passed the request on in vain;
// ErrTimeout at the deadline and the error of ctx if that is cancelled; ErrBadReply if the reply is
// not an R; ErrUnsupported if the target does not know the request; and otherwise the error that the target answered
// with, unchanged.
//
// The target may be on another member, if something carries messages there (see Connect; a member does). Requests
// and replies must then be nil, or protobuf messages or types of RegisterTypes that both members know: a call with another request fails
// with ErrUnsupported, with another reply with ErrBadReply. Errors come back as *RemoteError, *ExitError, or the sentinel
// itself. If there is no connection to the member, or it is lost, the error is ErrNodeDown. If a connection breaks and is
// replaced at once, a reply may be lost with it, and the error is ErrTimeout.
func Call[R any](ctx context.Context, system *actor.ActorSystem, to *actor.PID, req any) (R, error) {
	value, err := call(ctx, planeOf(system), to, req)
	return replyOf[R](to, req, outcome{value: value, err: err})
}

// replyOf returns the outcome of a call as an R.
func replyOf[R any](to *actor.PID, req any, out outcome) (R, error) {
	var zero R
	if out.err != nil {
		return zero, out.err
	}
	reply, ok := out.value.(R)
	if !ok && (out.value != nil || reflect.TypeFor[R]().Kind() != reflect.Interface) {
		got := fmt.Sprintf("%T", out.value)
		if answer, isError := out.value.(error); isError {
			got = fmt.Sprintf("the error %q", answer)
		}
		return zero, fmt.Errorf("%w: call of %T to %s: want %v, got %s", ErrBadReply, req, to.GetId(), reflect.TypeFor[R](), got)
	}
	return reply, nil
}

func call(ctx context.Context, p *plane, to *actor.PID, req any) (any, error) {
	if to != nil && !p.local(to) {
		return p.callRemote(ctx, to, req)
	}
	proc, ok := p.system.ProcessRegistry.GetLocal(to.GetId())
	if !ok {
		return nil, &ExitError{Who: to, Reason: ErrNoProc}
	}
	return p.exchange(ctx, to, proc, req, nil)
}

// exchange sends one message and takes one reply. The message is other, or the call req if other is nil.
func (p *plane) exchange(ctx context.Context, to *actor.PID, proc actor.Process, req any, other func(From) any) (any, error) {
	if err := ctx.Err(); err != nil {
		return nil, callError(to, req, err)
	}
	s := p.slots.get()
	m := s.open(p.seq.Add(1), to, proc)
	m.request.Body = req
	m.envelope.Message = &m.request
	var count countedCall
	if other != nil {
		m.envelope.Message = other(m.request.From)
	} else {
		count = countCall(proc, req)
		m.request.tally = count.tally
		if count.tally != nil {
			m.request.hasAmpleTime = outcomes.IsAmple(p.timeLeft(ctx))
		}
	}
	routers.Send(p.system, proc, to, &m.envelope)
	out, err := s.wait(ctx, m, count)
	p.slots.put(s)
	if err != nil {
		if errors.Is(err, context.DeadlineExceeded) {
			count.expired()
		}
		return nil, callError(to, req, err)
	}
	if out.isDeadLetter && other == nil {
		out.err = forwardedBy(to)
	}
	count.answered(out.err)
	return out.value, out.err
}

// timeLeft returns how long a call that begins now may take.
func (p *plane) timeLeft(ctx context.Context) time.Duration {
	if deadline, has := ctx.Deadline(); has {
		return time.Until(deadline)
	}
	return waits.Of(p.system).Call
}

func callError(to *actor.PID, req any, err error) error {
	what := fmt.Sprintf("%T", req)
	if encoded, is := req.(Encoded); is {
		what = encoded.Type
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("%w: call of %s to %s: %w", ErrTimeout, what, to.GetId(), err)
	}
	return fmt.Errorf("process: call of %s to %s: %w", what, to.GetId(), err)
}

// goneError is the error of a call whose target has ended, as protoactor reports it.
func (p *plane) goneError(who *actor.PID, proc actor.Process, gone *actor.Terminated) error {
	if router := routers.PoolOf(proc); router != nil {
		return &ExitError{Who: who, Reason: router.Reason(), Taken: true}
	}
	if reason, ours := p.endingOf(proc); ours {
		return &ExitError{Who: who, Reason: reason}
	}
	reason := terminatedReason(gone)
	return &ExitError{Who: who, Reason: reason, Taken: !errors.Is(reason, ErrNoProc)}
}

func terminatedReason(t *actor.Terminated) error {
	switch t.GetWhy() {
	case actor.TerminatedReason_NotFound:
		return ErrNoProc
	case actor.TerminatedReason_AddressTerminated:
		return ErrNodeDown
	default:
		return ErrUnknown
	}
}
