// Package doors is not for users: it has the address of each activation, to which the targets and routers of package active send.
//
// A door has the epoch in its name, is open while the role is held, and refuses what comes later. However the role ends, a
// closed door takes its place for a time, and sends the messages of routers back.
package doors

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/process"
)

// ID returns the actor id of one activation. Together with its member's address it forms the PID.
func ID(instance string, epoch uint64) string {
	return "active/" + instance + "/" + strconv.FormatUint(epoch, 10)
}

// A Role says whether it is held at this instant. *app.Context is one.
type Role interface{ Active() bool }

// A Door is the process behind an ID. The mailbox of the instance has its messages. Open and Serve may come in either order, and the
// first one registers the door.
type Door struct {
	target  atomic.Pointer[recipient] // nil until Open
	handler atomic.Pointer[Handler]   // nil without Serve
	isShut  atomic.Bool
	// replaced is the closedDoor that had this ID before, or nil. It takes what comes before Open.
	replaced *closedDoor
}

// A recipient is the instance behind an open door.
type recipient struct {
	role  Role
	to    *actor.PID
	proc  actor.Process
	calls outcome.Counter
	types *gotypes.Uses

	departure *departure.Departure
	closed    closedDoor
}

var (
	_    process.Handler = (*Door)(nil)
	_, _ process.Routed  = (*Door)(nil), (*closedDoor)(nil)
)

// registering is held while Open and Serve find or register a door, and while one that was never opened is removed.
var registering sync.Mutex

// WasOpened reports whether Open has come. Before that, only Serve has registered the door.
func (d *Door) WasOpened() bool { return d.target.Load() != nil }

// IsShut reports whether the door has been taken away.
func (d *Door) IsShut() bool { return d.isShut.Load() }

// doorOf returns the door that has an id, and registers one if there is none.
func doorOf(system *actor.ActorSystem, id string) *Door {
	proc, _ := system.ProcessRegistry.GetLocal(id)
	d, exists := proc.(*Door)
	if !exists {
		d = &Door{}
		d.replaced, _ = proc.(*closedDoor)
		system.ProcessRegistry.LocalPIDs.GetBucket(id).Set(id, d) // also in place of a closedDoor
	}
	return d
}

// Open opens the door of an activation. What comes through it reaches the actor to as a *Message, once that has handled what it was sent
// before. Shut takes the door away. If the actor has ended, there is none.
func Open(system *actor.ActorSystem, instance string, epoch uint64, role Role, to *actor.PID) (shut func()) {
	proc, lives := system.ProcessRegistry.GetLocal(to.GetId())
	if !lives {
		return func() {}
	}
	id := ID(instance, epoch) // it takes less memory than its PID
	registering.Lock()
	defer registering.Unlock()
	target := &recipient{
		role: role, to: to, proc: proc, calls: outcome.Counter{Board: process.Outcomes(system), Subject: outcome.Subject{Instance: instance}},
		types: gotypes.UsesOf(system), departure: departure.Of(role), closed: closedDoor{system: system, instance: instance, epoch: epoch},
	}
	d := doorOf(system, id)
	target.closed.sentBack = &sentBack{}
	if d.replaced != nil {
		target.closed.sentBack = d.replaced.sentBack
	}
	target.departure.SetWayBack(target.closed.sendBack)
	target.departure.StartMeter(process.QuotaOf(system), instance)
	d.target.Store(target)
	return func() {
		d.isShut.Store(true)
		if target.departure.Phase() == departure.Open {
			target.departure.Close()
		}
		closed := target.closed // a copy, which does not keep the instance in memory
		closed.stand()
	}
}

// A Handler takes the calls to an activation in place of its mailbox, under the rules of process.Handler.
type Handler interface {
	HandleEncoded(from process.From, req process.Encoded) (taken bool)
}

// Serve offers h the encoded calls to an activation while its role is held, until stop. A call that h takes overtakes what waits in the
// mailbox of the instance. The role may end at any moment, so h has to check it again before it acts.
func Serve(system *actor.ActorSystem, instance string, epoch uint64, h Handler) (stop func()) {
	id := ID(instance, epoch)
	registering.Lock()
	defer registering.Unlock()
	d := doorOf(system, id)
	d.handler.Store(&h)
	return func() {
		registering.Lock()
		defer registering.Unlock()
		if d.handler.CompareAndSwap(&h, nil) && d.target.Load() == nil {
			system.ProcessRegistry.Remove(system.NewLocalPID(id))
		}
	}
}

// HandleEncoded implements process.Handler.
func (d *Door) HandleEncoded(from process.From, req process.Encoded) bool {
	target, h := d.target.Load(), d.handler.Load()
	return target != nil && h != nil && target.role.Active() && (*h).HandleEncoded(from, req)
}

var _ process.Counted = (*Door)(nil)

// TallyFor implements process.Counted. A Handler counts its calls itself.
func (d *Door) TallyFor(req any) *outcome.Tally {
	target := d.target.Load()
	if isForDoor(req) || target == nil || d.handler.Load() != nil {
		return nil
	}
	return target.calls.Tally()
}

// A Message came through a door. Its receiver asks Take before it handles it.
type Message struct {
	target   *recipient
	envelope any
	stamp    departure.Stamp
	isServed bool // the door has a Handler, which sees to its open calls at a stop
}

// IgnoreDeadLetterLogging keeps protoactor quiet: it is no fault that a role ends.
func (*Message) IgnoreDeadLetterLogging() {}

// Take returns what was sent, or false if the door has closed since. The message has then gone back to its router or was refused, so that
// a caller can ask the next activation. A message without a way back is still taken during a drain, and is a dead letter after it.
func (m *Message) Take() (msg any, ok bool) {
	m.target.departure.Meter.Begin()
	return m.take()
}

func (m *Message) take() (msg any, ok bool) {
	leaving := m.target.departure
	if !m.target.role.Active() {
		leaving.Close() // the controller may not know yet that the lease has ended
	}
	msg = actor.UnwrapEnvelopeMessage(m.envelope)
	call, _ := msg.(*process.Request)
	switch {
	case m.stamp.Ticket != 0 && m.isServed:
		return msg, leaving.Claim(m.envelope, m.stamp, nil)
	case m.stamp.Ticket != 0:
		return msg, leaving.Claim(m.envelope, m.stamp, call)
	case leaving.Phase() == departure.Closed:
		leaving.Dropped.Add(1)
		m.target.closed.sendBack(m.envelope, m.stamp)
		return nil, false
	}
	return msg, true
}

// PassOn is Take for a tree, in which the message has one more mailbox to pass. The actor that gets it claims it by the stamp in its header.
func (m *Message) PassOn() (msg any, ok bool) {
	msg = actor.UnwrapEnvelopeMessage(m.envelope)
	_, isBatch := msg.(actor.MessageBatch) // its parts are handled before it, so a successor would get them twice
	if isBatch || m.stamp.Ticket == 0 || m.target.departure.Phase() != departure.Open {
		return m.take()
	}
	m.envelope = m.stamp.PutOn(m.envelope)
	return msg, true
}

// Done says that the receiver has handled the message, or passed it on.
func (m *Message) Done() { m.target.departure.Relayed() }

// Envelope returns what was sent with its sender and its header.
func (m *Message) Envelope() *actor.MessageEnvelope { return actor.WrapEnvelope(m.envelope) }

// Refuse tells the caller that a door has not passed its call on. It ignores any other message.
func Refuse(door *actor.PID, msg any) {
	if call, is := msg.(*process.Request); is {
		call.Refuse(door)
	}
}

// SendUserMessage implements actor.Process.
func (d *Door) SendUserMessage(me *actor.PID, envelope any) { d.SendRouted(me, envelope, "", 0) }

// SendRouted implements process.Routed.
func (d *Door) SendRouted(me *actor.PID, envelope any, router string, number uint64) {
	if refuse := d.Offer(me, envelope, router, number); refuse != nil {
		refuse()
	}
}

// Offer is SendRouted, but returns the function that refuses a message for which there is no room. A router calls that without its lock,
// since a subscriber of dead letters may send to the router.
func (d *Door) Offer(me *actor.PID, envelope any, router string, number uint64) (refuse func()) {
	target, msg := d.target.Load(), actor.UnwrapEnvelopeMessage(envelope)
	if target == nil && d.replaced != nil {
		d.replaced.SendRouted(me, envelope, router, number)
		return nil
	}
	if target == nil || IsPoison(msg) {
		Refuse(me, msg)
		return nil
	}
	if report, is := msg.(FailureReport); is {
		report.addTo(d.TallyFor(nil))
		return nil
	}
	if target.departure.Phase() != departure.Open { // the door may not be shut yet
		target.closed.SendRouted(me, envelope, router, number)
		return nil
	}
	if call, is := msg.(*process.Request); is && isForDoor(call.Body) {
		if k, is := call.Body.(knock); is {
			noteRouter(hostedInstance{target.closed.system, target.closed.instance}, target.closed.epoch, k.from)
		}
		if report, is := call.Body.(FutureReport); is && target.role.Active() {
			report.addTo(d.TallyFor(nil))
		}
		process.Respond(call.From, nil, nil)
		return nil
	}
	stamp := departure.Stamp{Address: router, Number: number}
	if d.replaced != nil && d.replaced.sentBack.wouldOvertake(stamp) {
		target.closed.returns(envelope, stamp)
		return nil
	}
	meter := &target.departure.Meter
	if !meter.HasRoom() {
		return func() { Overflow(target.closed.system, &meter.Account, me, envelope) }
	}
	target.noteType(msg)
	meter.Add(SizeOf(envelope))
	toInstance := func(ticketed departure.Stamp) {
		target.proc.SendUserMessage(target.to, &Message{target: target, isServed: d.handler.Load() != nil, envelope: envelope, stamp: ticketed})
	}
	if !target.departure.Accept(envelope, stamp, toInstance) {
		target.closed.SendRouted(me, envelope, router, number)
	}
	return nil
}

func (r *recipient) noteType(msg any) {
	if call, is := msg.(*process.Request); is {
		msg = call.Body
	}
	r.types.Note(msg)
}

// SendSystemMessage implements actor.Process. It lets callers watch the instance.
func (d *Door) SendSystemMessage(_ *actor.PID, msg any) {
	if _, stops := msg.(*actor.Stop); stops {
		return
	}
	if target := d.target.Load(); target != nil {
		target.proc.SendSystemMessage(target.to, msg)
	}
}

// Stop implements actor.Process. Nobody stops an application through its door.
func (d *Door) Stop(*actor.PID) {}

// IsPoison reports whether a message would stop the actor of an application, which only its controller may do.
func IsPoison(msg any) bool {
	_, is := msg.(*actor.PoisonPill)
	return is
}

// isForDoor reports whether a request passes between routers and doors, so that no instance sees it.
func isForDoor(req any) bool {
	switch req.(type) {
	case knock, FutureReport, Farewell:
		return true
	}
	return false
}

// A knock is a request that the door answers itself, to show that it is open. The instance does not see it.
type knock struct {
	from string // the address of the router's member
}

const knockName = "active.knock"

// Carried implements process.Carried.
func (k knock) Carried() (as string, body any) { return knockName, wrapperspb.String(k.from) }

func isKnock(req any) bool {
	_, is := req.(knock)
	return is
}

// errClosed is a closedDoor's answer to a knock.
var errClosed = errors.New("active: the instance is stopping")

func init() {
	process.CarryAs(knockName, func(body any) any {
		from, _ := body.(*wrapperspb.StringValue)
		return knock{from.GetValue()}
	})
	process.RegisterError("gendac/active/closed", errClosed)
}

// A State is the result of a knock.
type State uint8

// The states of a door.
const (
	Silent State = iota
	Opened
	Closed
	Gone
)

// Stands reports whether the door takes a router's messages, or sends them back.
func (s State) Stands() bool { return s == Opened || s == Closed }

// Knock asks a door for its state.
func Knock(ctx context.Context, system *actor.ActorSystem, door *actor.PID) State {
	switch _, err := process.Call[any](ctx, system, door, knock{system.Address()}); {
	case err == nil:
		return Opened
	case errors.Is(err, errClosed):
		return Closed
	case errors.Is(err, process.ErrNoProc):
		return Gone
	}
	return Silent
}
