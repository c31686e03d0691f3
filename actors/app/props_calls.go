package app

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/process"
)

// TakesCalls marks the descendant that gets what is sent to an application of Props, in place of the top actor. It may be a pool, at any
// depth. The mark counts from the descendant's first spawn; of several, the latest spawn counts. Outside an application it has no effect.
//
//	supervisor.Child{ID: "front", Props: app.TakesCalls(frontProps)}
//
// Like the top actor, the descendant gets no message after the role has ended. While it restarts, up to 1,024 messages wait for it, for
// process.DefaultTimeout at most. A call that is in its mailbox when it ends is refused, so that active.Call repeats it. If no other
// has been spawned after that time, the instance has failed, unless a supervisor still means to start one, as after its back-off.
//
// TakesCalls panics if the Props make no actor, as those of a group router.
func TakesCalls(props *actor.Props) *actor.Props {
	if !hostapi.HasProducer(props) {
		panic("app: TakesCalls of Props without a producer, such as a group router's: mark a pool, or an actor that forwards to the group")
	}
	return props.Clone(actor.WithOnInit(callMark))
}

// callMark marks the Props of TakesCalls, and all their clones, by being among their OnInit functions.
func callMark(actor.Context) {}

// maxHeld is how many messages wait for the next incarnation of a callee.
const maxHeld = 1024

// A callee is one spawn of the Props of TakesCalls. Its fields are guarded by the callRoute.
type callee struct {
	pid      *actor.PID
	proc     actor.Process
	living   int // actors; a pool has several
	isRouter bool
}

// A callRoute leads the messages of an activation to its present callee.
type callRoute struct {
	guard     *mailGuard
	hasCallee atomic.Bool

	mu       sync.Mutex
	callee   *callee // nil until one is spawned
	held     []*actor.MessageEnvelope
	expiry   *time.Timer // refuses what is held
	flushing bool        // a goroutine is delivering what is held
}

// front returns the PID by which callers know the activation.
func (r *callRoute) front() *actor.PID { return r.guard.entry.Load().front }

// join counts an actor of the callee that is about to start.
func (r *callRoute) join(to *callee) {
	r.mu.Lock()
	defer r.mu.Unlock()
	to.living++
}

// leave counts an actor of the callee that has ended.
func (r *callRoute) leave(from *callee) (wasLast bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	from.living--
	return from.living == 0
}

// leadTo makes the callee whose spawn has returned pid the present one.
func (r *callRoute) leadTo(to *callee, pid *actor.PID, isRouter bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	to.pid, to.isRouter = pid, isRouter
	if proc, runs := r.guard.tree.system.ProcessRegistry.GetLocal(pid.GetId()); runs {
		to.proc = proc
	}
	r.callee = to
	r.hasCallee.Store(true)
	r.flush()
}

// present returns the latest callee, which may have ended, or nil.
func (r *callRoute) present() *callee {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.callee
}

// holding returns how many messages wait for the next callee.
func (r *callRoute) holding() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.held)
}

func (c *callee) runs() bool { return c != nil && c.proc != nil && c.living > 0 }

// send delivers, holds or refuses a message. It returns false if the tree has never had a callee.
func (r *callRoute) send(envelope *actor.MessageEnvelope) bool {
	r.mu.Lock()
	if len(r.held) == maxHeld {
		r.mu.Unlock()
		r.guard.turnAway(r.front(), envelope)
		return true
	}
	defer r.mu.Unlock()
	if r.callee == nil {
		return false
	}
	r.held = append(r.held, envelope)
	r.flush()
	return true
}

// flush delivers what is held, in order. It is called with mu held, and releases it around each send, which may run the callee.
func (r *callRoute) flush() {
	if r.flushing {
		return
	}
	r.flushing = true
	for len(r.held) > 0 && r.callee.runs() {
		envelope := r.held[0]
		r.held = slices.Delete(r.held, 0, 1)
		r.sendUnlocked(*r.callee, envelope)
	}
	r.flushing = false
	if len(r.held) == 0 {
		r.disarm()
	} else if r.expiry == nil {
		r.expiry = time.AfterFunc(process.DefaultTimeout, r.refuseHeld)
	}
}

func (r *callRoute) sendUnlocked(to callee, envelope *actor.MessageEnvelope) {
	r.mu.Unlock()
	defer r.mu.Lock()
	r.guard.passTo(to.proc, to.pid, to.isRouter, envelope)
}

func (r *callRoute) disarm() {
	if r.expiry != nil {
		r.expiry.Stop()
		r.expiry = nil
	}
}

func (r *callRoute) refuseHeld() {
	r.mu.Lock()
	held := r.held
	r.held = nil
	r.disarm()
	r.mu.Unlock()
	for _, envelope := range held {
		r.guard.turnAway(r.front(), envelope)
	}
}

// delegate returns the envelope for an actor that handles it in place of front.
func delegate(envelope *actor.MessageEnvelope, to, front *actor.PID) *actor.MessageEnvelope {
	if call, is := envelope.Message.(*process.Request); is {
		return &actor.MessageEnvelope{Header: envelope.Header, Message: call.Delegate(to, front), Sender: envelope.Sender}
	}
	return envelope
}
