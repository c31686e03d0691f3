// Package sched lets users' handlers give way to a member's heartbeats, and is not for users.
//
// Go's scheduler has no priorities, so a heartbeat waits behind every goroutine that can run. A Gate keeps that queue short:
//
//  1. While handlers begin, a probe goes through the run queue every few milliseconds. Without handlers, nothing runs.
//  2. While the probe is overdue, no handler begins. Those that wait go on one by one, in their order.
//  3. After each probe, handlers may begin again: the longer, the more of its delay was due to goroutines that are not ours.
//  4. Only if handlers that still compute bring the delay near to what the lease bears do the others wait for further rounds.
package sched

import (
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// A Gate stands before the handlers of one member. The zero value holds nothing back until Protect is called.
type Gate struct {
	lease atomic.Pointer[func() time.Duration]
	// openUntil is the time on the clock until which a handler may begin without a look at the fields below.
	openUntil atomic.Int64
	// running counts the handlers for round.handlers. It is nil while the process is calm.
	running atomic.Pointer[atomic.Int64]
	// yield replaces runtime.Gosched in tests.
	yield func()

	mu sync.Mutex
	// probeBegan is the zero time while no probe is under way.
	probeBegan time.Time
	// waiting has a channel for each handler that waits, the oldest first. Only the oldest is ever woken.
	waiting []chan struct{}
	// delays are those of the latest rounds, the latest first.
	delays [3]time.Duration
	strain Strain
}

var processStart = time.Now()

// clock reads only the monotonic clock, which costs half of time.Now.
func clock() int64 { return int64(time.Since(processStart)) }

// Protect switches the gate on. The function returns the cluster's present lease time, and must not block.
func (g *Gate) Protect(lease func() time.Duration) {
	g.openUntil.Store(clock())
	g.lease.Store(&lease)
}

// IsOpen reports whether Wait would return at once.
func (g *Gate) IsOpen() bool { return g.lease.Load() == nil || clock() < g.openUntil.Load() }

// Look is IsOpen, and returns the time that it has read.
func (g *Gate) Look() (now time.Time, isOpen bool) {
	at := clock()
	return processStart.Add(time.Duration(at)), g.lease.Load() == nil || at < g.openUntil.Load()
}

// Wait returns when a handler may begin.
func (g *Gate) Wait() {
	if g.IsOpen() {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.admits() {
		return
	}
	turn := make(chan struct{}, 1)
	g.waiting = append(g.waiting, turn)
	for isAdmitted := false; !isAdmitted; isAdmitted = g.admits() {
		g.mu.Unlock()
		<-turn
		g.mu.Lock()
	}
	g.waiting = g.waiting[1:]
	g.wakeOldest()
}

// A Handler is one run of a user's code.
type Handler struct{ running *atomic.Int64 }

// Begin counts a handler until its End.
func (g *Gate) Begin() Handler {
	running := g.running.Load()
	if running != nil {
		running.Add(1)
	}
	return Handler{running}
}

// End follows Begin.
func (h Handler) End() {
	if h.running != nil {
		h.running.Add(-1)
	}
}

// admits starts a probe if one is due. It is called with mu held.
func (g *Gate) admits() bool {
	now := clock()
	if now < g.openUntil.Load() {
		return true
	}
	if !g.probeBegan.IsZero() {
		return false
	}
	g.probeBegan = time.Now()
	g.openUntil.Store(now + int64(slice))
	go g.probe(g.probeBegan)
	return true
}

// wakeOldest is called with mu held.
func (g *Gate) wakeOldest() {
	if len(g.waiting) > 0 && len(g.waiting[0]) == 0 {
		g.waiting[0] <- struct{}{}
	}
}

// probe goes through the run queue until handlers may begin again.
func (g *Gate) probe(began time.Time) {
	yield := g.yield
	if yield == nil {
		yield = runtime.Gosched
	}
	for isOpen := false; !isOpen; {
		yield()
		isOpen = g.endRound(began)
	}
}

func (g *Gate) endRound(heldSince time.Time) (isOpen bool) {
	r := round{processors: runtime.GOMAXPROCS(0), lease: g.leaseTime()}
	g.mu.Lock()
	defer g.mu.Unlock()
	now := time.Now()
	r.delay, r.held = now.Sub(g.probeBegan), now.Sub(heldSince)
	g.delays = [...]time.Duration{r.delay, g.delays[0], g.delays[1]}
	g.strain = g.strain.with(slices.Min(g.delays[:]), r.lease, now)
	switch running := g.running.Load(); {
	case slices.Max(g.delays[:]) < calmBelow:
		g.running.Store(nil)
	case running == nil:
		g.running.Store(new(atomic.Int64))
	default:
		r.handlers = int(running.Load())
	}
	r.delay = slices.Max(g.delays[:]) // one round can be lucky, since Go's run queue is not quite in order
	open := checkedAllowance(r)
	if open == 0 {
		g.probeBegan = now
		return false
	}
	g.probeBegan = time.Time{}
	g.openUntil.Store(clock() + int64(open))
	g.wakeOldest()
	return true
}

func (g *Gate) leaseTime() time.Duration {
	if lease := g.lease.Load(); lease != nil {
		return (*lease)()
	}
	return 0
}

// Delay returns how long a goroutine has lately waited for a processor. It starts a probe if one is due, for the next call.
func (g *Gate) Delay() time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()
	delay := g.delays[0]
	if !g.probeBegan.IsZero() {
		delay = max(delay, time.Since(g.probeBegan))
	}
	g.admits()
	return delay
}

// Strain returns the delay that has put the present lease time at risk within the last hour, if there was one.
func (g *Gate) Strain() (Strain, bool) {
	lease := g.leaseTime()
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.strain, g.strain.counts(lease, time.Now())
}
