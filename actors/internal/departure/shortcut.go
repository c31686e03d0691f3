package departure

import (
	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// AllowShortcut lets messages go from the door straight to the tree. The instance calls it after its start, if it would only pass them on.
func (d *Departure) AllowShortcut() { d.hasShortcut.Store(true) }

// TakeShortcut gives a message to the tree, unless it would overtake one in the instance's mailbox. After false, the caller sends the message
// to the instance, which calls Relayed for it.
func (d *Departure) TakeShortcut(envelope any, stamp Stamp) bool {
	if d.hasShortcut.Load() && d.inMailbox.Load() == 0 && d.post(envelope, stamp) {
		return true
	}
	d.inMailbox.Add(1)
	return false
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
