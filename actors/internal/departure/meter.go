package departure

import (
	"sync"
	"sync/atomic"

	"github.com/gendac/gendac/behaviours/plumbing/quota"
)

// A Meter has the sizes of the messages that have passed a door and wait in mailboxes. A message does not carry its size, so:
//
//  1. When an actor begins a message that it knows to be the door's, the oldest size is due to be released. A later Add or a recount does
//     that, so the actor and its senders share no lock.
//  2. A mailbox or a router may drop a message, and one without a stamp may look like any other. So before a message is refused, the
//     meter keeps only as many of the latest sizes as the mailboxes have messages.
//
// The zero value measures nothing.
type Meter struct {
	quota.Account

	mu      sync.Mutex
	isOpen  bool
	sizes   []int64 // the sizes that wait begin at head, the oldest first
	head    int
	charged int // counts all messages so far

	_     [cacheLine]byte
	begun atomic.Int64 // the sizes that are due to be released
	_     [cacheLine]byte
}

// cacheLine keeps what an actor writes for each message apart from what its senders write.
const cacheLine = 64

// Add releases the sizes that are due after every settleEvery messages, and after each message of settleBytes or more.
const settleEvery, settleBytes = 64, 16 << 10

// A Queued tree says how many messages wait at the actors that get the door's. It may count other messages too.
type Queued interface{ Waiting() int }

// StartMeter makes Meter count against a budget. The door calls it before it takes a message.
func (d *Departure) StartMeter(budget *quota.Budget, instance string) {
	m := &d.Meter
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.Budget == nil {
		m.Budget, m.Instance, m.Recount = budget, instance, func() { m.keepLatest(d.waiting) }
	}
	m.isOpen = d.Phase() == Open
}

// waiting looks at the instance first, so that a message on its way to the tree is not missed.
func (d *Departure) waiting() int {
	messages := int(d.inMailbox.Load())
	if tree, is := d.Tree().(Queued); is {
		messages += tree.Waiting()
	}
	return messages
}

// Add counts a message that is about to pass the door.
func (m *Meter) Add(size int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.isOpen {
		m.sizes = append(m.sizes, size)
		m.charged++
		m.Charge(size)
		if m.charged%settleEvery == 0 || size >= settleBytes {
			m.settle()
		}
	}
}

// Begin says that one of the door's messages waits no more.
func (m *Meter) Begin() { m.begun.Add(1) }

// settle is called with mu held.
func (m *Meter) settle() { m.releaseOldest(int(m.begun.Swap(0))) }

// keepLatest calls waiting without the lock, since a mailbox may be the user's.
func (m *Meter) keepLatest(waiting func() int) {
	m.mu.Lock()
	before := m.charged
	m.mu.Unlock()
	kept := waiting()
	m.mu.Lock()
	defer m.mu.Unlock()
	kept += m.charged - before
	m.settle()
	m.releaseOldest(len(m.sizes) - m.head - kept)
}

// releaseOldest is called with mu held.
func (m *Meter) releaseOldest(messages int) {
	next := min(m.head+messages, len(m.sizes))
	if next <= m.head {
		return
	}
	var bytes int64
	for _, size := range m.sizes[m.head:next] {
		bytes += size
	}
	m.Release(bytes)
	m.sizes, m.head = compacted(m.sizes, next)
}

// compacted returns a queue whose elements begin at head, and its new head. It moves them to the front once they are the smaller half.
func compacted(queue []int64, head int) ([]int64, int) {
	left := queue[head:]
	switch {
	case head < len(left):
		return queue, head
	case cap(queue) > max(keptCapacity, 4*len(left)):
		return append([]int64(nil), left...), 0
	}
	return append(queue[:0], left...), 0
}

// stop releases all: what has a way back now counts at its router.
func (m *Meter) stop() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.isOpen {
		m.isOpen, m.sizes, m.head = false, nil, 0
		m.Close()
	}
}
