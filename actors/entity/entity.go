package entity

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/ctxext"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/metadata"
	"github.com/gendac/gendac/actors/entity/internal/turn"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/plumbing/shape/statecodec"
	"github.com/gendac/gendac/behaviours/process"
)

// An Entity is one life of the actor of a key. Key, Address, Role and Token are for any goroutine. Call its other methods only in the
// actor's turn.
type Entity struct {
	slot  *slot
	token uint64 // the revision of the dictionary at its start; the claim of any later unit is above it

	pid   *actor.PID
	proc  actor.Process
	actor actor.Actor

	// These are guarded by unit.mu.
	mailbox  func() // has messages to handle
	detached bool   // the slot runs the mailbox no more

	held heldReplies

	// These belong to the goroutine of the slot.
	stored     storage.Record
	verifiedAt time.Duration // when the store was last known to have that

	loadedVersion uint64 // the version of the record at the start of the actor

	state    *statecodec.Kept // the variable that was given to Keep
	machine  *machine         // what Keep stores of a genstatem
	outbox   delivery.Outbox
	current  *job  // the job of this message or continuation
	refused  error // why Keep has failed
	panicked any   // known once it has ended
	burst    uint8 // messages since the mailbox began to run, up to 2

	plain     bool // it does not know calls
	wantsCast bool // it knows casts
	sawOther  bool // since the last settle it has handled something other than a job
	stopping  bool // it was told to stop, or has begun to
	ended     bool
	discarded bool // nothing more of it is stored
	deletes   bool // it has called Delete
	isDeleted bool // that is stored

	isReading bool   // the present callback has called ReadOnly
	hasRead   bool   // one has, since the state was last encoded
	mayWrite  bool   // one has not
	encoded   []byte // the state as of then
}

type extension Entity

// extensionID is an index into a context's extensions that ctxext never hands out, so the user's extensions keep their IDs.
const extensionID ctxext.ContextExtensionID = 0

// ExtensionID implements ctxext.ContextExtension.
func (*extension) ExtensionID() ctxext.ContextExtensionID { return extensionID }

// From returns the entity that an actor is. It is nil for an actor that no Kind has spawned.
func From(c actor.Context) (e *Entity) {
	defer func() { _ = recover() }() // a test's context may have no extensions
	x, _ := c.Get(extensionID).(*extension)
	return (*Entity)(x)
}

// Key returns the key of the entity.
func (e *Entity) Key() string { return e.slot.key }

// Address returns the group and the key of the entity.
func (e *Entity) Address() Address { return e.slot.address() }

// Role returns the context of its unit. Ask its Active before an act that only one may do, and send Token along.
func (e *Entity) Role() *app.Context { return e.slot.unit.role }

// Group returns the way to the entities of a group, for calls from this one. Give those calls Context.
func (e *Entity) Group(name string) *Group {
	return &Group{router: e.slot.unit.local.groupOf(e.slot.unit, name).router, caller: e.slot}
}

// Token returns the fencing token of the key. It never falls from one actor of the key to the next. It rises when the key moves, and when
// an actor is abandoned in a callback. Use it in place of the epoch, which belongs to a unit: after a change of copies, a key may go on
// under a lower one.
func (e *Entity) Token() uint64 { return e.token }

// callerKey finds the slot in the context of an entity's own call.
type callerKey struct{}

// tagKey finds the delivery.Tag in the context of an entity's own call.
type tagKey struct{}

// tag names the durable message whose next attempt would repeat the present callback; it is empty if there is none.
func (e *Entity) tag() delivery.Tag {
	switch j := e.current; {
	case j != nil && j.letter != nil:
		return delivery.TagOfMessage(j.letter.Message)
	case j != nil:
		return j.tag
	}
	if due := earliestTimeout(e.stored.Machine); !due.IsZero() && e.slot.unit.isNear(due) {
		return delivery.TagOfMessage(storage.Message{To: e.Address(), Name: delivery.WakeName, Due: due})
	}
	return ""
}

// Context returns the context of the message that is being handled. It has the trace of the sender and the deadline of a caller, and ends
// when the message is answered or given up. For a timer, or in Init and Terminate, it ends with the unit.
//
// Give it to calls of other entities. While this entity has to move, such a call waits only 5 s for a unit in a planned stop, and
// 100 ms otherwise. It then fails with active.ErrNobody, as it does once this actor has been abandoned. In the
// handler of a durable message, it keeps the ids of those calls valid for as long as the message can be tried again.
func (e *Entity) Context() context.Context {
	u, j := e.slot.unit, e.current
	ctx := context.WithValue(u.life, callerKey{}, e.slot)
	if tag := e.tag(); tag != "" {
		ctx = context.WithValue(ctx, tagKey{}, tag)
	}
	if j == nil {
		return ctx
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if j.ctx != nil {
		return j.ctx
	}
	deadline := j.began + u.Timeout
	if j.kind == turn.Call {
		deadline = j.came + min(j.within, deadline-j.came)
	}
	j.ctx, j.cancel = context.WithTimeout(metadata.WithTrace(ctx, j.cause()), deadline-u.clock())
	if j.Closed || e.slot.abandoned.Load() {
		j.cancel()
	}
	return j.ctx
}

// Interleave lets other calls reach the actor while the call that is being handled waits for its answer. Without it only casts and
// durable messages do, unless the call is postponed or goes on with ReenterAfter.
func (e *Entity) Interleave() {
	if e.current != nil {
		e.current.Interleaves = true
	}
}

// ReadOnly promises that the present message leaves the variable of Keep as it is. Without that, the whole variable is encoded after
// each message, to find out whether it has changed. A change that breaks the promise is lost unless a later turn stores it.
func (e *Entity) ReadOnly() { e.isReading = true }

// endCallback notes whether the callback that has just returned may have changed the state.
func (e *Entity) endCallback() {
	e.hasRead, e.mayWrite = e.hasRead || e.isReading, e.mayWrite || !e.isReading
	e.isReading = false
}

// isUrgent reports whether the turn has to be stored before the actor gets another message.
func (e *Entity) isUrgent() bool { return e.deletes || e.held.isActive.Load() }

func (e *Entity) isEnding() bool { return e.stopping || process.ExitReason(e.actor) != nil }

func (e *Entity) endedAbnormally() bool {
	return process.EndingOf(process.ExitReason(e.actor)) == process.Abnormal
}

// stop tells the actor to end before its next message.
func (e *Entity) stop() {
	if !e.isEnding() {
		e.stopping = true
		e.slot.startClock()
		e.slot.unit.system.Root.Stop(e.pid)
	}
}

// failure returns why nothing of the actor may be stored; nil if it may.
func (e *Entity) failure() error {
	switch {
	case e.ended && e.refused != nil:
		return fmt.Errorf("%w: %w", ErrCrashed, e.refused)
	case e.panicked != nil:
		return fmt.Errorf("%w: %v", ErrCrashed, e.panicked)
	}
	return e.outbox.Err
}

func (e *Entity) whyEnded() error {
	if err := e.failure(); err != nil {
		return err
	}
	reason := process.ExitReason(e.actor)
	if reason == nil {
		reason = process.ErrUnknown
	}
	return fmt.Errorf("%w: it has ended without an answer: %v", ErrCrashed, reason) //nolint:errorlint // the reason is not the caller's error
}

// record returns what is to be stored of the actor now.
func (e *Entity) record() (storage.Record, error) {
	switch err := e.failure(); {
	case err == nil && e.deletes:
		return storage.Record{}, nil
	case err != nil || e.state == nil:
		return e.stored, err
	}
	r, err := e.encode()
	if err != nil {
		return r, fmt.Errorf("%w: its state cannot be encoded: %w", ErrCrashed, err)
	}
	return r, nil
}

func (e *Entity) encode() (r storage.Record, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("panic: %v", v)
		}
	}()
	r = e.stored
	if !e.hasRead || e.mayWrite {
		e.encoded, err = e.state.Record()
		if err == nil {
			e.slot.unit.local.drifts.examine(e)
		}
	}
	e.hasRead, e.mayWrite = false, err != nil
	if r.State = e.encoded; err == nil && e.machine != nil {
		r.Machine, err = e.encodeMachine(r.State)
	}
	return r, err
}

func (e *Entity) differs(r storage.Record) bool {
	return !bytes.Equal(r.State, e.stored.State) || !bytes.Equal(r.Machine, e.stored.Machine)
}

var errForeignSpawn = errors.New("its Props have a spawn function or a mailbox that does not use actor.DefaultSpawner and the dispatcher")

// spawn makes the actor. It starts when the slot runs its mailbox.
func (e *Entity) spawn(name string, from *actor.Props) (err error) {
	u := e.slot.unit
	if _, isTaken := u.system.ProcessRegistry.GetLocal(name); isTaken {
		return actor.ErrNameExists
	}
	u.starting.Store(name, e)
	defer func() {
		u.starting.Delete(name)
		if v := recover(); v != nil {
			err = fmt.Errorf("its producer has panicked: %v", v)
		}
	}()
	props := *from
	pid, err := u.system.Root.SpawnNamed(props.Configure(actor.WithDispatcher((*dispatcher)(e))), name)
	if err != nil {
		return err
	}
	u.mu.Lock()
	isDispatched := e.mailbox != nil
	u.mu.Unlock()
	if e.pid == nil || !isDispatched {
		u.system.Root.Stop(pid)
		return errForeignSpawn
	}
	return nil
}
