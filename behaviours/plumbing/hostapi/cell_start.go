package hostapi

import (
	"reflect"
	"sync"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
)

// hostMailbox is the type of all mailboxes of package actor, whatever their queue.
var hostMailbox = reflect.TypeOf(actor.Unbounded()())

// A startup lets a queue take messages while its actor is being spawned. Proto.Actor registers the name before it connects the mailbox.
type startup interface {
	register(queue actor.Mailbox, dispatcher actor.Dispatcher) // before the queue gets its handlers
	started(queue actor.Mailbox)                               // after the queue's Start
	postUser(queue actor.Mailbox, msg any)
	postSystem(queue actor.Mailbox, msg any)
	beginTurn() // before and after the actor handles Started
	endTurn()
	held() int // the user messages that the queue has not got yet
}

// A primer is the startup of Proto.Actor's own mailboxes. It queues Started before any other message, and holds the run that Started asks
// for. The mailbox then counts as running, so senders only add to its queue, with that queue's own order and bound. The run begins when the
// spawn posts its own Started.
//
// Without an early message, nothing is queued before RegisterHandlers. So a mailbox's middleware sees nothing of a spawn that fails.
type primer struct {
	primed     sync.Once
	run        func()
	dispatcher actor.Dispatcher
	hasBegun   bool // the spawn has posted its Started
}

func (p *primer) prime(queue actor.Mailbox) {
	p.primed.Do(func() {
		queue.RegisterHandlers(nil, p)
		queue.PostSystemMessage(&actor.Started{})
	})
}

// Schedule implements actor.Dispatcher: it keeps the mailbox's first run for later.
func (p *primer) Schedule(run func()) { p.run = run }

// Throughput implements actor.Dispatcher. A mailbox asks for it only while it runs, and has the real dispatcher by then.
func (*primer) Throughput() int { return 0 }

func (p *primer) register(queue actor.Mailbox, dispatcher actor.Dispatcher) {
	p.prime(queue)
	p.dispatcher = dispatcher
}

func (p *primer) postUser(queue actor.Mailbox, msg any) {
	p.prime(queue)
	queue.PostUserMessage(msg)
}

func (p *primer) postSystem(queue actor.Mailbox, msg any) {
	p.prime(queue)
	if _, starts := msg.(*actor.Started); !starts || p.hasBegun {
		queue.PostSystemMessage(msg)
		return
	}
	run := p.run
	p.run, p.hasBegun = nil, true
	if run != nil { // a mailbox that its producer uses again may still be running
		p.dispatcher.Schedule(run)
	}
}

func (*primer) started(actor.Mailbox) {}
func (*primer) beginTurn()            {}
func (*primer) endTurn()              {}
func (*primer) held() int             { return 0 }

// A gate is the startup of any other queue. It holds early messages until Started is queued. It assumes nothing of the queue: a post may
// block, or run the actor. So it posts nothing under its lock, and leaves the user's messages to a goroutine, since a full queue must not
// block the parent.
type gate struct {
	isOpen atomic.Bool // all messages pass

	mu           sync.Mutex
	hasStarted   bool     // system messages pass
	hasHadTurn   bool     // the actor has handled Started
	isQuick      bool     // the actor has done so within the spawn, as one does that runs in its sender's goroutine
	isPosting    bool     // passOn is in a post
	user, system []func() // each posts one held message
}

func (*gate) register(actor.Mailbox, actor.Dispatcher) {}

func (g *gate) postUser(queue actor.Mailbox, msg any) {
	if g.isOpen.Load() || !g.holdUser(queue, msg) {
		queue.PostUserMessage(msg)
	}
}

// holdUser puts a message behind the held ones. After the start, its sender waits until it is posted, and so meets the queue's own bound.
// It does not if a post of passOn may be running the actor, which would wait for itself. Such a post has left the queue empty.
func (g *gate) holdUser(queue actor.Mailbox, msg any) (isHeld bool) {
	posted, isEmpty := make(chan struct{}), queue.UserMessageCount() <= 0
	g.mu.Lock()
	if g.isOpen.Load() {
		g.mu.Unlock()
		return false
	}
	g.user = append(g.user, func() {
		defer close(posted)
		queue.PostUserMessage(msg)
	})
	mayBeActor := g.isQuick && g.isPosting && isEmpty
	waits := g.hasStarted && !mayBeActor
	g.mu.Unlock()
	if waits {
		<-posted
	}
	return true
}

func (g *gate) postSystem(queue actor.Mailbox, msg any) {
	_, starts := msg.(*actor.Started)
	if starts || g.isOpen.Load() || !g.holdSystem(queue, msg) {
		queue.PostSystemMessage(msg)
	}
}

func (g *gate) holdSystem(queue actor.Mailbox, msg any) (isHeld bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.hasStarted {
		g.system = append(g.system, func() { queue.PostSystemMessage(msg) })
	}
	return !g.hasStarted
}

// started passes the held messages on. Started is queued by now.
func (g *gate) started(actor.Mailbox) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.isQuick = g.hasHadTurn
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
		g.isPosting = true
		func() {
			g.mu.Unlock()
			defer g.mu.Lock()
			post()
		}()
		g.isPosting = false
	}
	*held = nil
}

// beginTurn opens a gate that has held nothing. A synchronous actor then handles its own messages within the spawn.
func (g *gate) beginTurn() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.user == nil && g.system == nil { // passOn leaves an empty slice during its last post
		g.hasStarted = true
		g.isOpen.Store(true)
	}
}

func (g *gate) endTurn() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.hasHadTurn = true
}

func (g *gate) held() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.user)
}
