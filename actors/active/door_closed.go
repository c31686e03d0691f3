package active

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/behaviours/process"
)

// A closedDoor takes the place of a door in a planned stop. It sends back what routers still send. To everybody else it is a dead letter.
type closedDoor struct {
	system     *actor.ActorSystem
	instance   string
	epoch      uint64
	hasRouters bool // routers of other members have used the open door
}

// standing has the timer that removes each closedDoor. It is guarded by doors.
var standing = map[*closedDoor]*time.Timer{}

// stand replaces the activation's door for longestMove.
func (d *closedDoor) stand() {
	doors.Lock()
	defer doors.Unlock()
	id := ID(d.instance, d.epoch)
	d.system.ProcessRegistry.LocalPIDs.GetBucket(id).Set(id, d)
	standing[d] = time.AfterFunc(longestMove, func() {
		doors.Lock()
		defer doors.Unlock()
		d.remove()
	})
}

// remove is called with doors held.
func (d *closedDoor) remove() {
	delete(standing, d)
	id, registry := ID(d.instance, d.epoch), d.system.ProcessRegistry
	if present, _ := registry.GetLocal(id); present == actor.Process(d) {
		registry.Remove(d.system.NewLocalPID(id))
	}
}

// RemoveClosedDoors removes what planned stops have left in an actor system. A member calls it at its end; programs have no use for it.
func RemoveClosedDoors(system *actor.ActorSystem) {
	doors.Lock()
	defer doors.Unlock()
	for d, timer := range standing {
		if d.system == system {
			timer.Stop()
			d.remove()
		}
	}
}

// returns sends a message back to its router, and reports whether it has one.
func (d *closedDoor) returns(envelope any, stamp departure.Stamp) bool {
	return stamp.Return(d.system, d.instance, d.epoch, envelope)
}

// SendRouted implements process.Routed.
func (d *closedDoor) SendRouted(_ *actor.PID, envelope any, router string, number uint64) {
	d.returns(envelope, departure.Stamp{Address: router, Number: number})
}

// SendUserMessage implements actor.Process. A knock is answered, so that a new router learns of the move from its first message.
func (d *closedDoor) SendUserMessage(me *actor.PID, envelope any) {
	switch call, isCall := actor.UnwrapEnvelopeMessage(envelope).(*process.Request); {
	case !isCall:
		d.system.DeadLetter.SendUserMessage(me, envelope)
	case isForDoor(call.Body):
		process.Respond(call.From, nil, nil)
	default:
		refuse(me, call)
	}
}

// SendSystemMessage implements actor.Process.
func (d *closedDoor) SendSystemMessage(me *actor.PID, msg any) {
	d.system.DeadLetter.SendSystemMessage(me, msg)
}

// Stop implements actor.Process.
func (*closedDoor) Stop(*actor.PID) {}
