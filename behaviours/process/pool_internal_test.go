package process

import (
	"testing"

	"github.com/asynkron/protoactor-go/actor"
)

// A notingHead stands for the head of a router.
type notingHead struct {
	actor.Process
	note func()
}

func (h *notingHead) SendSystemMessage(*actor.PID, any) { h.note() }

// If a stop overtook the Watch, the pool would end while its head has its name, and the next spawn would never return.
func TestAPoolWatchesItsHeadBeforeAnybodyCanStopIt(t *testing.T) {
	system := actor.NewActorSystem()
	defer system.Shutdown()
	registry := system.ProcessRegistry
	var holderAtWatch actor.Process
	registry.Add(system.DeadLetter, "pool")
	registry.Add(&notingHead{note: func() { holderAtWatch, _ = registry.GetLocal("pool") }}, "pool"+headSuffix)
	if p := poolAt(system, "pool"); holderAtWatch != p.proxy {
		t.Errorf("at the Watch, a %T has the name", holderAtWatch)
	}
}
