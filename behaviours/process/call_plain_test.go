package process_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A lateAnswerer is a plain actor that may answer calls when it has returned from Receive.
type lateAnswerer func(ctx actor.Context)

func (f lateAnswerer) Receive(ctx actor.Context) { f(ctx) }
func (lateAnswerer) AnswersCalls()               {}

func answerer(receive func(ctx actor.Context)) *actor.Props {
	return actor.PropsFromProducer(func() actor.Actor { return lateAnswerer(receive) })
}

// TestAPlainActorThatKnowsNoCallsIsFoundOut soon, on both members, instead of at the deadline. One that answers within Receive is none.
func TestAPlainActorThatKnowsNoCallsIsFoundOut(t *testing.T) {
	runFar(t, func(t *testing.T, _ *world, a, b *actor.ActorSystem) {
		ignorant := b.Root.Spawn(actor.PropsFromFunc(func(actor.Context) {}))
		slow := b.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
			if _, is := ctx.Message().(*process.Request); is {
				time.Sleep(time.Second)
				ctx.Respond(text("here it is"))
			}
		}))
		hour, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		for name, from := range map[string]*actor.ActorSystem{"here": b, "on another member": a} {
			begin := time.Now()
			if _, err := process.Call[any](hour, from, ignorant, text("x")); !errors.Is(err, process.ErrUnsupported) || time.Since(begin) > time.Second/10 {
				t.Errorf("%s: %v after %v", name, err, time.Since(begin))
			}
			if _, err := process.Call[any](hour, from, slow, text("x")); err != nil {
				t.Errorf("%s: one that knows calls and is slow: %v", name, err)
			}
		}
	})
}

// TestADelegateEndsInTheNameOfAnother: who calls an actor does not know the one that does its work.
func TestADelegateEndsInTheNameOfAnother(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		worker := system.Root.Spawn(server())
		front := system.Root.Spawn(answerer(func(ctx actor.Context) {
			if call, is := ctx.Message().(*process.Request); is {
				ctx.Send(worker, call.Delegate(worker, ctx.Self()))
			}
		}))
		if got, err := process.Call[string](t.Context(), system, front, "x"); got != "x" {
			t.Errorf("got %q, %v", got, err)
		}
		_, err := process.Call[any](t.Context(), system, front, do(func(ctx actor.Context) { process.Exit(ctx, errBoom) }))
		exit := (*process.ExitError)(nil)
		if !errors.As(err, &exit) || !exit.Taken || !exit.Who.Equal(front) || !errors.Is(err, errBoom) {
			t.Errorf("the worker has ended: %v", err)
		}
	})
}

// A tardyMailbox holds up the sender of a request, as a busy machine does.
type tardyMailbox struct{ actor.Mailbox }

func (m tardyMailbox) PostUserMessage(msg any) {
	if _, is := actor.UnwrapEnvelopeMessage(msg).(*process.Request); is {
		time.Sleep(time.Second)
	}
	m.Mailbox.PostUserMessage(msg)
}

func TestAPlainActorIsNotFoundOutBeforeTheCallHasReachedIt(t *testing.T) {
	runFar(t, func(t *testing.T, _ *world, a, b *actor.ActorSystem) {
		target := b.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
			if _, is := ctx.Message().(*process.Request); is {
				ctx.Respond(text("here it is"))
			}
		}, actor.WithMailbox(func() actor.Mailbox { return tardyMailbox{actor.Unbounded()()} })))
		for name, from := range map[string]*actor.ActorSystem{"here": b, "on another member": a} {
			if _, err := process.Call[any](t.Context(), from, target, text("x")); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}
