package routers

import (
	"context"
	"maps"
	"reflect"
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/reasons"
)

var promptPill = &actor.PoisonPill{}

// PromptPoisonPill returns the PoisonPill that ends the top actor of an application. A router waits for its
// queued broadcasts at any other pill, but not at this one.
func PromptPoisonPill() *actor.PoisonPill { return promptPill }

// isBroadcastPill reports whether a message is a router.BroadcastMessage with a PoisonPill.
func isBroadcastPill(msg any) bool {
	if _, manages := msg.(interface{ ManagementMessage() }); !manages { // the usual case needs no reflection
		return false
	}
	broadcast := reflect.ValueOf(msg)
	if broadcast.Type().String() != "*router.BroadcastMessage" || broadcast.IsNil() {
		return false
	}
	_, isPill := actor.UnwrapEnvelopeMessage(broadcast.Elem().FieldByName("Message").Interface()).(*actor.PoisonPill)
	return isPill
}

// poisonBehindBroadcasts carries out a Poison.
func (p *Pool) poisonBehindBroadcasts() {
	p.warnOfSlowEnd()
	hurry := p.Hurry()
	broadcasting, cancel := context.WithTimeout(p.running, touchAtMost)
	defer cancel()
	if p.runtime.Touch(broadcasting, p.HeadPID) == nil { // after a Stop the Touch fails, and the timer has to run on
		hurry.Stop()
	}
	p.poisonWorkers()
}

// poisonWorkers ends the pool with its last worker, and a group router at once.
func (p *Pool) poisonWorkers() {
	workers := slices.Collect(maps.Keys(p.liveWorkers()))
	if len(workers) == 0 {
		p.stopWith(reasons.ErrShutdown)
	}
	p.Poison(workers)
}
