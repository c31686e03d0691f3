package actorfence_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"pgregory.net/rapid"

	"github.com/gendac/gendac/actors/app/fence/actorfence"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	_ "github.com/gendac/gendac/bench/seeded"
)

type charge struct{ what string }

// printer answers what it has handled so far.
type printer struct{ handled []string }

func (p *printer) Receive(ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case *charge:
		p.handled = append(p.handled, msg.what)
		if ctx.Sender() != nil {
			ctx.Respond("done")
		}
	case string:
		ctx.Respond(slices.Clone(p.handled))
	}
}

func spawn(system *actor.ActorSystem, gate *actorfence.Gate) *actor.PID {
	return system.Root.Spawn(actor.PropsFromProducer(func() actor.Actor { return &printer{} }, actor.WithReceiverMiddleware(gate.Receiver)))
}

// from returns what an active of that epoch sends with.
func from(system *actor.ActorSystem, epoch uint64) *actor.RootContext {
	return system.Root.Copy().WithSenderMiddleware(actorfence.Sender("billing/3", epoch))
}

func ask(from *actor.RootContext, to *actor.PID, msg any) (any, error) {
	return from.RequestFuture(to, msg, time.Minute).Result()
}

func TestAnActorRefusesAFormerActive(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		gate := &actorfence.Gate{Signed: func(msg any) bool { _, is := msg.(*charge); return is }}
		to := spawn(system, gate)
		header := map[string]string{"trace": "1"}
		former, successor := from(system, 7), from(system, 8)
		former.Send(to, &actor.MessageEnvelope{Header: header, Message: &charge{"first"}})
		if _, err := ask(successor, to, &charge{"second"}); err != nil {
			t.Error(err)
		}
		former.Send(to, &charge{"late"})
		if _, err := ask(former, to, &charge{"late, and waits"}); !errors.Is(err, actor.ErrDeadLetter) {
			t.Errorf("the former active was told %v", err)
		}
		if _, err := ask(system.Root, to, &charge{"unsigned"}); !errors.Is(err, actor.ErrDeadLetter) {
			t.Errorf("whoever did not sign was told %v", err)
		}
		got, err := ask(system.Root, to, "what was handled?")
		if fmt.Sprint(got) != "[first second]" || err != nil || gate.Refused() != 3 || len(header) != 1 {
			t.Errorf("handled %v, %v; refused %d; the header is %v", got, err, gate.Refused(), header)
		}
	})
}

// TestMessagesOfSeveralActives compares what an actor handles with the rule: nothing below what it has handled.
func TestMessagesOfSeveralActives(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		epochs := rapid.SliceOf(rapid.Uint64Range(1, 5)).Draw(r, "epochs")
		newest, want := uint64(0), []string{}
		for n, epoch := range epochs {
			if epoch >= newest {
				newest, want = epoch, append(want, fmt.Sprintf("%d:%d", epoch, n))
			}
		}
		var got any
		var err error
		gate := &actorfence.Gate{}
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			to := spawn(system, gate)
			for n, epoch := range epochs {
				from(system, epoch).Send(to, &charge{fmt.Sprintf("%d:%d", epoch, n)})
			}
			got, err = ask(system.Root, to, "what was handled?")
		})
		if fmt.Sprint(got) != fmt.Sprint(want) || err != nil || gate.Refused() != uint64(len(epochs)-len(want)) {
			r.Fatalf("handled %v, not %v; %v", got, want, err)
		}
	})
}
