package hostapi

import (
	"sync"

	"github.com/asynkron/protoactor-go/actor"
)

// A customMailbox primes a mailbox of the user's own type. Such a mailbox may start a goroutine when it gets its handlers, or depend on
// their types. So it gets them only once, and they are stand-ins only if a message has come first.
type customMailbox struct {
	Primed
	actor.Mailbox
	registered sync.Once
	standIn    *standIn // nil without an early message
}

func (m *customMailbox) registerEarly() {
	m.registered.Do(func() {
		m.standIn = &standIn{connected: make(chan struct{})}
		m.Mailbox.RegisterHandlers(m.standIn, m.standIn)
	})
}

// RegisterHandlers implements actor.Mailbox.
func (m *customMailbox) RegisterHandlers(invoker actor.MessageInvoker, dispatcher actor.Dispatcher) {
	c, isContext := invoker.(actor.Context)
	invoker = &starter{MessageInvoker: WithDrain(invoker, m.Mailbox)}
	if isContext {
		invoker = contextInvoker{c, invoker}
	}
	m.registered.Do(func() { m.Mailbox.RegisterHandlers(invoker, dispatcher) })
	if m.standIn != nil {
		m.standIn.connect(invoker, dispatcher)
	}
}

// PostUserMessage implements actor.Mailbox.
func (m *customMailbox) PostUserMessage(msg any) {
	m.registerEarly()
	m.Mailbox.PostUserMessage(msg)
}

// PostSystemMessage implements actor.Mailbox.
func (m *customMailbox) PostSystemMessage(msg any) {
	m.registerEarly()
	m.Mailbox.PostSystemMessage(msg)
}

// A contextInvoker is the actor's context too, as Proto.Actor's own invoker is.
type contextInvoker struct {
	actor.Context
	actor.MessageInvoker
}

// A starter gives an actor its Started before any message that has overtaken it in the queue.
type starter struct {
	actor.MessageInvoker
	hasStarted bool
}

func (s *starter) start() {
	if !s.hasStarted {
		s.hasStarted = true
		s.MessageInvoker.InvokeSystemMessage(&actor.Started{})
	}
}

// InvokeSystemMessage implements actor.MessageInvoker.
func (s *starter) InvokeSystemMessage(msg any) {
	if _, starts := msg.(*actor.Started); !starts {
		defer s.MessageInvoker.InvokeSystemMessage(msg) // a panic at the start must not lose a Watch or a Stop
	}
	s.start()
}

// InvokeUserMessage implements actor.MessageInvoker.
func (s *starter) InvokeUserMessage(msg any) {
	s.start()
	s.MessageInvoker.InvokeUserMessage(msg)
}

// A standIn is an invoker and a dispatcher that are not known yet.
type standIn struct {
	connected chan struct{}
	invoker   actor.MessageInvoker // set before connected is closed

	mu         sync.Mutex
	dispatcher actor.Dispatcher
	heldRuns   []func()
}

func (s *standIn) connect(invoker actor.MessageInvoker, dispatcher actor.Dispatcher) {
	s.mu.Lock()
	runs := s.heldRuns
	s.invoker, s.dispatcher, s.heldRuns = invoker, dispatcher, nil
	s.mu.Unlock()
	close(s.connected)
	for _, run := range runs {
		dispatcher.Schedule(run)
	}
}

// Schedule implements actor.Dispatcher.
func (s *standIn) Schedule(run func()) {
	s.mu.Lock()
	dispatcher := s.dispatcher
	if dispatcher == nil {
		s.heldRuns = append(s.heldRuns, run)
	}
	s.mu.Unlock()
	if dispatcher != nil {
		dispatcher.Schedule(run)
	}
}

// defaultThroughput is that of Proto.Actor's default dispatcher.
const defaultThroughput = 300

// Throughput implements actor.Dispatcher.
func (s *standIn) Throughput() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.dispatcher == nil {
		return defaultThroughput
	}
	return s.dispatcher.Throughput()
}

// await blocks only a mailbox that runs its actor without the dispatcher, and only for the rest of the spawn.
func (s *standIn) await() actor.MessageInvoker {
	<-s.connected
	return s.invoker
}

// InvokeSystemMessage implements actor.MessageInvoker.
func (s *standIn) InvokeSystemMessage(msg any) { s.await().InvokeSystemMessage(msg) }

// InvokeUserMessage implements actor.MessageInvoker.
func (s *standIn) InvokeUserMessage(msg any) { s.await().InvokeUserMessage(msg) }

// EscalateFailure implements actor.MessageInvoker.
func (s *standIn) EscalateFailure(reason, msg any) { s.await().EscalateFailure(reason, msg) }
