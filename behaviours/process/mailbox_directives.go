package process

import (
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
)

// WithEscalation lets the supervisor strategy of a plain parent handle every abnormal end of an actor made with Props as it handles a panic:
// an Exit with an error, a failed Init, a supervisor that gives up. The strategy's decider gets the exit reason. Without the option such an
// actor is only logged and stopped. It has no effect on an actor without a parent, or below a supervisor of package supervisor.
// A parent that stops or restarts outranks it: see Machine.Stop.
func WithEscalation() actor.PropsOption {
	return actor.WithOnInit(func(ctx actor.Context) {
		if l, ours := lifeOf(ctx); ours {
			l.escalates = true
		}
	})
}

// directives is what a mailbox remembers, across incarnations, to follow the strategy of a plain parent.
type directives struct {
	escalates  bool // the actor has WithEscalation
	mustEnd    bool // the machine has deferred a stop that no restart may undo
	stopping   bool // protoactor has begun to stop the actor
	restarting bool // protoactor has begun a restart, and has not resumed the mailbox yet
	fed        bool // the present incarnation has been given a message

	hasFinalStop atomic.Bool          // a stop has been posted that is not the machine's own
	begun        atomic.Pointer[life] // the latest incarnation that has begun; others than the actor read only what begin has set
}

// resumed is queued before each ResumeMailbox, which the queues of protoactor keep to themselves.
type resumed struct{}

// noteStop runs in the goroutine that posts a stop. The stop of a parent is final, because a parent that stops or restarts waits for the
// end. One by PID may be the machine's own, on its way to a failure.
func (m *mailbox) noteStop() {
	if l := m.begun.Load(); l == nil || !hostapi.TakeStopMark(l.plane.system, l.self, l.proc) {
		m.hasFinalStop.Store(true)
	}
}

// deferStop offers a stop to the machine, and reports whether that has taken it.
func (m *mailbox) deferStop(a alive) bool {
	if !a.stop(m.ctx) {
		return false
	}
	m.mustEnd = a.obeysStop() || m.hasFinalStop.Load()
	return true
}

// escalate makes a failure of an abnormal Exit, in place of its stop. It reports whether it has.
func (m *mailbox) escalate(a alive) bool {
	l := a.lifeOf()
	hasPlainParent := !l.orphan && !l.nursed
	mayEscalate := m.escalates && hasPlainParent && !m.mustEnd
	if !mayEscalate || l.phase != exiting || EndingOf(l.reason) != Abnormal {
		return false
	}
	a.end(l.reason)
	l.plane.fire(l.proc, l.reason)
	m.EscalateFailure(l.reason, nil)
	return true
}

// resume carries out ResumeDirective. The failed incarnation has run Terminate, so a new one takes the next message. If it has failed
// before its first message, the actor stops: that directive has no limit, and the next start would fail likewise.
func (m *mailbox) resume(l *life) {
	switch {
	case m.restarting: // a restart ends with a ResumeMailbox of its own
		m.restarting = false
	case m.stopping || l.phase != ended:
	case m.fed:
		m.PostSystemMessage(&actor.SuspendMailbox{})
		m.PostSystemMessage(&actor.Restart{})
	default:
		m.ctx.Stop(l.self)
	}
}
