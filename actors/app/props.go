package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/behaviours/process"
)

// A Relay is an App that passes its messages on to another actor.
type Relay interface {
	App
	// Relay is called instead of Receive, and gets the message with its sender and its header.
	Relay(ctx *Context, envelope *actor.MessageEnvelope)
}

// Props makes an application of any actor. The actor runs while the instance is active: Start spawns it under the name, and Stop poisons it.
// A standby runs nothing; an actor that has to be warm before it becomes active needs an App of its own.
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
// HandOver work in each. A router's pool counts as one actor.
//
// What comes after the role or the lease has ended does not reach the actor. It becomes a dead letter, and Stop logs how many there were. A
// call is refused, so that it can go to the next activation. Timers of package process, and messages to descendants, arrive until the lease
// ends. After that an actor gets only the messages of its life cycle and continuations of ReenterAfter, unless it is a process.Machine with
// a Stop function. A callback can outlast the lease: before an act that only one may do, ask Context.Active.
//
// A check of the specification asks whether the actor handles its messages in time.
//
// A panic of the actor is a failure of the instance, and so is a restart that its supervision orders. If the actor stops by itself, its work
// is done: see Context.End. Stop succeeds only when every descendant has ended, also one that a supervisor has abandoned. When most of the
// stop timeout is over, or the lease ends, all that are left are stopped at once. If one still does not end, Stop fails and names it. Until
// the top actor ends, its name is taken, and the instance cannot start here again.
func Props(name string, props *actor.Props) func() App {
	return func() App { return &actorApp{name: name, props: props} }
}

// From returns the Context of the role in an actor that Props has spawned, and in all its descendants. It is nil in any other actor.
func From(c actor.Context) *Context {
	if g := guardOf(c); g != nil {
		return g.role
	}
	return nil
}

// actorApp is an instance whose work an actor does.
type actorApp struct {
	Defaults
	name  string
	props *actor.Props
	now   atomic.Pointer[mailGuard] // before the actor that runs; nil: none does
	// unended is the activation whose actors have outlasted a Stop or a failed Start. The next Stop waits for them again.
	unended *mailGuard
}

var (
	_ Relay   = (*actorApp)(nil)
	_ Checked = (*actorApp)(nil)
)

// startAtMost is longer than any start timeout: the controller ends the Context when that is over.
const startAtMost = 24 * time.Hour

// Start spawns the actor of an active instance, and returns when that has started.
func (a *actorApp) Start(ctx *Context, s Start) error {
	if s.Role != Active {
		return nil
	}
	guard := newGuard(ctx, s)
	within, cancel := context.WithTimeout(ctx, startAtMost)
	defer cancel()
	_, err := process.StartWait(within, topSpawner{ctx.System().Root, guard}, a.props, guard.takeName(a.name))
	if failure := guard.failure(); failure != nil {
		err = failure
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
	ctx.Go(guard.watch)
	return nil
}

// Stop ends the tree after what the top actor has been sent so far, none of which reaches it.
func (a *actorApp) Stop(ctx *Context) ([]byte, error) {
	guard := cmp.Or(a.now.Swap(nil), a.unended)
	if guard == nil {
		return nil, nil
	}
	err := guard.end()
	if late := guard.late.Swap(0); late > 0 {
		ctx.Logger().Warn("messages came after the role had ended", slog.String("actor", guard.top.Load().GetId()), slog.Uint64("items", late))
	}
	if err != nil {
		a.unended = guard
		return nil, err
	}
	a.unended = nil
	if left := guard.handover.Load(); left != nil {
		return left.state, nil
	}
	return nil, nil
}

// Health finds that the top actor, or the one that takes the calls, hangs in a message or is too far behind with those that wait.
func (a *actorApp) Health(ctx context.Context) error {
	guard := a.now.Load()
	if guard == nil {
		return nil
	}
	if pid := guard.route.present(); pid != nil {
		if err := process.Touch(ctx, guard.role.System(), pid); errors.Is(err, process.ErrTimeout) { // the child's end is its supervisor's business
			return err
		}
	}
	return process.Touch(ctx, guard.role.System(), guard.top.Load())
}

// Relay passes a message on to the actor that takes the calls.
func (a *actorApp) Relay(ctx *Context, envelope *actor.MessageEnvelope) {
	if guard := a.now.Load(); guard != nil {
		if guard.route.send(envelope) {
			return
		}
		top := guard.top.Load()
		if proc, runs := ctx.System().ProcessRegistry.GetLocal(top.GetId()); runs {
			proc.SendUserMessage(top, delegate(envelope, top, guard.route.front))
			return
		}
	}
	refuse(ctx.System(), frontOf(ctx), envelope)
}

// frontOf returns the PID by which callers know an activation.
func frontOf(role *Context) *actor.PID {
	return actor.NewPID(role.System().Address(), active.ID(role.Instance(), role.Epoch()))
}
