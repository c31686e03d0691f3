package process_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

func TestARestartedMemberReusesNoPID(t *testing.T) {
	props := actor.PropsFromFunc(func(actor.Context) {})
	for name, newPID := range map[string]func(*actor.ActorSystem) *actor.PID{
		"future":   func(s *actor.ActorSystem) *actor.PID { return actor.NewFuture(s, -1).PID() },
		"unnamed":  func(s *actor.ActorSystem) *actor.PID { return s.Root.Spawn(props) },
		"prefixed": func(s *actor.ActorSystem) *actor.PID { return s.Root.SpawnPrefix(props, "worker") },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				used := map[string]bool{}
				for range 2 {
					system := actorstest.System()
					port := process.Connect(system, mute{})
					for range 10 {
						id := newPID(system).GetId()
						if used[id] {
							t.Fatalf("%s is used again", id)
						}
						used[id] = true
					}
					port.Close()
					time.Sleep(time.Millisecond) // a restart takes time
				}
			})
		})
	}
}

func TestALateReplyAnswersNoFutureOfTheNextProcess(t *testing.T) {
	runFar(t, func(t *testing.T, w *world, _, b *actor.ActorSystem) {
		slowEcho := b.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
			if msg, ok := ctx.Message().(*wrapperspb.StringValue); ok {
				sender := ctx.Sender()
				time.AfterFunc(time.Minute, func() { b.Root.Send(sender, msg) })
			}
		}))
		restartAndAsk := func(question string, within time.Duration) (any, error) {
			system := actorstest.System()
			system.ProcessRegistry.Address = "a:1"
			w.mu.Lock()
			w.ports["a:1"] = process.Connect(system, carrier{w, "a:1"})
			w.mu.Unlock()
			return system.Root.RequestFuture(actor.NewPID("b:1", slowEcho.GetId()), text(question), within).Result()
		}
		if got, err := restartAndAsk("first", time.Second); err == nil {
			t.Fatalf("got %v, want a timeout", got)
		}
		got, err := restartAndAsk("second", time.Hour)
		if echo, _ := got.(*wrapperspb.StringValue); echo.GetValue() != "second" {
			t.Errorf("got %v, %v, want the answer to the second question", got, err)
		}
	})
}
