// Package genserver is OTP's gen_server: a server that handles calls, casts and all other messages in callbacks.
//
// Embed [Defaults] in a struct, write the callbacks that you need, and start it with [StartWait] and [Props]. Talk to it with [Call] and [Cast].
//
//	          spawn            calls, casts, infos                  Stop, StopReply, panic, stop from outside
//	newServer -----> Init ----------- serving ---------------------------------> Terminate -----> Down to monitors
//	                   `- error: ends with it, Terminate does not run
//
// Callbacks run one at a time, in the order in which the messages came. Each incarnation is a new Server, so that state
// never survives a crash. A call is answered once: by Reply, by a later Answer, or, when the server ends, with the
// reason; see package process for what a caller gets.
//
// Beyond its callbacks a server may have HandleContinue (see Continuer), which runs before the next message, and Status
// (see Statuser), which says what process.Inspect shows. Options give it a name, a bound on what may wait for it, a
// timeout for silence, and a report of callbacks that take too long.
//
// Not promised: a callback that blocks holds up everything behind it, the stop included. Use Answer, SendRequest and
// process.After instead of waiting. Left out: hibernation (an idle server holds no stack here), code change, and
// enter_loop: an actor is a server from its first message on. docs/behaviours/otp-map.md has the whole list.
package genserver

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/internal/gen"
	"github.com/gendac/gendac/behaviours/process"
)

// A Server is the callback side. Callbacks run one at a time and must not block.
type Server interface {
	// Init runs first. An error ends the server with that reason.
	Init(ctx *Context) error
	// HandleCall handles a call. The message of a protoactor RequestFuture is one, too.
	HandleCall(ctx *Context, from From, req any) Return
	// HandleCast handles a message without an answer. A reply in its Return is ignored, except that in an entity, ReplyError says that the
	// message has failed.
	HandleCast(ctx *Context, msg any) Return
	// HandleInfo takes any other message: timers of process.After, *process.Down, Timeout, *actor.Terminated and so on. A
	// reply in its Return goes to the sender of a protoactor Request, and is ignored otherwise.
	HandleInfo(ctx *Context, msg any) Return
	// Terminate runs last if Init succeeded, also after a panic in another callback. Sending still works, Exit, After and
	// Monitor do nothing.
	Terminate(ctx *Context, reason error)
}

// A Continuer is a Server that can go on after a callback has returned; see Context.Continue.
type Continuer interface {
	// HandleContinue runs before the next message. A reply in its Return is ignored.
	HandleContinue(ctx *Context, arg any) Return
}

// A Statuser is a Server that chooses what process.Inspect shows of it. For any other Server, Inspect shows the text of
// its fields.
type Statuser interface {
	// Status runs between two messages. Return a copy, because others read it while the server goes on.
	Status() any
}

// A Context is the server's actor context. Message is the raw message; use what the callback is given.
type Context struct {
	actor.Context

	// What the callback that runs wants besides its Return.
	then      any
	continues bool
	timeout   time.Duration
	listens   bool
}

// Continue makes the server call HandleContinue with arg after this callback has returned and its reply is sent, before
// any other message. If a callback calls it several times, the last call counts; if the callback stops the server, none
// does. Use it in Init for work that takes long: StartWait and supervisors wait for Init only, not for HandleContinue.
func (c *Context) Continue(arg any) { c.then, c.continues = arg, true }

// Timeout makes the server call HandleInfo with Timeout if no message comes within d after this callback. Any message
// cancels it. The last call counts, also between a callback and the HandleContinue after it. If d is zero or less,
// HandleInfo is called unless a message waits already.
func (c *Context) Timeout(d time.Duration) { c.timeout, c.listens = d, true }

func (c *Context) reset(receiveTimeout time.Duration) {
	c.then, c.continues = nil, false
	c.timeout, c.listens = receiveTimeout, receiveTimeout > 0
}

// Timeout is the message of Context.Timeout and of WithReceiveTimeout.
type Timeout struct{}

// A From names the caller of a call. Use it for one Answer, from any goroutine, also after the callback.
type From = process.From

// Answer replies to a call that got NoReply. It returns false if the call was answered already or its caller has given
// up.
func Answer(from From, value any) bool { return process.Respond(from, value, nil) }

// AnswerError is Answer with an error, which Call returns unchanged.
func AnswerError(from From, err error) bool { return process.Respond(from, nil, err) }

// A Return tells the server what to do after a callback. The zero value is NoReply.
type Return struct {
	replies bool
	asCall  bool // HandleInfo leaves the message to HandleCall
	reply   any
	err     error
	stop    error
}

// Reply answers the caller and goes on.
func Reply(value any) Return { return Return{replies: true, reply: value} }

// ReplyError answers the caller with an error, which Call returns unchanged, and goes on. A nil err is Reply(nil).
func ReplyError(err error) Return { return Return{replies: true, err: err} }

// NoReply goes on. A caller waits for a later Answer.
func NoReply() Return { return Return{} }

// Stop ends the server with reason after this message; nil means process.ErrNormal. A caller gets *process.ExitError.
func Stop(reason error) Return {
	if reason == nil {
		reason = process.ErrNormal
	}
	return Return{stop: reason}
}

// StopReply answers the caller and ends the server.
func StopReply(reason error, value any) Return {
	r := Stop(reason)
	r.replies, r.reply = true, value
	return r
}

// Defaults is a server that refuses calls with process.ErrUnsupported and logs casts and infos as unexpected. Embed it
// and override what the server needs.
type Defaults struct{}

var _ Server = Defaults{}

// Init succeeds.
func (Defaults) Init(*Context) error { return nil }

// HandleCall refuses.
func (Defaults) HandleCall(_ *Context, _ From, req any) Return {
	return ReplyError(fmt.Errorf("genserver: call of %T: %w", req, process.ErrUnsupported))
}

// HandleCast logs.
func (Defaults) HandleCast(ctx *Context, msg any) Return {
	unexpected(ctx, "cast", msg)
	return ReplyError(fmt.Errorf("%w: the server has no HandleCast for %T", process.ErrUnsupported, msg))
}

// HandleInfo passes the message of a protoactor Request on to the server's HandleCall, and logs any other.
func (Defaults) HandleInfo(ctx *Context, msg any) Return {
	if _, answered := msg.(actor.AutoRespond); ctx.Sender() != nil && !answered {
		return Return{asCall: true}
	}
	return unexpected(ctx, "info", msg)
}

// Terminate does nothing.
func (Defaults) Terminate(*Context, error) {}

func unexpected(ctx *Context, what string, msg any) Return {
	ctx.Logger().Warn("unexpected message", slog.String("kind", what), slog.String("actor", ctx.Self().GetId()), slog.String("type", fmt.Sprintf("%T", msg)))
	return NoReply()
}

// Call sends req to a server and waits for the reply. Deadlines and errors are those of process.Call. Do not call from
// a callback.
func Call[R any](ctx context.Context, system *actor.ActorSystem, to *actor.PID, req any) (R, error) {
	return process.Call[R](ctx, system, to, req)
}

// Cast sends msg to a server, or to a genstatem, and does not wait. If there is no such process, the message becomes a
// protoactor dead letter. Messages to other members must be of the types that process.Call can send there.
func Cast[M any](from actor.SenderContext, to *actor.PID, msg M) {
	from.Send(to, gen.Cast[M]{Msg: msg})
}

// StartWait spawns the server under parent and waits for Init. The error wraps that of Init; otherwise see
// process.StartWait, whose rules hold. An empty name means a fresh one.
func StartWait(ctx context.Context, parent actor.SpawnerContext, props *actor.Props, name string) (*actor.PID, error) {
	return process.StartWait(ctx, parent, props, name)
}
