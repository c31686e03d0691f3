package departure

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// A message that has a way back is a call, or one from a router. It is handled or goes back, never both:
//
//  1. The door gives it a ticket, and keeps it in the inbox while it waits in a mailbox.
//  2. Claim comes before any user code, and takes it out. It also takes out all older ones, which a mailbox has reordered or dropped.
//  3. When the door stops being open, all that is in the inbox goes back at once, in order. So a handler that hangs holds nothing up.
//  4. From then on Claim fails. It sends the message back itself if that had left the inbox.

// An inbox has the messages that have passed the door, and that no user code has seen. Claims take over all that has come at once, so that an
// actor seldom contends with its senders.
type inbox struct {
	// Departure.mu guards these.
	sendBack func(envelope any, stamp Stamp)
	taken    []unseen // the messages with the tickets after claimed begin at head, in order
	head     int
	claimed  uint64 // the latest ticket that has left the inbox while the door was open

	sentBack atomic.Int64

	_ [cacheLine]byte
	// door is held while a message passes the door, so that the end of the role comes behind it. It is locked after Departure.mu.
	door   sync.Mutex
	sent   []unseen // the messages after those in taken
	issued uint64   // the latest ticket
}

type unseen struct {
	envelope any
	stamp    Stamp
}

// keptCapacity is the size up to which the array of an empty queue is used again.
const keptCapacity = 1024

// add returns the stamp with the message's ticket. It is called with door held.
func (b *inbox) add(envelope any, stamp Stamp) Stamp {
	b.issued++
	stamp.Ticket = b.issued
	b.sent = append(b.sent, unseen{envelope, stamp})
	return stamp
}

func (b *inbox) takeThrough(ticket uint64) {
	for ; b.claimed < ticket; b.claimed++ {
		if b.head == len(b.taken) {
			b.door.Lock()
			b.taken, b.sent = b.sent, b.taken[:0]
			b.door.Unlock()
			b.head = 0
		}
		b.taken[b.head] = unseen{}
		b.head++
		if b.head == len(b.taken) && cap(b.taken) > keptCapacity {
			b.taken, b.head = nil, 0
		}
	}
}

// empty is called with both locks held.
func (b *inbox) empty() []unseen {
	left := slices.Concat(b.taken[b.head:], b.sent)
	b.taken, b.head = nil, 0
	b.sent = nil
	b.sentBack.Add(int64(len(left)))
	return left
}

// SetWayBack gives the function that returns a message to its router, or refuses a call. The door calls it before it takes a message.
func (d *Departure) SetWayBack(sendBack func(envelope any, stamp Stamp)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.inbox.sendBack = sendBack
}

// AllowShortcut lets messages go from the door straight to the tree. The instance calls it after its start, if it would only pass them on.
func (d *Departure) AllowShortcut() { d.hasShortcut.Store(true) }

// Accept gives a message to the tree, or else to relay, which must not block. The instance calls Relayed for what it gets from relay.
// Accept returns false if the door is not open.
func (d *Departure) Accept(envelope any, stamp Stamp, relay func(Stamp)) bool {
	d.inbox.door.Lock()
	defer d.inbox.door.Unlock()
	if d.Phase() != Open {
		return false
	}
	if _, isCall := actor.UnwrapEnvelopeMessage(envelope).(*process.Request); isCall || stamp.Number != 0 {
		stamp = d.inbox.add(envelope, stamp)
	}
	mayOvertake := d.inMailbox.Load() > 0
	if !d.hasShortcut.Load() || mayOvertake || !d.Tree().Post(envelope, stamp) {
		d.inMailbox.Add(1)
		relay(stamp)
	}
	return true
}

// Relayed says that the instance is done with a message that has not taken the shortcut.
func (d *Departure) Relayed() { d.inMailbox.Add(-1) }

// Claim reports whether user code may see a message that has a ticket. If not, the message has gone back. A planned stop waits for the
// answer to the call, which is nil for any other message.
func (d *Departure) Claim(envelope any, stamp Stamp, call *process.Request) bool {
	d.mu.Lock()
	isOpen, hasLeftInbox, sendBack := d.Phase() == Open, stamp.Ticket <= d.inbox.claimed, d.inbox.sendBack
	if isOpen {
		d.inbox.takeThrough(stamp.Ticket)
	}
	if isOpen && call != nil {
		d.calls.add(call.From)
	}
	d.mu.Unlock()
	if !isOpen && hasLeftInbox {
		sendBack(envelope, stamp)
	}
	return isOpen
}

// SentBack returns how many messages were in the inbox when the door stopped being open. Their copies are still in the mailboxes.
func (d *Departure) SentBack() int { return int(d.inbox.sentBack.Load()) }
