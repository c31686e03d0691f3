package process

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// A phase is where an incarnation is in its life. It only rises.
type phase int

const (
	unborn  phase = iota
	live          // handles messages
	exiting       // called Exit; the stop is on its way
	ended         // Terminate has run; waits for children, or for its supervisor after a panic
	buried        // gone; what is left in the mailbox is refused
)

// life is the state of an incarnation besides its machine. Only the actor's own turn uses it.
type life struct {
	plane   *plane
	proc    actor.Process // identity: unlike a PID, never reused
	self    *actor.PID
	reason  error
	begun   func() // called when isReady becomes true; may be nil
	started int64  // in ns of Unix time
	phase   phase
	isReady bool
	orphan  bool // nobody supervises it
	nursed  bool // spawned by a Nursery
	trap    bool // exits of linked ones are messages
	drains  bool // the mailbox is ours and refuses what is left when the actor is gone

	terminatePanicked bool // Machine.Terminate has panicked

	escalates bool // WithEscalation has marked this first incarnation; the mailbox remembers it for later ones
	// isOver lets the parent read reason and isReady. It is false in an actor that was abandoned, and still runs.
	isOver atomic.Bool

	// shownIn is where the mailbox keeps the incarnation for those who post a stop; may be nil.
	shownIn *atomic.Pointer[life]

	timers    map[uint64]*time.Timer
	asks      map[uint64]*relay // nil: the answer is in the mailbox
	lastTimer uint64            // of timers and asks
	watching  map[Ref]struct{}
	serving   From   // the call of this turn
	owed      []From // calls taken in earlier turns, perhaps answered since
	prune     int    // length of owed at which answered calls are dropped from it
}

type alive interface {
	lifeOf() *life
	stop(ctx actor.Context) bool
	obeysStop() bool
	ready() bool
	end(reason error)
	status() (name string, state any)
	fail(failure *PanicError) (final bool)
}

func (l *life) lifeOf() *life { return l }

func lifeOf(ctx actor.Context) (*life, bool) {
	a, ok := ctx.Actor().(alive)
	if !ok {
		return nil, false
	}
	return a.lifeOf(), true
}

func mustLife(ctx actor.Context, what string) *life {
	l, ok := lifeOf(ctx)
	if !ok {
		panic(fmt.Sprintf("process: %s needs an actor made with process.Props, not %T", what, ctx.Actor()))
	}
	return l
}

func (l *life) begin(ctx actor.Context) {
	if l.phase != unborn {
		return
	}
	l.plane = planeOf(ctx.ActorSystem())
	l.self = ctx.Self()
	l.proc, _ = ctx.ActorSystem().ProcessRegistry.Get(ctx.Self())
	l.started = time.Now().UnixNano()
	l.orphan = ctx.Parent() == nil
	l.phase = live
	l.showIn(l.shownIn)
}

// showIn lets those who post a stop find the incarnation in place. They read what begin sets, so an unborn one only remembers the place.
func (l *life) showIn(place *atomic.Pointer[life]) {
	l.shownIn = place
	if place != nil && l.phase != unborn {
		place.Store(l)
	}
}

// IsStartAwaited reports whether StartWait or a supervisor still waits for the actor's start. Package supervisor looks for this method.
func (l *life) IsStartAwaited() bool { return l.begun != nil && !l.isReady }

// HasTerminatePanicked implements Terminator.
func (l *life) HasTerminatePanicked() bool { return l.terminatePanicked }

// announce tells that the actor has started, once.
func (l *life) announce() {
	if l.isReady || l.phase != live {
		return
	}
	l.isReady = true
	if l.begun != nil {
		l.begun()
	}
}

const pruneAt = 64

// owe remembers a call that this turn did not answer.
func (l *life) owe(from From) {
	if from.answered() {
		return
	}
	l.owed = append(l.owed, from)
	if len(l.owed) < max(l.prune, pruneAt) {
		return
	}
	kept := l.owed[:0]
	for _, f := range l.owed {
		if !f.answered() {
			kept = append(kept, f)
		}
	}
	clear(l.owed[len(kept):])
	l.owed, l.prune = kept, 2*len(kept)
}

// settle answers all calls that wait for an incarnation that has ended.
func (l *life) settle() {
	l.isOver.Store(true)
	for id, t := range l.timers {
		t.Stop()
		delete(l.timers, id)
	}
	for id, r := range l.asks {
		if r != nil {
			r.close()
		}
		delete(l.asks, id)
	}
	l.plane.forget(l.watching)
	clear(l.watching)
	gone := &ExitError{Who: l.self, Reason: l.reason, Taken: true}
	Respond(l.serving, nil, gone)
	for _, from := range l.owed {
		Respond(from, nil, gone)
	}
	l.owed = nil
}

func (l *life) bury() {
	l.phase = buried
	l.isOver.Store(true)
	l.plane.fire(l.proc, l.reason)
	if !l.drains {
		l.plane.unmarkEnding(l.proc)
	}
}

func (l *life) refuse(req *Request) {
	req.refuse(l.self, l.reason)
}

// refuseTouch tells a StartWait that there will be no start.
func (l *life) refuseTouch(envelope any) {
	sender := actor.UnwrapEnvelopeSender(envelope)
	if sender == nil {
		return
	}
	if waiting, ok := l.plane.system.ProcessRegistry.GetLocal(sender.GetId()); ok {
		if s, ok := waiting.(*slot); ok {
			s.deliverTo(sender.GetRequestId(), outcome{err: &ExitError{Who: l.self, Reason: l.reason}})
		}
	}
}

func (l *life) expects(ref Ref) bool {
	_, ok := l.watching[ref]
	delete(l.watching, ref)
	return ok
}
