package requests

import (
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

const (
	// MaxBytes bounds each list of calls that wait.
	MaxBytes = 64 << 20

	callOverhead = 256  // bytes that a waiting call counts beside its request
	castOverhead = 32   // less, since nothing holds back a burst of casts
	keepQueued   = 1000 // ended calls that may stand in the queue before they are taken out
)

// Cost returns how many bytes a waiting call counts.
func Cost(request []byte) uint64 { return uint64(len(request)) + callOverhead }

// castsEndEvery is the least time between two deadlines of casts, so that Expire does not search for each of thousands.
const castsEndEvery = time.Second

// Calls are a member's own leader calls and casts.
//
// A call that was sent to the leader of a term is done in that term or never: it names the term, and whatever that term's leader
// appended lies in the log before the next leader's opening. So a call that has not come back when that opening is applied was not
// done, and is sent again. The exception is a call that the log marks as Taken.
type Calls struct {
	pending   map[uint64]*pendingCall
	bytes     uint64   // the Cost of all pending calls
	castBytes uint64   // the room that casts take, apart from that of calls
	queue     []uint64 // calls to be sent, oldest first
	lastSent  uint64   // the term that calls were sent in last

	expireAt    time.Time // no call ends before
	pausedUntil time.Time // no call is sent before
	castsEndAt  time.Time // the deadline of the latest cast
}

// A Call is a request for the leader.
type Call struct {
	Seq      uint64
	Request  []byte
	Deadline time.Time
	// OnlyTerm, unless it is zero, is the only term in which the call may be done.
	OnlyTerm uint64
	// Session, unless it is zero, is the only session of its caller in which the call may be done.
	Session uint64
	// IsCast says that the behaviour gets the request as a cast, and that nobody waits for the answer.
	IsCast bool
}

type pendingCall struct {
	Call
	sentTerm uint64 // zero: not sent yet
	isTaken  bool
	waits    bool // see Calls.Taken
}

// Len returns the number of calls that wait for their answers.
func (c *Calls) Len() int { return len(c.pending) }

// Bytes returns the room that they take.
func (c *Calls) Bytes() uint64 { return c.bytes + c.castBytes }

// HasQueued reports whether Send may have something to do.
func (c *Calls) HasQueued() bool { return len(c.queue) > 0 }

// AwaitsOutcome reports whether Stop would lose a cast, or make a call uncertain that the leader does not mean to wait.
func (c *Calls) AwaitsOutcome() bool {
	for _, call := range c.pending {
		if call.IsCast || call.sentTerm != 0 && !call.isTaken {
			return true
		}
	}
	return false
}

// Deadline is when Expire has something to do.
func (c *Calls) Deadline() time.Time { return room.Earlier(c.expireAt, c.pausedUntil) }

// Admit keeps a call until it ends. It reports whether there was room.
func (c *Calls) Admit(call Call) bool {
	used, cost := c.roomOf(call)
	if *used+cost > MaxBytes {
		return false
	}
	if call.IsCast {
		if c.castsEndAt.Before(call.Deadline) {
			c.castsEndAt = call.Deadline.Add(castsEndEvery)
		}
		call.Deadline = c.castsEndAt
	}
	if c.pending == nil {
		c.pending = map[uint64]*pendingCall{}
	}
	c.pending[call.Seq] = &pendingCall{Call: call}
	*used += cost
	c.queue = append(c.queue, call.Seq)
	c.expireAt = room.Earlier(c.expireAt, call.Deadline)
	return true
}

func (c *Calls) roomOf(call Call) (used *uint64, cost uint64) {
	if call.IsCast {
		return &c.castBytes, uint64(len(call.Request)) + castOverhead
	}
	return &c.bytes, Cost(call.Request)
}

// Send passes the queued calls to the leader of the term, oldest first.
func (c *Calls) Send(m room.Moment, send func(Call)) (out []room.Effect) {
	if m.Now.Before(c.pausedUntil) || c.awaitsOpening(m.Term) {
		return nil
	}
	queue := c.queue
	c.queue = queue[:0] // GiveUp must not shorten the list that this loop reads
	for _, seq := range queue {
		switch call := c.pending[seq]; {
		case call == nil || call.sentTerm != 0:
		case call.OnlyTerm != 0 && call.OnlyTerm != m.Term:
			out = append(out, c.GiveUp(seq)...)
		default:
			call.sentTerm, c.lastSent = m.Term, m.Term
			send(call.Call)
		}
	}
	return out
}

// awaitsOpening reports whether calls of an earlier term are unanswered. They come first, and only the opening of this term shows whether
// they must be repeated.
func (c *Calls) awaitsOpening(term uint64) bool {
	if c.lastSent == 0 || c.lastSent >= term {
		return false
	}
	for _, call := range c.pending {
		if call.sentTerm != 0 && call.sentTerm < term {
			return true
		}
	}
	c.lastSent = term // spares the next search
	return false
}

// Unsent queues again the calls among packets that the transport has refused, and pauses for a heartbeat.
func (c *Calls) Unsent(m room.Moment, packets []*wire.Packet) {
	for _, p := range packets {
		if sent := p.GetCall(); sent != nil && c.wasSent(sent.GetSeq(), sent.GetTerm()) {
			c.pending[sent.GetSeq()].sentTerm = 0
			c.queue = append(c.queue, sent.GetSeq())
			c.pausedUntil = m.Now.Add(m.Heartbeat)
		}
	}
	slices.Sort(c.queue)
}

func (c *Calls) wasSent(seq, term uint64) bool {
	call := c.pending[seq]
	return call != nil && call.sentTerm == term
}

// Opened queues again, in their order, the unanswered calls of terms before the one whose opening is applied. A call that is bound to its
// term fails instead, and one that was taken is uncertain.
func (c *Calls) Opened(term uint64) (out []room.Effect) {
	for _, seq := range slices.Sorted(maps.Keys(c.pending)) {
		call := c.pending[seq]
		if call.sentTerm == 0 || call.sentTerm >= term {
			continue
		}
		if !call.isTaken {
			call.sentTerm = 0
		}
		if call.isTaken || call.OnlyTerm != 0 {
			out = append(out, c.GiveUp(seq)...)
			continue
		}
		c.queue = append(c.queue, seq)
	}
	slices.Sort(c.queue)
	return out
}

// Taken records that a call may have effects which the log does not attribute to it. With waits, the leader means its caller to wait.
func (c *Calls) Taken(seq uint64, waits bool) {
	if call := c.pending[seq]; call != nil && call.sentTerm != 0 {
		call.isTaken = true
		call.waits = call.waits || waits
	}
}

// Done ends a call, and reports whether its caller still waited.
func (c *Calls) Done(seq uint64) bool {
	call, waits := c.pending[seq]
	if waits {
		delete(c.pending, seq)
		used, cost := c.roomOf(call.Call)
		*used -= cost
	}
	return waits
}

// Answered is Done for an answer of the leader that the call was sent to last. An earlier leader does not know what became of the call.
func (c *Calls) Answered(seq, term uint64) bool { return c.wasSent(seq, term) && c.Done(seq) }

// GiveUp ends a call without an answer.
func (c *Calls) GiveUp(seq uint64) []room.Effect {
	call := c.pending[seq]
	if !c.Done(seq) {
		return nil
	}
	if len(c.queue) > 2*len(c.pending)+keepQueued {
		c.queue = slices.DeleteFunc(c.queue, func(seq uint64) bool { return c.pending[seq] == nil })
	}
	return []room.Effect{CallFailed{Seq: seq, Uncertain: call.sentTerm != 0, WasTaken: call.isTaken, Waited: call.waits}}
}

// Expire ends the calls whose deadlines have passed.
func (c *Calls) Expire(now time.Time) []room.Effect {
	room.Passed(&c.pausedUntil, now)
	if !room.Passed(&c.expireAt, now) {
		return nil
	}
	out := c.giveUpIf(func(call *pendingCall) bool { return !now.Before(call.Deadline) })
	for _, call := range c.pending {
		c.expireAt = room.Earlier(c.expireAt, call.Deadline)
	}
	return out
}

// LoseSent ends the calls that were sent, because their outcome can no longer be seen on this member.
func (c *Calls) LoseSent() []room.Effect {
	return c.giveUpIf(func(call *pendingCall) bool { return call.sentTerm != 0 })
}

// Stop ends all calls.
func (c *Calls) Stop() []room.Effect {
	return c.giveUpIf(func(*pendingCall) bool { return true })
}

func (c *Calls) giveUpIf(ends func(*pendingCall) bool) (out []room.Effect) {
	for _, seq := range slices.Sorted(maps.Keys(c.pending)) {
		if ends(c.pending[seq]) {
			out = append(out, c.GiveUp(seq)...)
		}
	}
	return out
}
