package entity

import (
	"log/slog"
	"reflect"
	"runtime/debug"
	"sync"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/entity/internal/turn"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	leaving "github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/plumbing/journal"
	"github.com/gendac/gendac/behaviours/process"
)

// This file has what stands between protoactor and the actor of an entity.

// entityProps returns the Props that the entities of a unit share, but for the dispatcher.
func (u *unit) entityProps(props *actor.Props) *actor.Props {
	return props.Clone(
		journal.Guard(&leaving.Of(u.role).Journals), // before the middleware, so that it costs other actors nothing
		actor.WithGuardian(guardian{}), actor.WithOnInit(u.adopt), actor.WithReceiverMiddleware(middleware), actor.WithContextDecorator(u.decorate),
		hostapi.WithCell,
	)
}

// startingAs returns the entity that is being spawned under a PID.
func (u *unit) startingAs(pid *actor.PID) *Entity {
	starting, _ := u.starting.Load(pid.GetId())
	e, is := starting.(*Entity)
	if !is {
		panic("its spawn function has changed its name")
	}
	return e
}

// adopt runs when an actor is spawned, before its first turn.
func (u *unit) adopt(c actor.Context) {
	e := u.startingAs(c.Self())
	e.pid, e.actor = c.Self(), c.Actor()
	e.slot.actor.Store(e.pid)
	if e.slot.abandoned.Load() { // the slot has hung in the producer
		journal.Of(e.pid).Close()
	}
	e.proc, _ = u.system.ProcessRegistry.GetLocal(e.pid.GetId())
	_, answerer := e.actor.(process.Answerer)
	e.plain = !process.KnowsCalls(e.actor)
	e.wantsCast = !e.plain && !answerer
	hostapi.CellOf(c, e.proc).Attach((*extension)(e))
	c.Set((*extension)(e))
}

// A dispatcher gives the mailbox of an entity to the goroutine of its slot.
type dispatcher Entity

var _ actor.Dispatcher = (*dispatcher)(nil)

// Schedule implements actor.Dispatcher.
func (d *dispatcher) Schedule(mailbox func()) {
	u := d.slot.unit
	u.mu.Lock()
	defer u.mu.Unlock()
	if d.detached {
		go mailbox()
		return
	}
	d.mailbox = mailbox
	d.slot.wake()
}

// Throughput implements actor.Dispatcher, with protoactor's own number.
func (*dispatcher) Throughput() int { return 300 }

// detach leaves the mailbox of an actor that has ended to itself. It still has to refuse what comes late.
func (e *Entity) detach() {
	u := e.slot.unit
	u.mu.Lock()
	defer u.mu.Unlock()
	e.detached = true
	if e.mailbox != nil {
		go e.mailbox()
		e.mailbox = nil
	}
}

// middleware stands before the actors of all entities.
func middleware(next actor.ReceiverFunc) actor.ReceiverFunc {
	return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
		e := (*Entity)(c.Get(extensionID).(*extension))
		e.slot.giveWay(func() { e.receive(next, c, envelope) })
	}
}

func (e *Entity) receive(next actor.ReceiverFunc, c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
	switch envelope.Message.(type) {
	case *actor.Started:
		next(c, envelope)
		e.isReading = false
		return
	case *actor.Stopping:
		e.stopping = true
		e.ending(next, c, envelope)
		return
	case *actor.Stopped:
		if !e.plain { // its last callback has run, and the next message tells its callers that it has ended
			e.end()
		}
		e.ending(next, c, envelope)
		e.end()
		return
	}
	if !e.slot.running.Load() { // a mailbox that spawn has refused
		return
	}
	if j := e.slot.posted; j != nil && j.isIn(envelope) {
		e.deliver(j, next, c, envelope)
	} else {
		e.deliverOther(next, c, envelope)
	}
	e.handled()
}

// end notes that the actor has run its last callback. Its answers to calls by PID leave before the news of its end.
func (e *Entity) end() {
	if reason, hasCrashed := crashes.LoadAndDelete(e.pid); hasCrashed {
		e.panicked = reason
	}
	e.ended = true
	if e.slot.running.Load() && e.slot.live == e && e.held.isActive.Load() {
		e.slot.conclude()
	}
}

// handled is called after each message and continuation. The slot settles when the mailbox is empty, which is mostly after the first.
func (e *Entity) handled() {
	e.current = nil
	e.endCallback()
	e.held.expect(nil, process.From{})
	if (e.burst > 0 || e.isUrgent()) && !e.isEnding() {
		e.slot.between()
	}
	e.burst = 1
}

// isIn reports whether an envelope has a job that has not been seen yet. A user's middleware may have made a new envelope.
func (j *job) isIn(envelope *actor.MessageEnvelope) bool {
	switch {
	case j.seen || j.leaseLost || j.kind == turn.Wake:
		return false
	case envelope == &j.envelope:
		return true
	case j.kind == turn.Call:
		return envelope.Sender == &j.sender || envelope.Message == any(&j.call)
	}
	return reflect.DeepEqual(envelope.Message, j.envelope.Message)
}

func (e *Entity) deliver(j *job, next actor.ReceiverFunc, c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
	if e.isEnding() {
		return
	}
	if !e.Role().Active() || e.slot.abandoned.Load() {
		j.leaseLost = true
		return
	}
	j.seen, j.Waiting, j.Ran, e.current = true, false, true, j
	j.reach()
	if call, is := envelope.Message.(*process.Request); is && e.plain {
		envelope.Message = call.Body
	} else if is && !e.wantsCast { // a behaviour takes its calls itself
		call.Take()
	}
	if e.machine != nil && j.kind != turn.Call {
		e.machine.casts = append(e.machine.casts, original{message: j.call.Body, value: &wire.Value{Type: j.name, Body: j.body}})
	}
	next(c, envelope)
	if j.kind == turn.Call {
		return
	}
	if server, is := process.HostOf(e.actor).(process.CastFailer); is && server.CastError() != nil {
		j.fail(server.CastError())
	}
}

// deliverOther delivers what has come to the actor's PID directly.
func (e *Entity) deliverOther(next actor.ReceiverFunc, c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
	var caller process.From
	if call, is := envelope.Message.(*process.Request); is {
		caller = call.From
		if !e.Role().Active() || e.slot.abandoned.Load() {
			call.Refuse(e.pid)
			return
		}
		if e.plain {
			envelope = &actor.MessageEnvelope{Message: call.Body, Sender: envelope.Sender}
		}
	}
	if e.slot.abandoned.Load() {
		return
	}
	e.sawOther = true
	e.held.expect(envelope.Sender, caller)
	next(c, envelope)
}

// ending delivers Stopping or Stopped.
func (e *Entity) ending(next actor.ReceiverFunc, c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
	e.current, e.mayWrite = nil, true
	next(c, envelope)
}

// PanicInStop implements hostapi.StopWatcher.
func (x *extension) PanicInStop(msg, panicked any) {
	e := (*Entity)(x)
	guardian{}.note(e.slot.unit.system, e.pid, panicked)
	if _, isLast := msg.(*actor.Stopped); isLast {
		e.end()
	}
}

// crashes has the reason of each actor, by its *actor.PID, from its failure until its end.
var crashes sync.Map

// guardian supervises all entities. It restarts none: the next message does, with the stored state.
type guardian struct{}

// HandleFailure implements actor.SupervisorStrategy. It runs in the turn of the actor that has failed.
func (g guardian) HandleFailure(system *actor.ActorSystem, s actor.Supervisor, child *actor.PID, _ *actor.RestartStatistics, reason, _ any) {
	g.note(system, child, reason)
	s.StopChildren(child)
}

func (guardian) note(system *actor.ActorSystem, pid *actor.PID, reason any) {
	crashes.LoadOrStore(pid, reason)
	stack := string(debug.Stack())
	if failure, is := reason.(*process.PanicError); is {
		reason, stack = failure.Value, failure.Stack.String()
	}
	system.Logger().Error("panic in an entity", slog.String("actor", pid.GetId()), slog.Any("panic", reason), slog.String("stack", stack))
}
