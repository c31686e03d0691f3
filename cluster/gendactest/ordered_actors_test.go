package gendactest_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/gendactest"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/cluster/spec"
)

// A run ends by aborting its members. The first application then waits for a turn that no agent gives any more.
func TestTheEndOfAMemberEndsAnOrderedUnitOfActors(t *testing.T) {
	var roleEnds [2]atomic.Pointer[time.Time]
	worker := func(rank int) *actor.Props {
		return actor.PropsFromProducer(func() actor.Actor {
			stopped := make(chan struct{})
			return actor.ReceiveFunc(func(ctx actor.Context) {
				switch ctx.Message().(type) {
				case *actor.Started:
					context.AfterFunc(app.From(ctx), func() { roleEnds[rank].Store(new(time.Now())) })
					go func() { <-stopped }() // a leak, unless the run waits for Stopping
				case *actor.Stopping:
					close(stopped)
				}
			})
		})
	}
	gendactest.RunProgram(t, program.Program{
		Cluster: "shop",
		Groups:  []program.Group{program.Singleton("store", worker(0)).With(program.App("web", worker(1))).On("worker")},
		Edit:    func(s *spec.Spec) { s.Groups[0].Ordered = new(true) },
	}, gendactest.Members("worker", 1), gendactest.Replay("seed 1"))
	if apart := roleEnds[0].Load().Sub(*roleEnds[1].Load()); apart > time.Second {
		t.Errorf("the first role has outlasted the second by %v", apart)
	}
}
