// Package departure has what the controller, the door and the actors of an instance share about the end of one role.
//
// A role's door is in one of three phases:
//
//	Open --BeginDrain--> Draining --Close--> Closed
//	  |                                        ^
//	  +-----------------Close------------------+
//
// A planned stop begins with BeginDrain, and keeps the role until the accepted work is done. A panic, a failed start, a hang and the end of
// the lease call Close at once. Either way, the door that is no longer open sends back what no user code has seen: see inbox.go.
package departure

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/behaviours/process"

	"github.com/gendac/gendac/behaviours/plumbing/journal"
)

// SlowAfter is the time after which a stop, or a message within a stop, is slow, unless the user has set a limit.
const SlowAfter = waits.LeastHang

// A Phase says what the door of a role does.
type Phase uint32

// The phases, in their order.
const (
	Open     Phase = iota // the door takes messages
	Draining              // the door takes none, and the role is held for the work that has been accepted
	Closed                // the role has ended or failed
)

// A Tree is the actors that do the work of a role.
type Tree interface {
	// Post puts a message into the mailbox of the actor that takes calls, and returns false if that might block or run user code.
	Post(envelope any, stamp Stamp) bool
	// Drain returns when the actors have finished the work that they have accepted, or when ctx ends.
	Drain(ctx context.Context)
	// Lost returns, after a planned stop, how many accepted messages were not handled.
	Lost() int
	// Blocker names what a stop waits for, and returns its stack if that is known.
	Blocker() (who, stack string)
}

// A Departure belongs to one app.Context. It is safe for concurrent use.
type Departure struct {
	phase      atomic.Uint32             // a Phase; written with mu held
	drainBegan atomic.Pointer[time.Time] // nil unless the stop is planned
	drainEnded atomic.Pointer[time.Time] // nil unless Close has ended a drain

	// IsOrderly is set if the role is left on purpose, by an instance that is healthy.
	IsOrderly atomic.Bool
	// IsPatient is appctrl.Limits.Patient. It is set before the role is used, as are the next three.
	IsPatient bool
	// IsUnchecked says that the user lets a message take any time.
	IsUnchecked bool
	// DrainTimeout bounds the phase Draining, and CallGrace the part of it for which open calls are waited for.
	DrainTimeout, CallGrace time.Duration
	// Overtime is the time.Duration for which a stop has waited for the functions of Go. The actors get it on top of the stop timeout,
	// since they begin to stop only afterwards.
	Overtime atomic.Int64
	// Dropped counts the messages that a drain has left in the mailbox of the instance itself.
	Dropped atomic.Int64
	// LostHandover says why the handover of a stop is incomplete; nil if it is whole.
	LostHandover atomic.Pointer[string]

	// Journals is above the persistent actors of the role. It is closed before a successor may start.
	Journals journal.Fence

	// Succession is set before the role is used. It is nil if no controller restarts the instance.
	Succession *Succession

	// Meter bounds what waits behind the door while that is open.
	Meter Meter

	tree atomic.Pointer[Tree]

	returning   sync.WaitGroup // counts the goroutine that sends the inbox back
	hasShortcut atomic.Bool
	inMailbox   atomic.Int32 // the door's messages that the instance has yet to pass on

	_       [cacheLine]byte // senders read what is above, and the actor writes what is below
	mu      sync.Mutex      // guards the fields below
	calls   callers[process.From]
	futures callers[Caller]
	inbox   inbox
}

// Key is the key of the Departure among the values of an app.Context.
type Key struct{}

// Of returns the Departure of an *app.Context. Any other role gets one of its own.
func Of(role any) *Departure {
	if ctx, is := role.(context.Context); is {
		if d, has := ctx.Value(Key{}).(*Departure); has {
			return d
		}
	}
	return &Departure{}
}

// Phase returns the present phase.
func (d *Departure) Phase() Phase { return Phase(d.phase.Load()) }

// BeginDrain begins a planned stop. What the instance is sent afterwards comes behind all of the door's messages.
func (d *Departure) BeginDrain() { d.advance(Draining) }

// Close says that the role has ended or failed. It may be called again.
func (d *Departure) Close() { d.advance(Closed) }

func (d *Departure) advance(next Phase) {
	d.mu.Lock()
	d.inbox.door.Lock()
	was := d.Phase()
	if was < Draining && next == Draining {
		d.drainBegan.Store(new(time.Now()))
	}
	if was == Draining && next == Closed {
		d.drainEnded.Store(new(time.Now()))
	}
	d.phase.Store(uint32(max(was, next)))
	unseen, sendBack := d.inbox.empty(), d.inbox.sendBack
	if len(unseen) > 0 {
		d.returning.Add(1)
		defer d.returning.Done()
	}
	d.inbox.door.Unlock()
	d.mu.Unlock()
	d.Meter.stop()
	for _, m := range unseen { // without the lock, since a refusal or a dead letter may run user code
		sendBack(m.envelope, m.stamp)
	}
}

// AwaitReturns returns when the inbox has gone back. Another goroutine may have closed the door first, and may still be at that.
func (d *Departure) AwaitReturns() { d.returning.Wait() }

// DrainEnded returns when the drain of a planned stop has ended. That is now while it lasts, and zero if there has been none.
func (d *Departure) DrainEnded() time.Time {
	if d.Phase() == Draining {
		return time.Now()
	}
	if at := d.drainEnded.Load(); at != nil {
		return *at
	}
	return time.Time{}
}

// Drained returns how long the drain of a planned stop has lasted; zero if there has been none.
func (d *Departure) Drained() time.Duration {
	if began := d.drainBegan.Load(); began != nil {
		return d.DrainEnded().Sub(*began)
	}
	return 0
}

// SetTree says that actors do the work of the role.
func (d *Departure) SetTree(t Tree) { d.tree.Store(&t) }

// Tree returns what SetTree was given, or nil.
func (d *Departure) Tree() Tree {
	if t := d.tree.Load(); t != nil {
		return *t
	}
	return nil
}
