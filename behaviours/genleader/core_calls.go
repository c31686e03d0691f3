package genleader

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// keepQueued is how many settled calls may stand in the queue before they are taken out.
const keepQueued = 1000

func (c *core) call(ev called) {
	if ev.cast {
		c.cast(ev.request)
		return
	}
	if c.phase == Departed {
		c.emit(resolve{seq: ev.seq, err: ErrStopped})
		return
	}
	if ev.only != 0 && (c.phase != Leading || c.term != ev.only) {
		c.emit(resolve{seq: ev.seq, err: ErrNoLeader})
		return
	}
	if !c.book.admit(ev.seq, &pendingCall{request: ev.request, deadline: ev.deadline, only: ev.only}) {
		c.emit(resolve{seq: ev.seq, err: ErrOverloaded})
		return
	}
	c.book.queue = append(c.book.queue, ev.seq)
	c.sooner(callsAt, ev.deadline)
}

// pump sends what waits for a leader, oldest first.
func (c *core) pump() {
	if c.mayPump() {
		c.sendCalls()
	}
}

func (c *core) mayPump() bool {
	if len(c.book.queue) == 0 || c.leader == 0 || c.now.Before(c.at[pumpAt]) || (c.phase != Leading && c.phase != Following) {
		return false
	}
	if c.phase == Following && !c.peers.reaches(c.members.names[c.leader], c.leader) {
		return false
	}
	// Those of an earlier term come first, and whether they must be repeated shows with the sync of this term.
	return c.book.lastSent == 0 || c.book.lastSent >= c.term || c.book.oldestSent(c.term) >= c.term
}

func (c *core) sendCalls() {
	queue := c.book.queue
	c.book.queue = queue[:0] // settle may have it made shorter
	for _, seq := range queue {
		call, waits := c.book.calls[seq]
		if !waits || call.sentTerm != 0 {
			continue
		}
		if call.only != 0 && call.only != c.term {
			c.settle(seq)
			continue
		}
		call.sentTerm = c.term
		c.book.lastSent = c.term
		if c.phase == Leading {
			c.emit(&ask{term: c.term, from: From{Member: c.self, Seq: seq}, request: call.request})
			continue
		}
		c.post(c.members.names[c.leader], &wire.Packet{What: &wire.Packet_Call{Call: &wire.Call{Term: c.term, Seq: seq, Request: call.request}}})
	}
}

// resubmit queues again, in their order, the calls of earlier terms that are still unanswered. The new leader's sync is
// applied, so they were never done (see pendingCall). A call bound to its term fails with ErrNoLeader instead.
func (c *core) resubmit(term uint64) {
	for _, seq := range slices.Sorted(maps.Keys(c.book.calls)) {
		call := c.book.calls[seq]
		if call.sentTerm == 0 || call.sentTerm >= term {
			continue
		}
		call.sentTerm = 0
		if call.only != 0 {
			c.settle(seq)
			continue
		}
		c.book.queue = append(c.book.queue, seq)
	}
	slices.Sort(c.book.queue)
}

// settle ends a wait: before its deadline because the caller gave up, or at it.
func (c *core) settle(seq uint64) {
	call, waits := c.book.calls[seq]
	if !waits {
		return
	}
	c.book.forgetCall(seq)
	if len(c.book.queue) > 2*len(c.book.calls)+keepQueued {
		c.book.queue = slices.DeleteFunc(c.book.queue, func(seq uint64) bool { _, waits := c.book.calls[seq]; return !waits })
	}
	err := ErrNoLeader
	if call.sentTerm != 0 {
		err = ErrUncertain
	}
	c.emit(resolve{seq: seq, err: err})
}

func (c *core) expireCalls() {
	for _, seq := range slices.Sorted(maps.Keys(c.book.calls)) {
		if deadline := c.book.calls[seq].deadline; c.now.Before(deadline) {
			c.sooner(callsAt, deadline)
		} else {
			c.settle(seq)
		}
	}
}

// loseCalls ends every wait whose outcome can no longer be seen here.
func (c *core) loseCalls() {
	for _, seq := range slices.Sorted(maps.Keys(c.book.calls)) {
		if c.book.calls[seq].sentTerm != 0 || c.phase == Departed {
			c.settle(seq)
		}
	}
}

func (c *core) cast(request []byte) {
	switch {
	case c.phase == Leading:
		c.emit(&ask{term: c.term, request: request, cast: true})
	case c.phase == Following:
		c.post(c.members.names[c.leader], &wire.Packet{What: &wire.Packet_Cast{Cast: &wire.Cast{Term: c.term, Request: request}}})
	}
}

// answer brings an answer to the member of the caller, which may be this one.
func (c *core) answer(to From, a *wire.Answered) {
	a.Term = c.term
	if to.Member == c.self {
		c.answered(a)
	} else {
		c.postTo(to.Member, &wire.Packet{What: &wire.Packet_Answered{Answered: a}})
	}
}

// answered takes the answer of the leader that the call was sent to last. An earlier one does not know what became of it.
func (c *core) answered(a *wire.Answered) {
	if call, waits := c.book.calls[a.GetSeq()]; !waits || call.sentTerm != a.GetTerm() {
		return
	}
	c.book.forgetCall(a.GetSeq())
	switch {
	case a.GetOverloaded():
		c.emit(resolve{seq: a.GetSeq(), err: ErrOverloaded})
	case a.GetStopped() == noLeaderCall:
		c.emit(resolve{seq: a.GetSeq(), err: fmt.Errorf("%w: %s", ErrUnsupported, noLeaderCall)})
	case a.GetStopped() == largeAnswer:
		c.emit(resolve{seq: a.GetSeq(), err: fmt.Errorf("%w: %s", ErrTooLarge, largeAnswer)})
	case a.GetStopped() != "":
		c.emit(resolve{seq: a.GetSeq(), err: fmt.Errorf("%w: %s", ErrLeaderStopped, a.GetStopped())})
	default:
		c.emit(resolve{seq: a.GetSeq(), reply: a.GetReply()})
	}
}
