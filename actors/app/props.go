package app

import (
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
// actor of package process gets calls as calls. From gives it the Context of its role.
//
// What comes after the role or the lease has ended does not reach the actor. It becomes a dead letter, and Stop logs how many there were. A
// call is refused, so that it can go to the next activation. What the actor sends itself by timers of package process, and continuations of
// ReenterAfter, do reach it, and so do messages to its children: before an act that only one may do, ask Context.Active.
//
// A check of the specification asks whether the actor handles its messages in time.
//
// A panic of the actor is a failure of the instance, and so is a restart that its supervision orders. If the actor stops by itself, its work
// is done: see Context.End. If it has not ended when most of the stop timeout is over, Stop fails and says so; until it ends, its name is
// taken, and the instance cannot start here again.
func Props(name string, props *actor.Props) func() App {
	return func() App { return &actorApp{name: name, props: props} }
}

// From returns the Context of the role in an actor that Props has spawned. It is nil in any other actor, so pass it to children
// yourself.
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
	guard := &mailGuard{role: ctx}
	within, cancel := context.WithTimeout(ctx, startAtMost)
	defer cancel()
	pid, err := process.StartWait(within, ctx.System().Root, a.props.Clone(guard.options()...), guard.takeName(a.name))
	guard.spawned(err)
	if failure := guard.failure(); failure != nil {
		err = failure
	}
	if errors.Is(err, actor.ErrNameExists) {
		return fmt.Errorf("app: another actor has the name, perhaps that of an earlier activation, which has not ended yet: %w", err)
	}
	if err != nil {
		return err
	}
	guard.pid = pid
	a.now.Store(guard)
	ctx.Go(guard.watch)
	return nil
}

// Stop ends the actor after what it has been sent so far, none of which reaches it.
func (a *actorApp) Stop(ctx *Context) ([]byte, error) {
	guard := a.now.Swap(nil)
	if guard == nil {
		return nil, nil
	}
	pid, within := guard.pid, ctx.StopTimeout()*9/10
	if within == 0 {
		within = process.DefaultTimeout
	}
	patience, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	_, err := process.AwaitEnd(patience, ctx.System(), pid, &actor.PoisonPill{})
	if late := guard.late.Load(); late > 0 {
		ctx.Logger().Warn("messages came after the role had ended", slog.String("actor", pid.GetId()), slog.Uint64("items", late))
	}
	if err != nil {
		return nil, fmt.Errorf("app: actor %s has not ended within %v: it is busy with a message, or its children are", pid.GetId(), within)
	}
	return nil, nil
}

// Health finds an actor that hangs in a message, or is too far behind with those that wait.
func (a *actorApp) Health(ctx context.Context) error {
	if guard := a.now.Load(); guard != nil {
		return process.Touch(ctx, guard.role.System(), guard.pid)
	}
	return nil
}

// Relay passes a message on to the actor.
func (a *actorApp) Relay(ctx *Context, envelope *actor.MessageEnvelope) {
	system := ctx.System()
	front := actor.NewPID(system.Address(), active.ID(ctx.Instance(), ctx.Epoch()))
	if guard := a.now.Load(); guard != nil {
		if proc, runs := system.ProcessRegistry.GetLocal(guard.pid.GetId()); runs {
			if call, is := envelope.Message.(*process.Request); is {
				envelope = &actor.MessageEnvelope{Header: envelope.Header, Message: call.Delegate(guard.pid, front), Sender: envelope.Sender}
			}
			proc.SendUserMessage(guard.pid, envelope)
			return
		}
	}
	refuse(system, front, envelope)
}
