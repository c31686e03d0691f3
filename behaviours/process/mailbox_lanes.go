package process

import (
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/sched"
)

// keptSlots is how large an array an idle mailbox keeps.
const keptSlots = 16

// spare holds large arrays of mailboxes that have become idle.
var spare = sync.Pool{New: func() any { return new([]any) }}

// larger moves messages to an array with more room.
func larger(full []any) []any {
	box := spare.Get().(*[]any)
	if cap(*box) <= len(full) {
		*box = make([]any, 0, 4*len(full))
	}
	room := append(*box, full...)
	*box = nil
	clear(full)
	if cap(full) > keptSlots {
		*box = full[:0]
		spare.Put(box)
	}
	return room
}

// lend puts a large array, which must be empty, into spare.
func lend(array []any) []any {
	if cap(array) <= keptSlots {
		return array[:0]
	}
	box := array[:0] // the address of the parameter would cost an allocation for small arrays too
	spare.Put(&box)
	return nil
}

// A laneState says whether a goroutine handles the messages.
type laneState int8

const (
	closed laneState = iota // not started: messages wait
	idle                    // nothing to do
	running
)

// lanes are the two queues of a mailbox, for many senders and one receiver: system messages always go first. The receiver
// takes all waiting messages at once, so that it seldom competes with senders for the lock. An idle mailbox needs half as
// much memory as protoactor's, and messages that come before the start are kept.
//
// The fields that senders write for every message and those that the receiver uses for every message are on different
// cache lines, so that they do not slow each other down.
type lanes struct {
	mu     sync.Mutex
	state  laneState
	held   bool // suspended, for senders
	user   []any
	system []any

	_ [cacheLine - 8]byte // keeps the fields above and below in different cache lines; both are aligned to 8 bytes

	urgent    atomic.Bool // system is not empty
	suspended bool        // this and the rest only the receiver touches
	next      int         // in batch
	batch     []any       // taken from user
	left      atomic.Int32
}

const cacheLine = 64

// postUser returns true if the caller must start a goroutine for the messages.
func (q *lanes) postUser(msg any) (wake bool) {
	q.mu.Lock()
	if n := len(q.user); n == cap(q.user) && n >= keptSlots {
		q.user = larger(q.user)
	}
	q.user = append(q.user, msg)
	if q.state == idle && !q.held {
		q.state, wake = running, true
	}
	q.mu.Unlock()
	return wake
}

// postSystem is postUser for system messages. It puts the start before all others.
func (q *lanes) postSystem(msg any) (wake bool) {
	q.mu.Lock()
	q.system = append(q.system, msg)
	if _, first := msg.(*actor.Started); first {
		copy(q.system[1:], q.system)
		q.system[0] = msg
	}
	q.urgent.Store(true)
	if q.state == idle {
		q.state, wake = running, true
	}
	q.mu.Unlock()
	return wake
}

func (q *lanes) start() (wake bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.state = idle
	if len(q.system)+len(q.user) > 0 {
		q.state, wake = running, true
	}
	return wake
}

func (q *lanes) popSystem() any {
	q.mu.Lock()
	defer q.mu.Unlock()
	msg := q.system[0]
	q.system[0] = nil
	q.system = q.system[1:]
	if len(q.system) == 0 {
		q.system = nil
		q.urgent.Store(false)
	}
	return msg
}

// popUser returns the next message, or false with the state idle if there is none to handle now; or false only because
// a system message has come.
func (q *lanes) popUser() (msg any, ok bool) {
	if q.next == len(q.batch) && !q.refill() || q.suspended {
		return nil, false
	}
	msg = q.batch[q.next]
	q.batch[q.next] = nil
	q.next++
	if left := len(q.batch) - q.next; left%countEvery == 0 {
		q.left.Store(int32(left))
	}
	return msg, true
}

// refill takes all messages that wait.
func (q *lanes) refill() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.next = 0
	if len(q.user) == 0 {
		q.batch = q.batch[:0]
		return false
	}
	q.batch, q.user = q.user, q.batch[:0]
	q.left.Store(int32(len(q.batch)))
	return true
}

// rest returns true if the receiver may end, because it could handle nothing now.
func (q *lanes) rest() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	waits := len(q.user) > 0 || q.next < len(q.batch)
	if len(q.system) > 0 || waits && !q.suspended {
		return false
	}
	if !waits {
		q.batch, q.user, q.next = lend(q.batch), lend(q.user), 0
	}
	q.state = idle
	return true
}

func (q *lanes) suspend(yes bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.suspended, q.held = yes, yes
}

// countEvery is how many messages the receiver handles before it updates the count for others.
const countEvery = 64

// count is how many messages wait. It may be a little too high; only the receiver can call exact.
func (q *lanes) count() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.user) + int(q.left.Load())
}

// exact is count for the receiver.
func (q *lanes) exact() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.user) + len(q.batch) - q.next
}

// work handles messages until none is left. It runs in its own goroutine.
func (m *mailbox) work() {
	for !m.burst() {
	}
}

// workFresh is work in a goroutine that has just been made.
func (m *mailbox) workFresh() {
	sched.GrowStack()
	m.work()
}

// burst returns true once there is nothing to do, and false after a panic.
func (m *mailbox) burst() (done bool) {
	var msg any
	defer func() {
		if v := recover(); v != nil {
			m.MessageInvoker.EscalateFailure(v, msg)
		}
	}()
	for n := 0; ; n++ {
		if n > throughput {
			n = 0
			runtime.Gosched()
		}
		if m.urgent.Load() {
			msg = m.popSystem()
			m.handleSystem(msg)
			continue
		}
		var ok bool
		if msg, ok = m.popUser(); ok {
			m.InvokeUserMessage(msg)
			continue
		}
		if m.rest() {
			return true
		}
	}
}

func (m *mailbox) handleSystem(msg any) {
	switch msg.(type) {
	case *actor.SuspendMailbox:
		m.suspend(true)
	case *actor.ResumeMailbox:
		m.suspend(false)
	default:
		m.InvokeSystemMessage(msg)
	}
}
