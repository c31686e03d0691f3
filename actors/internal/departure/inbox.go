package departure

import (
	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// A message that has a way back is a call, or one from a router. It is handled or goes back, never both:
//
//  1. The door gives it a ticket, and keeps it in the inbox while it waits in a mailbox.
//  2. Claim comes before any user code, and takes it out. It also takes out all older ones, which a mailbox has reordered or dropped.
//  3. When the door stops being open, all that is in the inbox goes back at once, in order. So a handler that hangs holds nothing up.
//  4. From then on Claim fails. It sends the message back itself if that had left the inbox.

// An inbox has the messages that have passed the door, and that no user code has seen.
type inbox struct {
	sendBack func(envelope any, stamp Stamp)
	unseen   []unseen // from head on, the messages with the tickets after claimed, in order
	head     int
	claimed  uint64 // the latest ticket that has left the inbox while the door was open
	issued   uint64 // the latest ticket
}

type unseen struct {
	envelope any
	stamp    Stamp
}

// keptCapacity is the size up to which the array of an empty queue is used again.
const keptCapacity = 1024

func (b *inbox) takeThrough(ticket uint64) {
	if ticket <= b.claimed {
		return
	}
	next := b.head + int(ticket-b.claimed)
	clear(b.unseen[b.head:next])
	b.unseen, b.head = compacted(b.unseen, next)
	b.claimed = ticket
}

// compacted returns a queue whose elements begin at head, and its new head. It moves them to the front once they are the smaller half.
func compacted[E any](queue []E, head int) ([]E, int) {
	left := queue[head:]
	switch {
	case head < len(left):
		return queue, head
	case cap(queue) > max(keptCapacity, 4*len(left)):
		return append([]E(nil), left...), 0
	}
	queue = append(queue[:0], left...)
	clear(left)
	return queue, 0
}

func (b *inbox) empty() []unseen {
	left := b.unseen[b.head:]
	b.unseen, b.head = nil, 0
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
	d.door.Lock()
	defer d.door.Unlock()
	if d.Phase() != Open {
		return false
	}
	if _, isCall := actor.UnwrapEnvelopeMessage(envelope).(*process.Request); isCall || stamp.Number != 0 {
		d.mu.Lock()
		d.inbox.issued++
		stamp.Ticket = d.inbox.issued
		d.inbox.unseen = append(d.inbox.unseen, unseen{envelope, stamp})
		d.mu.Unlock()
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
func (d *Departure) SentBack() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return int(d.inbox.issued - d.inbox.claimed)
}
