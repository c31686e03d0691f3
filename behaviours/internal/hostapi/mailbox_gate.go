package hostapi

import (
	"bytes"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
)

// Gate primes a mailbox of any type, by holding early messages until Started is queued.
func Gate(mailbox actor.Mailbox) Drainable { return &gate{Mailbox: mailbox} }

// A gate assumes nothing of its mailbox: a post may block, or run the actor. So it posts nothing under its lock, and leaves the user's
// messages to a goroutine, since a full queue must not block the parent.
type gate struct {
	Primed
	actor.Mailbox
	suspension
	isOpen atomic.Bool // all messages pass

	mu           sync.Mutex
	hasStarted   bool     // system messages pass
	user, system []func() // each posts one held message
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
	if isStartTouch(msg) {
		PostWithinLimit(func() { g.postUser(msg) })
		return
	}
	g.postUser(msg)
}

func (g *gate) postUser(msg any) {
	if g.isOpen.Load() || !g.holdUser(msg) {
		g.Mailbox.PostUserMessage(msg)
	}
}

// holdUser puts a message behind the held ones. After the start, its sender waits until it is posted, and so meets the mailbox's own bound.
func (g *gate) holdUser(msg any) (isHeld bool) {
	posted := make(chan struct{})
	g.mu.Lock()
	if g.isOpen.Load() {
		g.mu.Unlock()
		return false
	}
	g.user = append(g.user, func() {
		defer close(posted)
		g.Mailbox.PostUserMessage(msg)
	})
	hasStarted := g.hasStarted
	g.mu.Unlock()
	if hasStarted && !isRunByPassOn() {
		<-posted
	}
	return true
}

// isRunByPassOn reports whether the caller is an actor that runs in its sender's goroutine, and whose sender is passOn. It would wait for itself.
func isRunByPassOn() bool { return bytes.Contains(debug.Stack(), []byte("hostapi.(*gate).passOn(")) }

// PostSystemMessage implements actor.Mailbox.
func (g *gate) PostSystemMessage(msg any) {
	g.follow(msg)
	_, starts := msg.(*actor.Started)
	if starts || g.isOpen.Load() || !g.holdSystem(msg) {
		g.Mailbox.PostSystemMessage(msg)
	}
}

func (g *gate) holdSystem(msg any) (isHeld bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.hasStarted {
		g.system = append(g.system, func() { g.Mailbox.PostSystemMessage(msg) })
	}
	return !g.hasStarted
}

// Start implements actor.Mailbox. Started is queued by now.
func (g *gate) Start() {
	g.Mailbox.Start()
	g.mu.Lock()
	defer g.mu.Unlock()
	g.passOn(&g.system)
	g.hasStarted = true
	if len(g.user) == 0 {
		g.isOpen.Store(true)
		return
	}
	go func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.passOn(&g.user)
		g.isOpen.Store(true)
	}()
}

// passOn posts held messages until none is left. It needs the lock, and releases it for each post.
func (g *gate) passOn(held *[]func()) {
	for len(*held) > 0 {
		post := (*held)[0]
		*held = (*held)[1:]
		func() {
			g.mu.Unlock()
			defer g.mu.Lock()
			post()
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
