package appctrl

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"runtime/debug"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/actors/plumbing/health"
	"github.com/gendac/gendac/behaviours/plumbing/sched"
	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/behaviours/process"
)

type (
	// enter orders the instance actor to call App.Start.
	enter struct {
		gen   uint64
		ctx   *app.Context
		start app.Start
	}
	// pass orders it to go through a phase of its start.
	pass struct {
		gen   uint64
		name  string
		start app.Start
	}
	// adopt orders it to take a configuration over while it runs.
	adopt struct {
		gen    uint64
		config app.Config
	}
	// leave orders it to call App.Stop with the Context of the latest entry.
	leave struct {
		gen uint64
		by  exit
		// drain waits for the accepted work, and ends the role. It is nil if the role has ended at once.
		drain func(role context.Context)
	}
)

// An origin is the first message of an instance. It comes from the controller, before anybody else knows the PID.
type origin struct {
	newApp  func() app.App
	control *actor.PID
	check   *health.Check
	enters  func(app.App, *app.Context)
	born    uint64                    // the generation that it was spawned as
	latest  *atomic.Pointer[instance] // where the controller finds it
}

// instanceProps are for all instances: each one's own would cost memory for as long as it runs. So would the array that protoactor's
// default queue keeps for messages.
var instanceProps = actor.PropsFromProducer(func() actor.Actor { return &instance{} }, actor.WithMailbox(actor.UnboundedLockfree()), process.WithLargeStack())

// An instance is the actor round one value of the application. The user's callbacks run in it, and may block it. The application may answer
// calls later.
type instance struct {
	origin

	app     app.App
	ctx     *app.Context // the context of the role that was entered last
	gen     uint64       // the generation of the role that was entered last
	entered bool         // a Start succeeded and no Stop followed
	serves  bool         // a Start succeeded: messages are delivered
	ended   atomic.Bool
	watch   *health.Watch // of the role that is entered

	lane      sched.Lane
	stopwatch *stopwatch // nil until something is timed
}

// AnswersCalls implements process.Answerer.
func (*instance) AnswersCalls() {}

// Receive runs one order, or passes one message to the application.
func (i *instance) Receive(c actor.Context) {
	switch msg := c.Message().(type) {
	case *origin:
		i.origin = *msg
		i.lane.Gate = process.GateOf(c.ActorSystem())
		i.latest.Store(i)
	case *enter:
		i.enter(c, msg)
	case *pass:
		i.pass(c, msg)
	case *adopt:
		i.adopt(c, msg)
	case *maintain:
		i.maintain(c, msg)
	case *follow:
		i.follow(c, msg)
	case *leave:
		i.leave(c, msg)
	case *actor.Stopping: // abandoned or killed: a started value still gets its Stop
		if i.entered {
			if _, err := i.stop(); err != nil {
				i.ctx.Logger().Warn("stop of a discarded instance failed", slog.Any("err", err))
			}
		}
	case *actor.Stopped: // the controller need not watch for it, which would cost memory for as long as the instance runs
		if i.control == nil {
			return // it was stopped before it began, so it has been discarded
		}
		i.ended.Store(true)
		hung.Delete(i)
		c.Send(i.control, exited{Gen: i.born, Reason: "its actor ended"})
	case *actor.Started, *actor.Restarting, *actor.Terminated:
	case *doors.Message:
		i.receiveThrough(c, msg)
	default:
		i.deliver(c, msg, nil)
	}
	runtime.KeepAlive(i) // so that a stack shows the receiver
}

// receiveThrough takes a message of the door.
func (i *instance) receiveThrough(c actor.Context, msg *doors.Message) {
	defer msg.Done()
	_, isRelay := i.app.(Relay)
	take := msg.Take
	if isRelay && departure.Of(i.ctx).Tree() != nil {
		take = msg.PassOn
	}
	deliver := func() {
		if sent, ok := take(); ok {
			i.deliver(c, sent, msg)
		}
	}
	if isRelay { // the actors behind a relay give way themselves
		deliver()
		return
	}
	i.lane.Wait()
	i.lane.Run(deliver)
}

func (i *instance) enter(c actor.Context, msg *enter) {
	i.watch.End()
	if i.ctx != nil {
		i.ctx.Wait() // nothing of a standby goes on beside the active that it becomes
	}
	i.ctx, i.gen = msg.ctx, msg.gen
	err := i.guard("Start", func() error {
		if i.app == nil {
			i.app = i.newApp()
		}
		if i.enters != nil {
			i.enters(i.app, msg.ctx)
		}
		return i.app.Start(msg.ctx, msg.start)
	})
	if err != nil {
		departure.Of(msg.ctx).Close()
		c.Send(i.control, startFailed{Gen: msg.gen, Err: reasonOf(err), Ended: errors.Is(err, app.ErrEnded), Final: errors.Is(err, app.ErrCannotStart)})
		return
	}
	i.entered, i.serves = true, true
	if relay, is := i.app.(interface{ OnlyRelays() bool }); is && relay.OnlyRelays() {
		departure.Of(msg.ctx).AllowShortcut()
	}
	i.watch = i.check.Begin(msg.ctx, i.app)
	_, demotes := i.app.(app.Demoter)
	c.Send(i.control, started{Gen: msg.gen, Demotes: demotes})
}

func (i *instance) pass(c actor.Context, msg *pass) {
	done := phased{Gen: msg.gen}
	if phaser, is := i.app.(app.Phaser); is {
		if err := i.guard("Phase", func() error { return phaser.Phase(i.ctx, msg.name, msg.start) }); err != nil {
			done.Err = reasonOf(err)
		}
	}
	c.Send(i.control, done)
}

func (i *instance) adopt(c actor.Context, msg *adopt) {
	err := i.guard("ConfigChanged", func() error { return app.Reconfigure(i.app, i.ctx, msg.config) })
	done := configured{Gen: msg.gen, Restart: errors.Is(err, app.ErrRestart)}
	if err != nil {
		done.Err = reasonOf(err)
	}
	c.Send(i.control, done)
}

func (i *instance) leave(c actor.Context, msg *leave) {
	leaving := departure.Of(i.ctx)
	if msg.drain != nil {
		msg.drain(i.ctx)
	}
	if leaving.IsPatient || leaving.Tree() != nil {
		defer i.timed("to stop", departure.SlowAfter).stop()
	}
	done := stopped{Gen: msg.gen}
	var err error
	switch {
	case msg.by == byDemote:
		err = i.demote()
	case msg.by != byDetach || !i.detach():
		done.Handover, err = i.stop()
	}
	leaving.AwaitReturns()
	endCalls(i.ctx)
	if msg.drain != nil {
		done.Dropped = int(leaving.Dropped.Load())
		if tree := leaving.Tree(); tree != nil {
			done.Dropped += tree.Lost()
		}
	}
	if why := leaving.LostHandover.Load(); why != nil {
		done.Incomplete = *why
	}
	if err != nil {
		done.Err = reasonOf(err)
	}
	c.Send(i.control, done)
}

func (i *instance) stop() (handover []byte, err error) {
	i.entered = false
	i.watch.End()
	i.ctx.Wait()
	if i.app == nil { // its constructor has panicked
		return nil, nil
	}
	err = i.guard("Stop", func() (err error) {
		handover, err = i.app.Stop(i.ctx)
		return err
	})
	return handover, err
}

// deliver has the application handle msg, which came through a door or, if that is nil, directly.
func (i *instance) deliver(c actor.Context, msg any, through *doors.Message) {
	if !i.serves {
		return
	}
	relay, isRelay := i.app.(Relay)
	if call, is := msg.(*process.Request); is && !isRelay {
		call = call.Delegate(c.Self(), c.Self())
		if !call.Take() {
			return
		}
		msg = call
	}
	if i.watch == nil && !departure.Of(i.ctx).IsUnchecked {
		defer i.timed("in one message", waits.Of(i.ctx.System()).Hang).stop()
	}
	i.watch.ReceiveBegins()
	defer i.watch.ReceiveEnded()
	err := i.guard("Receive", func() error {
		switch {
		case !isRelay:
			i.app.Receive(i.ctx, msg)
		case through != nil:
			relay.Relay(i.ctx, through.Envelope())
		default:
			relay.Relay(i.ctx, envelopeOf(c))
		}
		return nil
	})
	if err != nil {
		departure.Of(i.ctx).Close() // what waits behind the message is for the next instance
		c.Send(i.control, broke{Gen: i.gen, Reason: reasonOf(err)})
		if call, is := msg.(*process.Request); is {
			process.Respond(call.From, nil, &process.ExitError{Who: c.Self(), Reason: err, Taken: true})
		}
	}
}

// envelopeOf is the message of this turn as it was sent.
func envelopeOf(c actor.Context) *actor.MessageEnvelope {
	envelope := &actor.MessageEnvelope{Message: c.Message(), Sender: c.Sender()}
	if header := c.MessageHeader(); header != nil {
		envelope.Header = header.ToMap()
	}
	return envelope
}

// guard makes a panic of the application an error of this instance.
func (i *instance) guard(callback string, call func() error) (err error) {
	defer func() {
		if v := recover(); v != nil {
			i.ctx.Logger().Error("panic in the application", slog.String("callback", callback), slog.Any("panic", v), slog.String("stack", string(debug.Stack())))
			err = fmt.Errorf("panic in %s: %v", callback, v)
		}
	}()
	return call()
}

// A Relay is an application that passes its messages on to another actor, as one of app.Props does.
type Relay interface {
	app.App
	// Relay is called instead of Receive, and gets the message with its sender and its header.
	Relay(ctx *app.Context, envelope *actor.MessageEnvelope)
}
