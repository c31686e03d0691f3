package gendactest

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
)

func TestAGoroutineThatWaitsForASlowStoppingIsNotBlamed(t *testing.T) {
	var stops atomic.Int64
	props := actor.PropsFromProducer(func() actor.Actor {
		closed := make(chan struct{})
		return actor.ReceiveFunc(func(ctx actor.Context) {
			switch ctx.Message().(type) {
			case *actor.Started:
				app.From(ctx).Go(func() error { <-closed; return nil })
			case *actor.Stopping:
				close(closed)
				if stops.Add(1) == 1 {
					time.Sleep(3 * time.Second)
				}
			}
		})
	})
	Run(t, parse(t, treeSite), app.Registry{"db": app.Props("db", props), "web": services()["web"]}, Replay("seed 1\n1s drain a1 for 10s"), Within(15*time.Second))
}
