package doors

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/behaviours/process"
)

// LongestMove is how long messages wait for an instance that is stopping. It outlasts the default drain and stop of a program's groups.
const LongestMove = 100 * time.Second

// A closedDoor takes the place of a door whose role ends. It sends back what routers still send. To everybody else it is a dead letter.
type closedDoor struct {
	system   *actor.ActorSystem
	instance string
	epoch    uint64
	sentBack *sentBack
}

// A sentBack keeps the order of messages when a restart opens a door again, while earlier messages are on their way back.
type sentBack struct {
	mu     sync.Mutex
	latest map[string]uint64 // the number of the latest message that went back, by the address of its router
}

func (b *sentBack) note(stamp departure.Stamp) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.latest == nil {
		b.latest = map[string]uint64{}
	}
	b.latest[stamp.Address] = max(b.latest[stamp.Address], stamp.Number)
}

// wouldOvertake reports whether a message has to go back too, and notes it if so. That ends when its router uses a number for the
// second time, since a router begins again with its oldest.
func (b *sentBack) wouldOvertake(stamp departure.Stamp) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if latest, has := b.latest[stamp.Address]; has && stamp.Number > latest {
		b.latest[stamp.Address] = stamp.Number
		return true
	}
	delete(b.latest, stamp.Address)
	return false
}

// standing has the timer that removes each closedDoor. It is guarded by registering.
var standing = map[*closedDoor]*time.Timer{}

// stand replaces the activation's door for a time.
func (d *closedDoor) stand() {
	registering.Lock()
	defer registering.Unlock()
	id := ID(d.instance, d.epoch)
	d.system.ProcessRegistry.LocalPIDs.GetBucket(id).Set(id, d)
	standing[d] = time.AfterFunc(LongestMove, func() {
		registering.Lock()
		defer registering.Unlock()
		d.remove()
	})
}

// remove is called with registering held.
func (d *closedDoor) remove() {
	delete(standing, d)
	id, registry := ID(d.instance, d.epoch), d.system.ProcessRegistry
	if present, _ := registry.GetLocal(id); present == actor.Process(d) {
		registry.Remove(d.system.NewLocalPID(id))
	}
}

// RemoveClosed removes what stops have left in an actor system. A member calls it at its end.
func RemoveClosed(system *actor.ActorSystem) {
	registering.Lock()
	defer registering.Unlock()
	maps.DeleteFunc(farRouters, func(at hostedInstance, _ routersOfEpoch) bool { return at.system == system })
	for d, timer := range standing {
		if d.system == system {
			timer.Stop()
			d.remove()
		}
	}
}

// returns sends a message back to its router, and reports whether it has one.
func (d *closedDoor) returns(envelope any, stamp departure.Stamp) bool {
	if stamp.Number != 0 {
		d.sentBack.note(stamp)
	}
	return stamp.Return(d.system, d.instance, d.epoch, envelope)
}

// sendBack returns a message to its router. Without a router, a call is refused, and any other message is a dead letter.
func (d *closedDoor) sendBack(envelope any, stamp departure.Stamp) {
	d.SendRouted(d.system.NewLocalPID(ID(d.instance, d.epoch)), envelope, stamp.Address, stamp.Number)
}

// SendRouted implements process.Routed.
func (d *closedDoor) SendRouted(me *actor.PID, envelope any, router string, number uint64) {
	if !d.returns(envelope, departure.Stamp{Address: router, Number: number}) {
		d.SendUserMessage(me, envelope)
	}
}

// SendUserMessage implements actor.Process. A knock is answered, so that a new router learns of the move.
func (d *closedDoor) SendUserMessage(me *actor.PID, envelope any) {
	switch call, isCall := actor.UnwrapEnvelopeMessage(envelope).(*process.Request); {
	case !isCall:
		d.system.DeadLetter.SendUserMessage(me, envelope)
	case isKnock(call.Body):
		process.Respond(call.From, nil, errClosed)
	case isForDoor(call.Body):
		process.Respond(call.From, nil, nil)
	default:
		Refuse(me, call)
	}
}

// SendSystemMessage implements actor.Process.
func (d *closedDoor) SendSystemMessage(me *actor.PID, msg any) {
	d.system.DeadLetter.SendSystemMessage(me, msg)
}

// Stop implements actor.Process.
func (*closedDoor) Stop(*actor.PID) {}

// Drained returns for how long a planned stop has kept a role behind its closed door. The role is an *app.Context.
func Drained(role context.Context) time.Duration { return departure.Of(role).Drained() }
