// Package clustertime is the time of day that members store and compare, and is not for users. One wall clock never decides it alone.
//
// Invariants:
//
//  1. Between two settings, the cluster's time runs with the member's monotonic clock. A jump of the wall clock does not move it.
//  2. While the wall clock is within Tolerance of that time, it is that time. So members with right clocks store what earlier releases did.
//  3. It is set to what at least two wall clocks show. If no two agree, it is set to the cluster time of a guide: a peer whose time
//     two clocks have once confirmed, if that has not happened here, and between equals the leader.
//  4. If that is impossible too, and no wall clock has supported it for loneFor, it is set to the member's own wall clock.
//
// Nothing is stored: a new process begins with its wall clock, and asks its peers at once.
package clustertime

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// A Clock tells the cluster's time on one member. Its methods are for any goroutine. A nil Clock tells the time of the wall clock.
type Clock struct {
	wallError    func() time.Duration // see New
	anchor       atomic.Pointer[anchor]
	wasConfirmed atomic.Bool   // the time goes back to two wall clocks that agreed
	wanted       chan struct{} // signalled by Await
	compared     chan struct{} // closed once the peers have had their say
}

// An anchor is the cluster's time at one reading of time.Now.
type anchor struct{ local, cluster time.Time }

// New returns a clock that begins with the member's wall clock. A simulation passes how far that is ahead of time.Now; others pass nil.
func New(wallError func() time.Duration) *Clock {
	c := &Clock{wallError: wallError, wanted: make(chan struct{}, 1), compared: make(chan struct{})}
	now := time.Now()
	c.anchor.Store(&anchor{now, c.wallAt(now)})
	return c
}

var clocks sync.Map // by actor system

// Attach makes this the clock of an actor system, until detach is called.
func (c *Clock) Attach(system *actor.ActorSystem) (detach func()) {
	clocks.Store(system, c)
	return func() { clocks.CompareAndDelete(system, c) }
}

// Of returns the clock of an actor system; nil if that belongs to no member.
func Of(system *actor.ActorSystem) *Clock {
	found, _ := clocks.Load(system)
	c, _ := found.(*Clock)
	return c
}

func (c *Clock) wallAt(now time.Time) time.Time {
	if c == nil || c.wallError == nil {
		return now.Round(0)
	}
	return now.Round(0).Add(c.wallError())
}

func (c *Clock) steadyAt(now time.Time) time.Time {
	a := c.anchor.Load()
	return a.cluster.Add(now.Sub(a.local))
}

// At returns the cluster's time at a reading of time.Now, without a monotonic reading.
func (c *Clock) At(now time.Time) time.Time {
	wall := c.wallAt(now)
	if c == nil {
		return wall
	}
	if steady := c.steadyAt(now); !agree(wall.Sub(steady), 0) {
		return steady
	}
	return wall
}

// Now returns the cluster's time.
func (c *Clock) Now() time.Time { return c.At(time.Now()) }

// Until returns how long it is until a time of the cluster.
func (c *Clock) Until(t time.Time) time.Duration { return t.Sub(c.Now()) }

// farthest bounds the times that are converted, so that no Duration overflows.
const farthest = 200 * 365 * 24 * time.Hour

// FromLocal returns the cluster's time at which a timer for t fires in this process.
func (c *Clock) FromLocal(t time.Time) time.Time {
	now := time.Now()
	converted := c.At(now).Add(t.Sub(now))
	if t.Sub(now).Abs() > farthest || agree(converted.Sub(t), 0) {
		return t
	}
	return converted
}

// ToLocal undoes FromLocal.
func (c *Clock) ToLocal(t time.Time) time.Time {
	now := time.Now()
	if left := t.Sub(c.At(now)); left.Abs() <= farthest {
		return now.Add(left)
	}
	return t
}

// FromCaller returns the cluster's time for one that a program has given. A time with a monotonic reading was computed from time.Now, so
// it means a duration. Any other is a date.
func (c *Clock) FromCaller(t time.Time) time.Time {
	if t == t.Round(0) { // only == shows the monotonic reading
		return t
	}
	return c.FromLocal(t)
}

// Await returns once a new process has compared its wall clock with its peers', or has tried to.
func (c *Clock) Await(ctx context.Context) {
	if c == nil {
		return
	}
	select {
	case c.wanted <- struct{}{}:
	default:
	}
	select {
	case <-c.compared:
	case <-ctx.Done():
	}
}
