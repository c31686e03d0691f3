package routers

import (
	"testing"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
)

// A notingHead stands for the head of a router.
type notingHead struct {
	actor.Process
	note func()
}

func (h *notingHead) SendSystemMessage(*actor.PID, any) { h.note() }

// If a stop overtook the Watch, the pool would end while its head has its name, and the next spawn would fail.
func TestAPoolWatchesItsHeadBeforeAnybodyCanStopIt(t *testing.T) {
	system := actor.NewActorSystem()
	defer system.Shutdown()
	isWatched := false
	head := &notingHead{note: func() { isWatched = true }}
	NewPool(&hostapi.Router{System: system, ID: "pool", Head: head, HeadPID: system.NewLocalPID("pool/router")}, nil)
	if _, hasName := system.ProcessRegistry.GetLocal("pool"); hasName || !isWatched {
		t.Errorf("the new pool has its name: %v, and watches its head: %v", hasName, isWatched)
	}
}
