package departure

import (
	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// AllowShortcut lets messages go from the door straight to the tree. The instance calls it after its start, if it would only pass them on.
func (d *Departure) AllowShortcut() { d.hasShortcut.Store(true) }

// TakeShortcut gives a message to the tree, unless it would overtake one in the instance's mailbox. After false, the caller tries Relay.
func (d *Departure) TakeShortcut(envelope any, stamp Stamp) bool {
	return d.hasShortcut.Load() && d.inMailbox.Load() == 0 && d.post(envelope, stamp)
}

// Relay calls send, which gives a message to the instance, and the instance calls Relayed for it. Relay returns false instead if the message
// has to go back, since the instance might end before it comes to the message.
func (d *Departure) Relay(send func()) bool {
	d.relaying.RLock()
	defer d.relaying.RUnlock()
	if d.SendsBack() {
		return false
	}
	d.inMailbox.Add(1)
	send()
	return true
}

// Relayed says that the instance is done with a message that has not taken the shortcut.
func (d *Departure) Relayed() { d.inMailbox.Add(-1) }

// post holds the lock, so that Drain finds all that was posted before Close.
func (d *Departure) post(envelope any, stamp Stamp) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if tree := d.Tree(); d.IsClosed() || tree == nil || !tree.Post(envelope, stamp) {
		return false
	}
	if call, is := actor.UnwrapEnvelopeMessage(envelope).(*process.Request); is {
		d.admit(call.From)
	}
	return true
}
