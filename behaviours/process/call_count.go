package process

import (
	"errors"

	"github.com/asynkron/protoactor-go/actor"

	outcomes "github.com/gendac/gendac/behaviours/plumbing/outcome"
)

// Outcomes is where a member finds how the calls to its users' code have ended; programs have no use for it.
func Outcomes(system *actor.ActorSystem) *outcomes.Board { return &planeOf(system).outcomes }

// A Counted process has the outcomes of its calls counted; programs have no use for it.
type Counted interface {
	// TallyFor returns where a request counts, or nil.
	TallyFor(req any) *outcomes.Tally
}

// A countedCall is under way. Without a tally it counts nowhere.
type countedCall struct{ tally *outcomes.Tally }

func countCall(to actor.Process, req any) (c countedCall) {
	if counted, is := to.(Counted); is {
		c.tally = counted.TallyFor(req)
	}
	return c
}

// waits is called when the call takes long, and is followed by waitsNoMore.
func (c countedCall) waits() {
	if c.tally != nil {
		c.tally.Begin()
	}
}

func (c countedCall) waitsNoMore() {
	if c.tally != nil {
		c.tally.End()
	}
}

var errCallerGone = errors.New("the actor has not answered within its caller's deadline")

func (c countedCall) expired() {
	if c.tally != nil {
		c.tally.Add(outcomes.Unanswered, "", errCallerGone)
	}
}

func (c countedCall) answered(err error) {
	if c.tally == nil {
		return
	}
	if kind, counts := kindOf(err); counts {
		c.tally.Add(kind, "", err)
	}
}

// kindOf classifies the answer to a call. A call that an orderly stop has ended, or that may go on to another actor, does not count.
func kindOf(err error) (_ outcomes.Kind, counts bool) {
	if err == nil {
		return outcomes.Answered, true
	}
	if exit, hasEnded := errors.AsType[*ExitError](err); hasEnded {
		if err != error(exit) || errors.Is(err, ErrForwarded) { //nolint:errorlint // a wrapped exit is that of a dependency, which the handler has passed on
			return outcomes.Retryable, true
		}
		isOrderly := errors.Is(exit.Reason, ErrNormal) || errors.Is(exit.Reason, ErrShutdown)
		return outcomes.Crashed, exit.Taken && !isOrderly
	}
	switch {
	case errors.Is(err, ErrUnsupported), errors.Is(err, ErrBadReply):
		return outcomes.Broken, true
	case errors.Is(err, ErrOverload), errors.Is(err, ErrTimeout), errors.Is(err, ErrNodeDown):
		return outcomes.Retryable, true
	}
	return outcomes.Rejected, true
}
