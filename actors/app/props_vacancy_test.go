package app_test

import (
	"errors"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A topicBatch looks like a delivery of Proto.Actor's PubSub.
type topicBatch struct{}

func (topicBatch) GetMessages() []any                { return nil }
func (topicBatch) GetAutoResponse(actor.Context) any { return "delivered" }

func TestAFarTopicHearsOfNoDeadLetterBetweenTwoTrees(t *testing.T) {
	props := actor.PropsFromFunc(func(c actor.Context) {
		switch msg := c.Message().(type) {
		case *actor.Started:
			_, _ = c.SpawnNamed(actor.PropsFromFunc(func(actor.Context) {}), "child")
		case string:
			panic(msg)
		}
	})
	for _, name := range []string{"reader", "reader/child"} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			held := lease.New(func() time.Duration { return 0 }, time.Hour)
			term := held.Extend(time.Now(), time.Now().Add(time.Hour))
			pid := system.NewLocalPID(name)
			deliver := func(when string, want error) {
				if err := system.Root.RequestFuture(pid, topicBatch{}, time.Second).Wait(); !errors.Is(err, want) {
					t.Errorf("%s, %s: %v, want %v", name, when, err, want)
				}
			}
			for range 2 {
				ctx, leave := app.Enter(app.Entry{Instance: "news/reader", Role: app.Active, Epoch: 1, Lease: held, Term: term, System: system})
				reader := app.Props("reader", props)()
				if err := reader.Start(ctx, app.Start{Role: app.Active, Epoch: 1}); err != nil {
					t.Fatal(err)
				}
				deliver("while it runs", nil)
				system.Root.Send(system.NewLocalPID("reader"), "a bad event")
				actorstest.Sleep(time.Millisecond)
				leave()
				if _, err := reader.Stop(ctx); err != nil {
					t.Fatal(err)
				}
				deliver("after the panic", actor.ErrTimeout)
			}
			actorstest.Sleep(process.DefaultTimeout)
			deliver("without a successor", actor.ErrDeadLetter)
		})
	}
}
