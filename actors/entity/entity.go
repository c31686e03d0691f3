package entity

import (
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/ctxext"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/internal/statecodec"
	"github.com/gendac/gendac/behaviours/process"
)

// An Entity is one life of the actor of a key.
type Entity struct {
	slot  *slot
	pid   *actor.PID
	ended chan struct{} // closed when the actor has
	token uint64        // the revision of the dictionary at its start; the claim of any later unit is above it

	// The record in the dictionary. The slot's goroutine changes them, and only after Keep has read them.
	stored []byte
	rev    uint64

	state   *statecodec.Kept // of Keep; for the actor's turn
	refused error            // why Keep has failed
	last    *snapshot        // taken at its end; for others once ended is closed

	keeps    atomic.Bool
	took     atomic.Bool // the latest request has reached the actor
	plain    bool        // it does not know calls
	wantCast bool        // it knows casts
}

// A snapshot is the encoded state, or why there is none.
type snapshot struct {
	data    []byte
	err     error
	final   bool // the actor has ended
	crashed bool // by a panic
}

// takeSnapshot is a call that the actor does not see.
type takeSnapshot struct{}

type extension Entity

var extensionID = ctxext.NextContextExtensionID()

// ExtensionID implements ctxext.ContextExtension.
func (*extension) ExtensionID() ctxext.ContextExtensionID { return extensionID }

// From returns the entity that an actor is. It is nil for an actor that App has not spawned.
func From(c actor.Context) (e *Entity) {
	defer func() { _ = recover() }() // protoactor panics if an actor has no room for the extension
	x, _ := c.Get(extensionID).(*extension)
	return (*Entity)(x)
}

// Key returns the key of the entity.
func (e *Entity) Key() string { return e.slot.key }

// Role returns the context of its unit. Ask its Active before an act that only one may do, and send Token along.
func (e *Entity) Role() *app.Context { return e.slot.unit.role }

// Token returns the fencing token of the key. It never falls from one actor of the key to the next, and it rises when the key moves. Use it
// in place of the epoch, which belongs to a unit: after a change of copies, a key may go on under a lower one.
func (e *Entity) Token() uint64 { return e.token }

func (e *Entity) hasEnded() bool {
	select {
	case <-e.ended:
		return true
	default:
		return false
	}
}

// adopt runs when the actor is spawned, before its first turn.
func (e *Entity) adopt(c actor.Context) {
	_, answerer := c.Actor().(process.Answerer)
	e.pid, e.plain = c.Self(), !process.KnowsCalls(c.Actor())
	e.wantCast = !e.plain && !answerer
	c.Set((*extension)(e))
}

// middleware stands before the actors of all entities.
func middleware(next actor.ReceiverFunc) actor.ReceiverFunc {
	return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
		(*Entity)(c.Get(extensionID).(*extension)).receive(next, c, envelope)
	}
}

func (e *Entity) receive(next actor.ReceiverFunc, c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
	switch msg := envelope.Message.(type) {
	case *actor.Stopping:
		e.ending(next, c, envelope)
		return
	case *actor.Stopped:
		e.ending(next, c, envelope)
		e.end()
		return
	case *process.Request:
		if _, is := msg.Body.(takeSnapshot); is {
			e.slot.clean()
			process.Respond(msg.From, e.snapshot(), nil)
			return
		}
		if !e.Role().Active() {
			process.Respond(msg.From, nil, &process.ExitError{Who: e.pid, Reason: process.ErrNoProc})
			return
		}
		e.took.Store(true)
		if e.plain {
			envelope = &actor.MessageEnvelope{Message: msg.Body, Sender: envelope.Sender}
		}
	}
	next(c, envelope)
	if e.state != nil {
		e.slot.touch()
	}
}

// ending delivers one of the last two messages. After a panic in one of them protoactor would never end the actor.
func (e *Entity) ending(next actor.ReceiverFunc, c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
	defer func() {
		if v := recover(); v != nil {
			guardian{}.note(c.ActorSystem(), e.pid, v)
		}
	}()
	next(c, envelope)
}

func (e *Entity) end() {
	if reason, crashed := crashes.LoadAndDelete(e.pid); crashed {
		e.last = &snapshot{err: fmt.Errorf("%w: %v", ErrCrashed, reason), crashed: true}
	} else {
		e.last = e.snapshot()
	}
	if e.refused != nil {
		e.last.err = fmt.Errorf("%w: %w", ErrCrashed, e.refused)
	}
	e.last.final = true
	close(e.ended)
	e.slot.touch()
}

func (e *Entity) snapshot() (s *snapshot) {
	s = &snapshot{}
	if e.state == nil {
		return s
	}
	defer func() {
		if v := recover(); v != nil {
			s.err = fmt.Errorf("panic: %v", v)
		}
		if s.err != nil {
			s.err = fmt.Errorf("%w: its state cannot be encoded: %w", ErrCrashed, s.err)
		}
	}()
	s.data, s.err = e.state.Record()
	return s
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
