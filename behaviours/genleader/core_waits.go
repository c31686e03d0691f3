package genleader

import (
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// callBook is the account of leader calls: this member's own, and those that wait for a new leader here.
type callBook struct {
	calls        map[uint64]*pendingCall
	queue        []uint64 // sequence numbers of pending calls, oldest first
	lastSent     uint64   // the term that calls were sent in last
	backlog      []*ask   // calls that reached a leader which is still electing
	callBytes    uint64   // that these count
	backlogBytes uint64   // that these count
}

// pendingCall is a local caller's leader call. Once it was sent to the leader of a term it is done in that term or
// never: a call names the term it is for, and whatever that term's leader appended lies in the log before the next
// leader's sync. So a call that has not come back when that sync is applied was not done, and is sent again.
type pendingCall struct {
	request  []byte
	deadline time.Time
	only     uint64 // zero: any term's leader will do
	sentTerm uint64 // zero: not sent yet
}

// What waits here is bounded, whoever makes it wait. The log has its own bounds (trimLog), raft bounds what is under way
// to each member and what waits for a majority, a stream its window. The rest is below: calls
// of this member's own, and calls that reach a leader too early.

const (
	maxPending   = 64 << 20 // bytes of this member's own calls that wait for their answers
	maxBacklog   = 64 << 20 // bytes of calls that wait until a new leader serves
	callOverhead = 256      // that a waiting call counts beside its request
)

func callCost(request []byte) uint64 { return uint64(len(request)) + callOverhead }

// admit keeps a call until it is answered. It says whether there was room.
func (b *callBook) admit(seq uint64, call *pendingCall) bool {
	if b.callBytes+callCost(call.request) > maxPending {
		return false
	}
	b.calls[seq] = call
	b.callBytes += callCost(call.request)
	return true
}

// forgetCall says whether a local caller still waits for seq, and takes it from the list.
func (b *callBook) forgetCall(seq uint64) bool {
	call, waits := b.calls[seq]
	if waits {
		delete(b.calls, seq)
		b.callBytes -= callCost(call.request)
	}
	return waits
}

// shelve keeps a call until this new leader serves. It says whether there was room.
func (b *callBook) shelve(a *ask) bool {
	if b.backlogBytes+callCost(a.request) > maxBacklog {
		return false
	}
	b.backlogBytes += callCost(a.request)
	b.backlog = append(b.backlog, a)
	return true
}

func (b *callBook) clearBacklog() { b.backlog, b.backlogBytes = nil, 0 }

// oldestSent is the earliest term that calls which did not come back were sent in, or now.
func (b *callBook) oldestSent(now uint64) uint64 {
	oldest := now
	for _, call := range b.calls {
		if call.sentTerm != 0 {
			oldest = min(oldest, call.sentTerm)
		}
	}
	if oldest == now {
		b.lastSent = now // so that this is not counted again
	}
	return oldest
}

// readers are this member's own, in the order they came.
type readers struct {
	waiting []reader
	asks    uint64   // number of the latest ask; they rise for the life of the process
	asking  bool     // its answer is on its way
	leader  uint64   // whom it was sent to
	term    uint64   // and in which term
	behind  []reader // have their answer, and what it names is not applied here yet
}

type reader struct {
	seq   uint64
	ask   uint64 // the first ask that this reader was in; zero: none yet
	index uint64 // of raft, from which it may read
}

// A gathering is a local caller's question to the instances of all candidates. Each answers once, or fails: its process
// or the link to it ends, or the caller waits no longer.
type gathering struct {
	waits map[Member]bool
	Answers
}

// transfers is the account of leadership that is handed over by command or by rank.
type transfers struct {
	asked     map[uint64]*transferWait
	appointed uint64   // the term in which this member is meant to lead
	before    []Member // who have handed over by rank to make it so; none: by command
}

// A transferWait is a local caller's command to hand over leadership.
type transferWait struct {
	name   string
	asked  bool
	leader uint64 // whom, in which term
	term   uint64
}

// giveUp is where this member stands in giving up its vote.
type giveUp struct {
	wanted bool
	number uint64    // of the time
	since  time.Time // when the time began
	done   bool
	seqs   []uint64 // callers who wait
	why    string   // it is not done, as the leader says
	again  time.Time
}

// told is the number that this member tells its leader; zero: it keeps its vote.
func (g *giveUp) told() uint64 {
	if !g.wanted {
		return 0
	}
	return g.number
}

// heard takes what a leader's heartbeat says of this member's vote.
func (g *giveUp) heard(b *wire.Heartbeat) {
	if g.wanted {
		g.why, g.done = b.GetWithheld(), g.done || b.GetReleased() == g.number
	}
}
