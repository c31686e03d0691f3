package process

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/plumbing/routers"
)

// An Answerer is a plain protoactor actor that answers calls, perhaps later. A plain actor that is none has to answer before it returns
// from Receive, with Respond or as it answers its other messages. If it has not, it does not know calls: the caller gets ErrUnsupported.
type Answerer interface {
	actor.Actor
	AnswersCalls()
}

// KnowsCalls says whether an actor gets a call as a *Request and answers it: one made with Props, or an Answerer.
func KnowsCalls(a actor.Actor) bool {
	if _, ours := a.(alive); ours {
		return true
	}
	_, says := a.(Answerer)
	return says
}

// IsInternal says whether a message is one that an actor made with Props, or this package, has sent the actor: a timer, an answer to Ask,
// the end of a linked actor, or the question whether a slow call has been handled. It is for middleware.
func IsInternal(msg any) bool {
	switch msg.(type) {
	case *fired, *Down, *Exited, *exitSignal, *followUp:
		return true
	}
	return false
}

// followUp is sent behind a call that is not answered soon. When a plain actor has handled it, it has handled the call.
type followUp struct{ call From }

var _ actor.AutoRespond = (*followUp)(nil)

// GetAutoResponse is called by protoactor when the actor has handled the message.
func (f *followUp) GetAutoResponse(ctx actor.Context) any {
	if !KnowsCalls(ctx.Actor()) {
		Respond(f.call, nil, fmt.Errorf("%w: %s has handled the call and not answered: it is a plain actor, and no process.Answerer", ErrUnsupported, ctx.Self().GetId()))
	}
	return f
}

// follow sends a follow-up, if the target is a single actor. The caller's process gets it back, and ignores it.
func follow(to *actor.PID, proc actor.Process, caller *actor.PID, call From) {
	if _, is := proc.(*actor.ActorProcess); is && routers.PoolOf(proc) == nil {
		proc.SendUserMessage(to, &actor.MessageEnvelope{Message: &followUp{call}, Sender: caller})
	}
}

// Delegate returns the request for an actor that handles it in the place of another. If that actor ends before it has answered, the caller
// is told that the other one has ended.
func (r *Request) Delegate(to, inPlaceOf *actor.PID) *Request {
	if r.From.caller == nil {
		return r
	}
	d := &delegated{caller: r.From.caller, to: to, inPlaceOf: inPlaceOf}
	d.request = Request{From: From{d, r.From.seq}, Body: r.Body, tally: r.tally, hasAmpleTime: r.hasAmpleTime}
	return &d.request
}

type delegated struct {
	caller
	request       Request
	to, inPlaceOf *actor.PID
	seen          atomic.Bool // a handler has got the request
	decided       sync.Once
	isTaken       bool // the result of Request.Take
}

// standsFor reports whether who is the delegate, or a worker of a delegate that is a router.
func (d *delegated) standsFor(who *actor.PID) bool {
	worker, routed := strings.CutPrefix(who.GetId(), d.to.GetId()+hostapi.HeadSuffix+"/$")
	return who.GetId() == d.to.GetId() || (routed && !strings.Contains(worker, "/"))
}

func (d *delegated) deliver(seq uint64, out outcome) bool {
	switch exit, isExit := errors.AsType[*ExitError](out.err); {
	case !isExit:
	case d.seen.Load() && out.refused:
		out = outcome{err: forwardedBy(d.inPlaceOf)}
	case d.seen.Load() && !exit.Taken: // the handler answers with the error of a call of its own
		out.err = fmt.Errorf("%w", out.err)
	case d.standsFor(exit.Who):
		out.err = &ExitError{Who: d.inPlaceOf, Taken: exit.Taken, Reason: exit.Reason}
	}
	return d.caller.deliver(seq, out)
}
