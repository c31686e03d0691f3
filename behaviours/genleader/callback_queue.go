package genleader

import (
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/requests"
)

// A Pipelined behaviour decides in FromLeader, and not from its state in the leader's other callbacks. The leader then takes the next
// call while broadcasts are under way, and many share one round to the majority. Without it, each callback of the leader waits until
// the broadcasts before it are applied.
type Pipelined interface {
	Behaviour
	// DecidesInFromLeader only marks the behaviour. It is never called.
	DecidesInFromLeader()
}

// maxCallWait is how long a leader call waits for the broadcasts before it. Then it is refused: a leader that is asked more than it can
// do would otherwise work only for callers who have given up.
const maxCallWait = patience

// A callbackQueue makes every callback of a leader see the broadcasts of those before it.
//
//  1. A callback runs only while no broadcast is between the behaviour and the core (unheard), or between the core and FromLeader
//     (core.stateIsCurrent).
//  2. Callbacks run in the order in which they came, but Elected of a new term runs first.
//  3. Callbacks of a term that has ended are dropped. The callers' members repeat their calls at the next leader, which also reports
//     members that are down and greets joiners. Messages for the local instance are never dropped.
type callbackQueue struct {
	enabled bool
	unheard bool // the behaviour has broadcast or stopped, and the core has not heard of it
	waiting []queuedCallback
	bytes   uint64 // of the leader calls and casts in waiting
}

type queuedCallback struct {
	term  uint64 // zero: for the local instance, whoever leads
	since time.Time
	ask   *ask   // a leader call or cast,
	run   func() // or any other callback
}

// queueAsk runs a leader call or cast in its turn.
func (s *shell) queueAsk(a *ask) {
	q := &s.callbacks
	if a.caller == (Member{}) && !a.cast { // a held call comes a second time
		a.caller = s.steward.caller(a.from)
	}
	switch {
	case s.steward.holds(a):
	case !q.enabled:
		s.ask(a)
	case q.bytes+requests.Cost(a.request) > requests.MaxBytes:
		s.refuse(a)
	default:
		q.bytes += requests.Cost(a.request)
		q.waiting = append(q.waiting, queuedCallback{term: a.term, since: s.core.now, ask: a})
	}
}

// queueCallBack runs what callBack does in its turn.
func (s *shell) queueCallBack(e effect) {
	q := &s.callbacks
	if !q.enabled {
		s.callBack(e)
		return
	}
	next, at := queuedCallback{run: func() { s.callBack(e) }}, len(q.waiting)
	switch e := e.(type) {
	case elected:
		next.term = e.term
		if e.joiner == nil {
			at = 0
		}
	case memberDown:
		next.term = e.term
	}
	q.waiting = slices.Insert(q.waiting, at, next)
}

// queueLocal runs what serve does in its turn. It is called between the steps of the core.
func (s *shell) queueLocal(msg any) {
	q := &s.callbacks
	if !q.enabled {
		s.serve(msg)
		return
	}
	q.waiting = append(q.waiting, queuedCallback{run: func() { s.serve(msg) }})
	s.runCallbacks()
}

// runCallbacks runs queued callbacks until one broadcasts.
func (s *shell) runCallbacks() {
	q := &s.callbacks
	for len(q.waiting) > 0 && !q.unheard && s.core.stateIsCurrent() {
		next := q.waiting[0]
		q.waiting[0], q.waiting = queuedCallback{}, q.waiting[1:]
		if next.ask != nil {
			q.bytes -= requests.Cost(next.ask.request)
		}
		switch {
		case next.term != 0 && next.term != s.core.leadingTerm():
		case next.ask == nil:
			next.run()
		case !next.ask.cast && s.core.now.Sub(next.since) > maxCallWait:
			s.refuse(next.ask)
		default:
			s.ask(next.ask)
		}
	}
}

// refuse tells a caller that too much is waiting. A cast whose sender hears nothing is counted here.
func (s *shell) refuse(a *ask) {
	if a.from == (From{}) {
		s.group.inbox.dropped.Add(1)
		return
	}
	s.said(handled{term: a.term, from: a.from, answer: Answer{refusal: ErrOverloaded}})
}
