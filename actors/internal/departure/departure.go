// Package departure has what the controller, the door and the actors of an instance share about the end of one role.
//
// A planned stop of an active role goes through these steps:
//
//  1. The controller calls Close and shuts the door. From then on, calls that no user code has seen are refused, and such messages go back
//     to their routers.
//  2. The instance calls Drain, which waits for the work that has begun. The role is still held. When the time for that is over,
//     the controller calls WorkOff.
//  3. The role ends, and App.Stop follows.
//
// A failure and the end of the lease begin at step 3. After a failed start, messages go back as in step 1.
package departure

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/behaviours/process"
)

// SlowAfter is the time after which a message or a stop is slow, unless the user has set a limit.
const SlowAfter = 12 * time.Second

// A Tree is the actors of an application of app.Props.
type Tree interface {
	// Post puts a message into the mailbox of the actor that takes calls, and returns false if that might block or run user code.
	Post(envelope any, stamp Stamp) bool
	// Flush returns when the actors have handled or refused all that they were sent, or when ctx ends.
	Flush(ctx context.Context)
	// WorkOff follows a Flush that has taken the time of grace, and returns when the role may end. If it gives up, as at the deadline of
	// ctx, it returns how many messages are left that the user wants finished. Cancel ctx when Flush has returned.
	WorkOff(ctx context.Context, grace time.Duration) (dropped int)
	// Lost returns, after the stop, how many such messages a failure or the end of the lease during Flush has cost.
	Lost() int
	// Blocker names what a stop waits for, and returns its stack if that is known.
	Blocker() (who, stack string)
}

// A Departure belongs to one app.Context. It is safe for concurrent use.
type Departure struct {
	closedAt         atomic.Pointer[time.Time] // nil before Close
	hasFailedToStart atomic.Bool

	// IsStarting is set from the entry into the role until the start has passed all its phases. A role that ends meanwhile has failed to start.
	IsStarting atomic.Bool
	// IsOrderly is set if the role is left on purpose, by an instance that is healthy.
	IsOrderly atomic.Bool
	// IsPatient is appctrl.Limits.Patient. It is set before the role is used.
	IsPatient bool
	// Overtime is the time.Duration for which a stop has waited for the functions of Go. The actors get it on top of the stop timeout,
	// since they begin to stop only afterwards.
	Overtime atomic.Int64
	// DrainTime is the time.Duration from Close to EndDrain, if that comes on top of the stop timeout. The default timeout has room for it.
	DrainTime atomic.Int64

	tree atomic.Pointer[Tree]

	hasShortcut atomic.Bool
	inMailbox   atomic.Int32 // the door's messages that the instance has yet to pass on
	relaying    sync.RWMutex // read-locked during Relay, so that Close and FailStart wait for a message under way

	calls []process.From // the calls that have passed the door, and may lack their answers
	mu    sync.Mutex     // guards calls; last, so that senders do not write the cache line of closedAt
}

// Key is the key of the Departure among the values of an app.Context.
type Key struct{}

// Of returns the Departure of an *app.Context. Any other role gets one that nobody closes.
func Of(role any) *Departure {
	if ctx, is := role.(context.Context); is {
		if d, has := ctx.Value(Key{}).(*Departure); has {
			return d
		}
	}
	return &Departure{}
}

// FailStart says that the start has failed or outlasted its role. It waits for a Relay that is under way.
func (d *Departure) FailStart() {
	d.relaying.Lock()
	defer d.relaying.Unlock()
	d.hasFailedToStart.Store(true)
}

// HasFailedToStart reports whether FailStart was called.
func (d *Departure) HasFailedToStart() bool { return d.hasFailedToStart.Load() }

// SendsBack reports whether messages go back to their routers, because of a planned stop or a failed start.
func (d *Departure) SendsBack() bool { return d.IsClosed() || d.HasFailedToStart() }

// Close begins a planned stop. What the instance is sent afterwards comes behind all of the door's messages.
func (d *Departure) Close() {
	d.relaying.Lock()
	defer d.relaying.Unlock()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.closedAt.Store(new(time.Now()))
}

// IsClosed reports whether a planned stop has begun.
func (d *Departure) IsClosed() bool { return d.closedAt.Load() != nil }

// Elapsed returns how much of the stop timeout has passed since Close, or zero.
func (d *Departure) Elapsed() time.Duration {
	if at := d.closedAt.Load(); at != nil {
		return time.Since(*at) - time.Duration(d.DrainTime.Load())
	}
	return 0
}

// EndDrain is called once, before the role of a planned stop ends.
func (d *Departure) EndDrain() {
	if !d.IsPatient {
		d.DrainTime.Store(int64(d.Elapsed()))
	}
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

// Admit notes a call that has passed the door.
func (d *Departure) Admit(call process.From) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.admit(call)
}

func (d *Departure) admit(call process.From) {
	if len(d.calls) == cap(d.calls) {
		d.calls = slices.DeleteFunc(d.calls, isOver)
		d.calls = slices.Grow(d.calls, len(d.calls)) // so the search costs each call a constant time
	}
	d.calls = append(d.calls, call)
}

// Forget undoes Admit for a call that has gone back to its router.
func (d *Departure) Forget(call process.From) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if at := slices.IndexFunc(d.calls, func(c process.From) bool { return c.Ref() == call.Ref() }); at >= 0 {
		d.calls = slices.Delete(d.calls, at, at+1)
	}
}

func isOver(call process.From) bool { return !call.Waits() }

// OpenCalls returns the admitted calls whose callers still wait.
func (d *Departure) OpenCalls() []process.From {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.calls = slices.DeleteFunc(d.calls, isOver)
	return slices.Clone(d.calls)
}

// Drain returns when the messages under way have been handled and all admitted calls have their answers, or when ctx ends.
func (d *Departure) Drain(ctx context.Context) {
	if tree := d.Tree(); tree != nil {
		tree.Flush(ctx)
	}
	for _, call := range d.OpenCalls() {
		for call.Waits() && ctx.Err() == nil {
			time.Sleep(time.Millisecond)
		}
	}
}

// WorkOff is Tree.WorkOff, if there is a tree.
func (d *Departure) WorkOff(ctx context.Context, grace time.Duration) (dropped int) {
	if tree := d.Tree(); tree != nil {
		return tree.WorkOff(ctx, grace)
	}
	return 0
}
