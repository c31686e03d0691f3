package active

import (
	"context"
	"errors"
	"strconv"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// ID is the id of the door of one activation. With the address of its member it is the PID.
func ID(instance string, epoch uint64) string {
	return "active/" + instance + "/" + strconv.FormatUint(epoch, 10)
}

// A Role says whether it is held at this instant. *app.Context is one.
type Role interface{ Active() bool }

// A door is the process behind an ID. It keeps nothing: the mailbox of the instance has the messages.
type door struct {
	role Role
	to   *actor.PID
	proc actor.Process
}

var _ actor.Process = (*door)(nil)

// Open opens the door of an activation. What comes through it reaches the actor to as a *Message, once that has handled what it was sent
// before. Shut takes the door away. If the actor has ended, there is none.
func Open(system *actor.ActorSystem, instance string, epoch uint64, role Role, to *actor.PID) (shut func()) {
	proc, lives := system.ProcessRegistry.GetLocal(to.GetId())
	if !lives {
		return func() {}
	}
	id := ID(instance, epoch) // it takes less memory than its PID
	system.ProcessRegistry.Add(&door{role: role, to: to, proc: proc}, id)
	return func() { system.ProcessRegistry.Remove(system.NewLocalPID(id)) }
}

// A Message came through a door. Its receiver asks Take before it handles it.
type Message struct {
	role     Role
	door     *actor.PID
	envelope any
}

// IgnoreDeadLetterLogging keeps protoactor quiet: it is no fault that a role ends.
func (*Message) IgnoreDeadLetterLogging() {}

// Take returns what was sent, or false if the role has ended since: then it has refused the message, so that a caller can ask the next one.
func (m *Message) Take() (msg any, ok bool) {
	msg = actor.UnwrapEnvelopeMessage(m.envelope)
	if m.role.Active() {
		return msg, true
	}
	refuse(m.door, msg)
	return nil, false
}

// Envelope returns what was sent with its sender and its header.
func (m *Message) Envelope() *actor.MessageEnvelope { return actor.WrapEnvelope(m.envelope) }

func refuse(door *actor.PID, msg any) {
	if call, is := msg.(*process.Request); is {
		process.Respond(call.From, nil, &process.ExitError{Who: door, Reason: process.ErrNoProc})
	}
}

// SendUserMessage implements actor.Process.
func (d *door) SendUserMessage(me *actor.PID, envelope any) {
	if call, is := actor.UnwrapEnvelopeMessage(envelope).(*process.Request); is && call.Body == (knock{}) {
		process.Respond(call.From, nil, nil)
		return
	}
	d.proc.SendUserMessage(d.to, &Message{role: d.role, door: me, envelope: envelope})
}

// SendSystemMessage implements actor.Process. It lets callers watch the instance.
func (d *door) SendSystemMessage(_ *actor.PID, msg any) { d.proc.SendSystemMessage(d.to, msg) }

// Stop implements actor.Process. Nobody stops an application through its door.
func (d *door) Stop(*actor.PID) {}

// A knock is a request that the door answers itself, to show that it is open. The instance does not see it.
type knock struct{}

const knockName = "active.knock"

// Carried implements process.Carried.
func (knock) Carried() (as string, body any) { return knockName, nil }

func init() { process.CarryAs(knockName, func(any) any { return knock{} }) }

// opens says whether a door of another member is open. Older releases answer ErrUnsupported if it is, and ErrNoProc if it is not.
func opens(ctx context.Context, system *actor.ActorSystem, door *actor.PID) bool {
	_, err := process.Call[any](ctx, system, door, knock{})
	return err == nil || errors.Is(err, process.ErrUnsupported)
}
