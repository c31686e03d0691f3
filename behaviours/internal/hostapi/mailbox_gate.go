package hostapi

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// Gate primes a mailbox of any type, by holding early messages until Started is queued.
func Gate(mailbox actor.Mailbox) actor.Mailbox { return &gate{Mailbox: mailbox} }

// A gate assumes nothing of its mailbox: a post may block, or run the actor. So it posts nothing under its lock, and leaves the user's
// messages to a goroutine, since a full queue must not block the parent.
type gate struct {
	Primed
	actor.Mailbox
	isOpen      atomic.Bool // all messages pass
	isSuspended atomic.Bool

	mu           sync.Mutex
	hasStarted   bool // system messages pass
	user, system []any
}

// RegisterHandlers implements actor.Mailbox.
func (g *gate) RegisterHandlers(invoker actor.MessageInvoker, dispatcher actor.Dispatcher) {
	c, isContext := invoker.(actor.Context)
	invoker = opener{WithDrain(invoker, g), g}
	if isContext {
		invoker = contextInvoker{c, invoker}
	}
	g.Mailbox.RegisterHandlers(invoker, dispatcher)
}

// PostUserMessage implements actor.Mailbox.
func (g *gate) PostUserMessage(msg any) {
	if g.isOpen.Load() || !g.holdUser(msg) {
		g.Mailbox.PostUserMessage(msg)
	}
}

// heldPerPause is the number of held messages for which a sender pauses one millisecond. That stands in for the bound of a full queue.
// The sender cannot wait for room, because it may be the actor, run by passOn.
const heldPerPause = 1024

func (g *gate) holdUser(msg any) (isHeld bool) {
	g.mu.Lock()
	isHeld = !g.isOpen.Load()
	if isHeld {
		g.user = append(g.user, msg)
	}
	pauses, hasStarted := len(g.user)/heldPerPause, g.hasStarted
	g.mu.Unlock()
	if hasStarted {
		time.Sleep(time.Duration(pauses) * time.Millisecond)
	}
	return isHeld
}

// PostSystemMessage implements actor.Mailbox.
func (g *gate) PostSystemMessage(msg any) {
	switch msg.(type) {
	case *actor.Started:
		g.Mailbox.PostSystemMessage(msg)
		return
	case *actor.SuspendMailbox:
		g.isSuspended.Store(true)
	case *actor.ResumeMailbox:
		g.isSuspended.Store(false)
	}
	if g.isOpen.Load() || !g.holdSystem(msg) {
		g.Mailbox.PostSystemMessage(msg)
	}
}

func (g *gate) holdSystem(msg any) (isHeld bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.hasStarted {
		g.system = append(g.system, msg)
	}
	return !g.hasStarted
}

// Start implements actor.Mailbox. Started is queued by now.
func (g *gate) Start() {
	g.Mailbox.Start()
	g.mu.Lock()
	defer g.mu.Unlock()
	g.passOn(&g.system, g.Mailbox.PostSystemMessage)
	g.hasStarted = true
	if len(g.user) == 0 {
		g.isOpen.Store(true)
		return
	}
	go func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.passOn(&g.user, g.Mailbox.PostUserMessage)
		g.isOpen.Store(true)
	}()
}

// passOn posts held messages until none is left. It needs the lock, and releases it for each post.
func (g *gate) passOn(held *[]any, post func(any)) {
	for len(*held) > 0 {
		msg := (*held)[0]
		*held = (*held)[1:]
		func() {
			g.mu.Unlock()
			defer g.mu.Lock()
			post(msg)
		}()
	}
	*held = nil
}

// UserMessageCount implements actor.Mailbox.
func (g *gate) UserMessageCount() int {
	queued := g.Mailbox.UserMessageCount()
	g.mu.Lock()
	defer g.mu.Unlock()
	return queued + len(g.user)
}

// An opener opens a gate that has held nothing when its actor starts. A synchronous actor then handles its own messages within the spawn.
type opener struct {
	actor.MessageInvoker
	gate *gate
}

// InvokeSystemMessage implements actor.MessageInvoker.
func (o opener) InvokeSystemMessage(msg any) {
	if g := o.gate; !g.isOpen.Load() {
		g.mu.Lock()
		if g.user == nil && g.system == nil { // passOn leaves an empty slice during its last post
			g.hasStarted = true
			g.isOpen.Store(true)
		}
		g.mu.Unlock()
	}
	o.MessageInvoker.InvokeSystemMessage(msg)
}

// A contextInvoker is the actor's context too, as Proto.Actor's own invoker is.
type contextInvoker struct {
	actor.Context
	actor.MessageInvoker
}
