package process_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// handler takes calls with a function, and leaves the rest to the actor next.
type handler struct {
	actor.Process
	next *actor.PID
	take func(process.From, process.Encoded) bool
}

func (h handler) HandleEncoded(from process.From, req process.Encoded) bool { return h.take(from, req) }

func (h handler) SendUserMessage(_ *actor.PID, msg any) { h.Process.SendUserMessage(h.next, msg) }

func handle(system *actor.ActorSystem, take func(process.From, process.Encoded) bool) *actor.PID {
	next := system.Root.Spawn(farServer())
	proc, _ := system.ProcessRegistry.Get(next)
	pid, _ := system.ProcessRegistry.Add(&handler{proc, next, take}, "handler"+next.GetId())
	return pid
}

func encoded(s string) process.Encoded {
	e, _ := process.Encode(nil, text(s))
	return e
}

func textOf(e process.Encoded) string {
	msg, err := e.Decode()
	if err != nil {
		return err.Error()
	}
	value, _ := msg.(*wrapperspb.StringValue)
	return value.GetValue()
}

// everywhere runs a test with the target on the caller's member, and on another one with each kind of frame.
func everywhere(t *testing.T, f func(t *testing.T, caller, target *actor.ActorSystem)) {
	t.Run("local", func(t *testing.T) {
		actorstest.Run(t, func(t *testing.T, a *actor.ActorSystem) { f(t, a, a) })
	})
	runFar(t, func(t *testing.T, _ *world, a, b *actor.ActorSystem) { f(t, a, b) })
}

func TestAHandlerTakesACallOrLeavesItToTheMailbox(t *testing.T) {
	everywhere(t, func(t *testing.T, a, b *actor.ActorSystem) {
		pid := handle(b, func(from process.From, req process.Encoded) bool {
			switch textOf(req) {
			case "twice":
				process.RespondEncoded(from, encoded("first"))
				process.RespondEncoded(from, encoded("second"))
			case "later":
				time.AfterFunc(time.Second, func() { process.Respond(from, text("decoded"), nil) })
			case "refuse":
				process.Respond(from, nil, fmt.Errorf("no: %w", errOurs))
			default:
				return false
			}
			return true
		})
		for _, c := range []struct {
			req, reply string
			err        error
		}{
			{"twice", "first", nil},
			{"later", "decoded", nil},
			{"refuse", "", errOurs},
			{"echo", "echo", nil},
			{"nil", "", nil},
			{"overload", "", process.ErrOverload},
			{"go value", "", process.ErrBadReply},
		} {
			req := encoded(c.req)
			reply, err := process.CallEncoded(t.Context(), a, pid, process.EncodedCall{Request: req, Buffer: req.Data})
			if !errors.Is(err, c.err) || textOf(reply) != c.reply {
				t.Errorf("%s: got %q, %v", c.req, textOf(reply), err)
			}
		}
		_, err := process.CallEncoded(t.Context(), a, b.NewLocalPID("nobody"), process.EncodedCall{})
		if !errors.Is(err, process.ErrNoProc) {
			t.Errorf("to nobody: %v", err)
		}
		_, err = process.CallEncoded(t.Context(), a, pid, process.EncodedCall{Request: process.Encoded{Type: "no.Such"}})
		if !errors.Is(err, process.ErrUnsupported) {
			t.Errorf("of an unknown type: %v", err)
		}
	})
}

func TestAnEncodedReplyReachesACallerThatWantsAMessage(t *testing.T) {
	everywhere(t, func(t *testing.T, a, b *actor.ActorSystem) {
		pid := b.Root.Spawn(act(func(_ actor.Context, msg any) {
			if req, is := msg.(*process.Request); is {
				process.RespondEncoded(req.From, encoded("bytes"))
			}
		}))
		if got, err := process.Call[*wrapperspb.StringValue](t.Context(), a, pid, text("")); got.GetValue() != "bytes" {
			t.Errorf("got %v, %v", got, err)
		}
	})
}

func TestAnEncodedCallEndsAtItsEarliestLimit(t *testing.T) {
	everywhere(t, func(t *testing.T, a, b *actor.ActorSystem) {
		pid := handle(b, func(process.From, process.Encoded) bool { return true })
		const s = time.Second
		for _, c := range []struct {
			context, deadline, abandon, want time.Duration // zero: none
			err                              error
		}{
			{0, 0, 0, process.DefaultTimeout, process.ErrTimeout},
			{9 * s, 0, 0, 9 * s, process.ErrTimeout},
			{0, 9 * s, 0, 9 * s, process.ErrTimeout},
			{2 * s, s, 0, s, process.ErrTimeout},
			{s, 2 * s, 0, s, process.ErrTimeout},
			{0, 2 * s, s, s, context.Canceled},
			{2 * s, 0, s, s, context.Canceled},
			{0, s + s/20, 2 * s, s + s/20, process.ErrTimeout},
		} {
			begin, ctx := time.Now(), t.Context()
			var call process.EncodedCall
			if c.context > 0 {
				var cancel context.CancelFunc
				ctx, cancel = context.WithTimeout(ctx, c.context)
				defer cancel()
			}
			if c.deadline > 0 {
				call.Deadline = begin.Add(c.deadline)
			}
			if c.abandon > 0 {
				call.Abandon = func() bool { return time.Since(begin) >= c.abandon }
			}
			if _, err := process.CallEncoded(ctx, a, pid, call); !errors.Is(err, c.err) || time.Since(begin) != c.want {
				t.Errorf("%+v: %v after %v", c, err, time.Since(begin))
			}
		}
	})
}

func TestAnErrorKeepsItsSentinelsOverManyHops(t *testing.T) {
	err := fmt.Errorf("%w: %w", errOurs, context.DeadlineExceeded)
	for range 5 {
		err = fmt.Errorf("hop: %w", process.UnmarshalError(process.MarshalError(err)))
	}
	if !errors.Is(err, errOurs) || !errors.Is(err, context.DeadlineExceeded) || errors.Is(err, process.ErrTimeout) {
		t.Errorf("got %#v", err)
	}
}
