package process_test

import (
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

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
	}
}
