package hostapi

import (
	"log/slog"
	"reflect"
	"runtime/debug"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
)

// A Cell is the mailbox of one actor, and the invoker of the queue that the actor's Props have chosen:
//
//	sender -> Cell -> queue -> Cell -> Proto.Actor's context -> the user's middleware -> Receive
//
// It repairs four faults of Proto.Actor:
//
//  1. A message that comes during the spawn makes its sender panic. A Cell puts it behind Started: see cell_start.go.
//  2. A stop during which the actor panics never ends. A Cell recovers.
//  3. A late Restart undoes a stop. A Cell drops it.
//  4. After a panic, the queue of an actor that has ended stays suspended, so a sender waits for ever if it is full. A Cell resumes it.
//
// Stopping, Stopped and the other messages of the life cycle pass no mailbox, and only a middleware sees them. But any middleware changes
// what Forward sends, and costs an envelope. So a Cell is a middleware only while Proto.Actor handles a system message.
type Cell struct {
	Context // nil unless the queue's invoker is Proto.Actor's own context; a queue may ask its invoker for any side of that

	queue                                 actor.Mailbox
	invoker                               actor.MessageInvoker
	startup                               startup // nil if the queue takes early messages itself
	isSuspended                           atomic.Bool
	hasDefaultQueue, hasDefaultDispatcher bool
	isNextToContext                       bool // the invoker is Proto.Actor's own context, and no wrapper of it

	watcher        StopWatcher
	interceptor    Interceptor
	hasInterceptor atomic.Bool // publishes interceptor to senders

	// Only the actor's turn uses the rest.
	phase        phase
	isMiddleware bool
	props        **actor.Props      // where the context has its own copy of the Props; nil if the invoker is not that context
	usersChain   actor.ReceiverFunc // the middleware of the Props
}

// Context is Proto.Actor's own context of an actor.
type Context interface {
	actor.Context
	actor.MessageInvoker
	actor.Supervisor
}

type phase uint8

const (
	running  phase = iota
	stopping       // the actor has got Stopping
	ended          // the actor has got Stopped
)

// A StopWatcher hears of the panics that a Cell recovers from, which are otherwise logged.
type StopWatcher interface {
	// PanicInStop runs in the actor's turn, on top of the stack that has panicked.
	PanicInStop(msg, panicked any)
}

// An Interceptor stands in the way of each message of an actor.
type Interceptor interface {
	StopWatcher
	// Post runs in the sender's goroutine. It passes a message on with Cell.Enqueue.
	Post(msg any, isSystem bool)
	// Posted runs in the sender's goroutine, after a user message whose post has begun before Attach.
	Posted()
	// InvokeUser gets a user message from the queue, also after the actor's end. It passes that on with Cell.Deliver.
	InvokeUser(msg any)
	// InvokeSystem gets a system message from the queue. It passes that on with Cell.DeliverSystem.
	InvokeSystem(msg any)
	// InvokeNested gets a message that Proto.Actor makes of a system message: one of the life cycle, or of the stash. It passes that on with
	// Cell.Deliver. In an actor whose spawn function has replaced the Cell, all messages come this way.
	InvokeNested(msg any)
	// Reclaim is Cell.Reclaim.
	Reclaim(msg any) bool
}

// WithCell gives each actor of the Props a Cell. It comes after the option that chooses the mailbox, and may be given twice.
func WithCell(props *actor.Props) { wrapMailbox(props, true) }

// WithCellIfPlain is WithCell, except for a mailbox that makes all repairs itself. It is for actors that get no Attach.
func WithCellIfPlain(props *actor.Props) { wrapMailbox(props, false) }

func wrapMailbox(props *actor.Props, isForAll bool) {
	producer := mailboxOf(props)
	produce := *producer
	*producer = func() actor.Mailbox {
		if produce == nil {
			return &Cell{queue: defaultMailbox(), startup: &primer{}, hasDefaultQueue: true}
		}
		queue := produce()
		_, isCell := queue.(*Cell)
		own, isSelfStarting := queue.(SelfStarting)
		switch {
		case isCell, isSelfStarting && own.FinishesStops() && !isForAll:
			return queue
		case isSelfStarting:
			return &Cell{queue: queue}
		case reflect.TypeOf(queue) == hostMailbox:
			return &Cell{queue: queue, startup: &primer{}}
		}
		return NewCell(queue)
	}
}

// NewCell wraps a queue of any type, for a mailbox that has it inside.
func NewCell(queue actor.Mailbox) *Cell { return &Cell{queue: queue, startup: &gate{}} }

// passOnCells is a spawn middleware that gives a Cell to all descendants.
func passOnCells(next actor.SpawnFunc) actor.SpawnFunc {
	return func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
		own := *props
		WithCellIfPlain(&own)
		PrecedeSpawnMiddleware(&own, passOnCells)
		return next(system, id, &own, parent)
	}
}

// A SelfStarting mailbox takes the messages that come during a spawn by itself.
type SelfStarting interface {
	actor.Mailbox
	actor.MessageInvoker // the mailbox stands between its queue and the actor
	// FinishesStops reports whether it makes the other repairs of a Cell too.
	FinishesStops() bool
	// IsDefault is Cell.IsDefault.
	IsDefault() bool
}

// A Parcel is a message in a wrapper of the Interceptor. It is posted only to a Cell whose IsDefault is true.
type Parcel interface {
	// Contents returns the message with its envelope.
	Contents() *actor.MessageEnvelope
}

// CellOf returns the Cell of an actor, for Attach. Call it in OnInit. If a spawn function has replaced the mailbox, it returns a Cell that is
// only a middleware.
func CellOf(ctx actor.Context, proc actor.Process) *Cell {
	c, isMailbox := MailboxOf(proc).(*Cell)
	if !isMailbox {
		c = &Cell{Context: ctx.(Context), invoker: ctx.(Context)}
	}
	c.ownProps(ctx.(Context))
	if !isMailbox {
		c.setMiddleware(true)
	}
	return c
}

// Attach gives the Cell a watcher, which may be an Interceptor.
func (c *Cell) Attach(watcher StopWatcher) {
	c.watcher = watcher
	c.interceptor, _ = watcher.(Interceptor)
	c.hasInterceptor.Store(c.interceptor != nil)
}

// ownProps gives the context a copy of its Props, before another goroutine can read them.
func (c *Cell) ownProps(ctx Context) {
	c.props = propsOf(ctx)
	if c.props != nil {
		own := **c.props
		*c.props, c.usersChain = &own, *receiverChainOf(&own)
	}
}

// IsDefault reports, after the spawn, whether the user has left the actor's mailbox and dispatcher alone. A post then runs no user code.
func (c *Cell) IsDefault() bool {
	if own, is := c.queue.(SelfStarting); is {
		return own.IsDefault()
	}
	return c.hasDefaultQueue && c.hasDefaultDispatcher
}

// IsMailbox is false for a Cell that is only a middleware.
func (c *Cell) IsMailbox() bool { return c.queue != nil }

// IsSuspended reports whether the queue has been told to give out no user message.
func (c *Cell) IsSuspended() bool { return c.isSuspended.Load() }

var defaultDispatcher = reflect.TypeOf(actor.NewDefaultDispatcher(0))

// RegisterHandlers implements actor.Mailbox.
func (c *Cell) RegisterHandlers(invoker actor.MessageInvoker, dispatcher actor.Dispatcher) {
	c.invoker, c.hasDefaultDispatcher = invoker, reflect.TypeOf(dispatcher) == defaultDispatcher
	var self actor.MessageInvoker = c
	if c.Context, _ = invoker.(Context); c.Context == nil {
		self = struct{ actor.MessageInvoker }{c}
	} else if c.props == nil {
		c.ownProps(c.Context)
	}
	c.isNextToContext = isHostContext(invoker)
	if c.startup != nil {
		c.startup.register(c.queue, dispatcher)
	}
	c.queue.RegisterHandlers(self, dispatcher)
}

// Start implements actor.Mailbox.
func (c *Cell) Start() {
	c.queue.Start()
	if c.startup != nil {
		c.startup.started(c.queue)
	}
}

// UserMessageCount implements actor.Mailbox. It is zero for a Cell that is only a middleware.
func (c *Cell) UserMessageCount() int {
	switch {
	case c.queue == nil:
		return 0
	case c.startup == nil:
		return c.queue.UserMessageCount()
	}
	return c.queue.UserMessageCount() + c.startup.held()
}

// PostUserMessage implements actor.Mailbox.
func (c *Cell) PostUserMessage(msg any) { c.post(msg, false) }

// PostSystemMessage implements actor.Mailbox.
func (c *Cell) PostSystemMessage(msg any) {
	switch msg.(type) {
	case *actor.SuspendMailbox:
		c.isSuspended.Store(true)
	case *actor.ResumeMailbox:
		c.isSuspended.Store(false)
	}
	c.post(msg, true)
}

func (c *Cell) post(msg any, isSystem bool) {
	if c.hasInterceptor.Load() {
		c.interceptor.Post(msg, isSystem)
		return
	}
	c.Enqueue(msg, isSystem)
	if !isSystem && c.hasInterceptor.Load() {
		c.interceptor.Posted()
	}
}

// Enqueue puts a message into the queue, past the Interceptor.
func (c *Cell) Enqueue(msg any, isSystem bool) {
	switch {
	case c.startup == nil && isSystem:
		c.queue.PostSystemMessage(msg)
	case c.startup == nil:
		c.queue.PostUserMessage(msg)
	case isSystem:
		c.startup.postSystem(c.queue, msg)
	case IsStartTouch(msg) && !c.hasDefaultQueue:
		PostWithinLimit(func() { c.startup.postUser(c.queue, msg) })
	default:
		c.startup.postUser(c.queue, msg)
	}
}

// InvokeUserMessage implements actor.MessageInvoker.
func (c *Cell) InvokeUserMessage(msg any) {
	if c.interceptor != nil {
		c.interceptor.InvokeUser(msg)
		return
	}
	c.Deliver(msg)
}

// InvokeQueued has the actor handle a message as if its queue had given it out. Only the actor's turn may call it.
func (c *Cell) InvokeQueued(msg any) {
	var invoker actor.MessageInvoker = c
	if own, is := c.queue.(SelfStarting); is {
		invoker = own
	}
	invoker.InvokeUserMessage(msg)
}

// InvokeSystemMessage implements actor.MessageInvoker.
func (c *Cell) InvokeSystemMessage(msg any) {
	if _, starts := msg.(*actor.Started); starts && c.startup != nil {
		c.startup.beginTurn()
		defer c.startup.endTurn()
	}
	if c.interceptor != nil {
		c.interceptor.InvokeSystem(msg)
		return
	}
	c.DeliverSystem(msg)
}

// EscalateFailure implements actor.MessageInvoker.
func (c *Cell) EscalateFailure(reason, msg any) { c.invoker.EscalateFailure(reason, msg) }

// Reclaim is for a queue that refuses what is left in it at the actor's end. After true, the Interceptor has taken care of the message.
func (c *Cell) Reclaim(msg any) bool { return c.interceptor != nil && c.interceptor.Reclaim(msg) }

// DeliverSystem has Proto.Actor handle a system message.
func (c *Cell) DeliverSystem(msg any) {
	if _, restarts := msg.(*actor.Restart); restarts && c.phase != running {
		return
	}
	if _, starts := msg.(*actor.Started); starts && c.interceptor != nil && c.isNextToContext {
		c.interceptor.InvokeNested(msg) // Proto.Actor would only pass it on, and a middleware would enlarge the context for the actor's life
		return
	}
	_, stops := msg.(*actor.Stop)
	watches := stops || c.phase == stopping || c.interceptor != nil
	if watches && c.props != nil {
		c.setMiddleware(true)
		defer c.setMiddleware(false)
	}
	c.invoker.InvokeSystemMessage(msg)
	if c.phase == ended && c.isSuspended.Load() {
		c.PostSystemMessage(&actor.ResumeMailbox{})
	}
}

// Deliver has the user's middleware and the actor handle a message, as they would without a Cell.
func (c *Cell) Deliver(msg any) {
	if c.isMiddleware {
		defer c.setChain(*receiverChainOf(*c.props), true)
		c.setMiddleware(false)
	}
	if c.phase != running {
		defer c.recoverInStop(msg)
	}
	c.invoker.InvokeUserMessage(msg)
}

func (c *Cell) setMiddleware(is bool) {
	if is {
		c.setChain(c.receiveNested, true)
	} else {
		c.setChain(c.usersChain, false)
	}
}

func (c *Cell) setChain(chain actor.ReceiverFunc, isOwn bool) {
	c.isMiddleware, *receiverChainOf(*c.props) = isOwn, chain
}

func (c *Cell) receiveNested(_ actor.ReceiverContext, envelope *actor.MessageEnvelope) {
	msg := envelope.Message
	switch msg.(type) {
	case *actor.Stopping:
		c.phase = stopping
	case *actor.Stopped:
		c.phase = ended
	}
	if envelope.Sender != nil || envelope.Header != nil {
		msg = envelope
	}
	if c.interceptor != nil {
		c.interceptor.InvokeNested(msg)
		return
	}
	c.Deliver(msg)
}

func (c *Cell) recoverInStop(msg any) {
	switch v := recover(); {
	case v == nil:
	case c.watcher != nil:
		c.watcher.PanicInStop(msg, v)
	default:
		c.ActorSystem().Logger().Warn("an actor has panicked after it began to stop",
			slog.String("actor", c.Self().GetId()), slog.Any("panic", v), slog.String("stack", string(debug.Stack())))
	}
}
