package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/behaviours/process"
)

// Props makes an application of any actor, for a specification of your own. Otherwise prefer program.Pair, Pool or Singleton, which take
// the actor's Props and run it as described here.
//
// The actor runs while the instance is active: Start spawns it under the name, and Stop poisons it.
// A standby runs nothing, unless you ask for Actor.Warm.
//
//	app.Registry{"billing": app.Props("billing", actor.PropsFromProducer(newBilling))}
//
// If the unit has a copy, the actor's name is NAME/COPY. If another group has that name on the member, @GROUP is appended. An empty name
// makes a fresh one each time. A producer gives each activation a fresh state; a function of actor.PropsFromFunc keeps what it has closed over.
//
// The actor gets what is sent to the active instance, by its name or through a router, as it was sent, and answers with ctx.Respond. An
// actor of package process gets calls as calls. TakesCalls leads them to a descendant instead.
//
// The application is the actor's whole tree: all that is spawned through the context of one of its actors. From, StartOf, TakeHandover and
// HandOver work in each. A router's pool counts as one actor, which fails when its router gives up on a worker.
//
// However the role ends, the calls and the messages of routers that no actor has seen go to the next instance. In a planned stop, the actors
// first finish what they have accepted, for up to the application's drain_timeout. Then the role ends, the functions of Context.Go have up
// to 5 s to return, and the actor is poisoned.
//
// If the instance fails and restarts in place, the new actor also gets the stash, and what was sent to the actor's PID. Otherwise what comes
// after the role or the lease has ended becomes a dead letter.
// A call is refused, so that it can go to the next activation. Timers of package process, and messages to descendants, arrive until the lease
// ends. After that an actor gets only the messages of its life cycle and continuations of ReenterAfter, unless it is a process.Machine with
// a Stop function. A callback can outlast the lease: before an act that only one may do, ask Context.Active.
//
// The actor is sent nothing to check it. The instance hangs if one message of the top actor, or of the one that takes the calls, outlasts
// the failures of the specification's check: 12 to 17 s by default. A backlog is no hang, and neither is a child that works for long.
//
// A panic of the actor is a failure of the instance, and so is a restart that its supervision orders. If the actor stops by itself, its work
// is done: see Context.End. Stop succeeds only when every descendant and every function of Context.Go has ended. When most of the stop
// timeout is over, or the lease ends, all actors that are left are stopped at once. If one still does not end, Stop fails and says where it
// blocks. The tree is then abandoned, which raises the alarm actor-hung. The instance can start here again under another epoch.
//
// As in Proto.Actor, a message to a PID reaches whichever actor has its name, also in a later tree. So cancel your timers at *actor.Stopping.
// An actor of Proto.Actor's persistence fails under a name with @GROUP, unless its provider finds the same journal there.
func Props(name string, props *actor.Props) func() App { return Actor{Name: name, Props: props}.New }

// An Actor is an application of Props with further options. Register its method New. With package program, prefer the methods of
// program.Group, such as Warm.
type Actor struct {
	Name  string
	Props *actor.Props
	// Warm runs the actor on standbys too, where it can follow the active's state. It gets no calls there, and gets Promoted when it
	// becomes active. An active that becomes a standby is stopped and spawned anew, and so is a standby with a persistent actor at its promotion.
	Warm bool
	// Unchecked lets a message take any time while the instance runs.
	Unchecked bool
	// StopHangAfter, if it is positive, ends a stop early when one message of any actor has run for so long.
	StopHangAfter time.Duration
	// PatientStop exempts the orderly stop of a healthy tree from StopHangAfter, while the lease is held.
	PatientStop bool
	// FinishBacklog lets a planned stop also wait for what the actors keep sending themselves, which is otherwise taken for polling. Work
	// that never pauses then takes the whole drain_timeout, and fails the command that has asked for the move.
	FinishBacklog bool
}

// New returns a fresh instance.
func (a Actor) New() App { return &actorApp{declared: a} }

// From returns the Context of the role in an actor that Props has spawned, and in all its descendants. It is nil in any other actor.
func From(c actor.Context) *Context {
	if g := guardOf(c); g != nil {
		return g.role()
	}
	return nil
}

// actorApp is an instance whose work an actor does.
type actorApp struct {
	Defaults
	declared Actor
	now      atomic.Pointer[mailGuard] // before the actor that runs; nil: none does
	// unended is the activation whose actors have outlasted a Stop or a failed Start. The next Stop waits for them again.
	unended *mailGuard
}

var _ Checked = (*actorApp)(nil)

// startAtMost is longer than any start timeout: the controller ends the Context when that is over.
const startAtMost = 24 * time.Hour

// Start spawns the actor, or promotes that of a warm standby, and returns when it is ready.
func (a *actorApp) Start(ctx *Context, s Start) error {
	if s.Role != Active && !a.declared.Warm {
		return nil
	}
	err := succeedAbandoned(ctx)
	if err != nil {
		return err
	}
	within, cancel := context.WithTimeout(ctx, startAtMost)
	defer cancel()
	guard := a.now.Swap(nil)
	needsTree := guard == nil
	if !needsTree {
		needsTree, err = guard.promote(ctx, s)
	}
	if needsTree {
		guard = newGuard(&a.declared, ctx, s)
		_, err = process.StartWait(within, topSpawner{ctx.System().Root, guard}, a.declared.Props, guard.takeName(a.declared.Name))
	}
	err = cmp.Or(guard.failure(), err)
	if err == nil && a.declared.Warm && s.Role == Active {
		err = guard.awaitPromoted(within)
	}
	if errors.Is(err, actor.ErrNameExists) {
		err = fmt.Errorf("app: another actor has the name, perhaps that of an earlier activation, which has not ended yet: %w", err)
	}
	if err != nil {
		if left := guard.end(); left != nil {
			a.unended = guard
			return fmt.Errorf("%w; %w", err, left)
		}
		return err
	}
	a.now.Store(guard)
	ctx.stopAwaitsWork.Store(true)
	guard.inherited.Load().release()
	ctx.Go(func() error {
		defer a.endWithoutStop(ctx)
		return guard.watch(ctx)
	})
	return nil
}

// endWithoutStop ends the tree of an active role that was left, if Stop has not come in time. Stop waits behind a Relay that blocks at the
// full mailbox of an actor that hangs.
func (a *actorApp) endWithoutStop(role *Context) {
	patience := role.StopTimeout()
	if patience == 0 || role.Role() != Active || role.Err() == nil {
		return
	}
	if order := role.entry.Order; order != nil {
		patience += order.Later
	}
	time.AfterFunc(patience, func() {
		if guard := a.now.Load(); guard != nil && guard.role() == role {
			_ = guard.end() // a failure is logged, and raises an alarm
		}
	})
}

// Stop ends the tree after what the top actor has been sent so far, none of which reaches it.
func (a *actorApp) Stop(ctx *Context) ([]byte, error) {
	guard := cmp.Or(a.now.Swap(nil), a.unended)
	if guard == nil {
		return nil, nil
	}
	err := guard.end()
	guard.warnOfDropped(ctx.Logger())
	if err != nil {
		a.unended = guard
		return nil, err
	}
	a.unended = nil
	state, incomplete := guard.entry.Load().handovers.forSuccessor()
	if incomplete != "" {
		ctx.departure.LostHandover.Store(&incomplete)
	}
	return state, nil
}

// Health finds that the top actor, or the one that takes the calls, hangs in a message.
func (a *actorApp) Health(ctx context.Context) error {
	guard := a.now.Load()
	if guard == nil || a.declared.Unchecked {
		return nil
	}
	return guard.check(ctx)
}

// Relay implements appctrl.Relay: it passes a message on to the actor that takes the calls.
func (a *actorApp) Relay(ctx *Context, envelope *actor.MessageEnvelope) {
	guard := a.now.Load()
	if guard == nil { // the role has ended, so the door has sent back what it could
		if departure.StampOf(envelope).Ticket == 0 {
			refuse(ctx.System(), frontOf(ctx), envelope)
		}
		return
	}
	if guard.route.send(envelope) {
		return
	}
	top := guard.top.Load()
	if proc, runs := ctx.System().ProcessRegistry.GetLocal(top.GetId()); runs {
		guard.passTo(proc, top, guard.topIsRouter.Load(), envelope)
		return
	}
	ctx.departure.Close()
	guard.turnAway(frontOf(ctx), envelope)
}
