// Package sched lets users' handlers give way to a member's heartbeats, and is not for users.
//
// Go's scheduler has no priorities, so a heartbeat waits behind every goroutine that can run. A Gate keeps that queue short:
//
//  1. While handlers begin, a probe goes through the run queue every few milliseconds. Without handlers, nothing runs.
//  2. While the probe is overdue, no handler begins. Those that wait go on one by one, and the lanes take turns.
//  3. After each probe, handlers may begin again: the longer, the more of its delay was due to goroutines that are not ours.
//  4. Only if handlers that still compute bring the delay near to what the lease bears do others wait for further rounds: those of the
//     same Lane, if one application is the cause.
package sched

import (
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/monotonic"
)

// A Gate stands before the handlers of one member. The zero value holds nothing back until Protect is called.
type Gate struct {
	lease atomic.Pointer[func() time.Duration]
	// openUntil is the time on the clock until which a handler may begin without a look at the fields below.
	openUntil atomic.Int64
	// census is nil while the process is calm.
	census atomic.Pointer[census]
	// yield replaces runtime.Gosched in tests.
	yield func()
	dumps dumps

	mu sync.Mutex
	// probeBegan is the zero time while no probe is under way.
	probeBegan time.Time
	// waiting has a channel for each handler that waits, the oldest first. Only the oldest is ever woken.
	waiting []chan struct{}
	// held are the lanes that are held back.
	held []*Lane
	// delays are those of the latest rounds, the latest first.
	delays [3]time.Duration
	strain Strain
}

func clock() int64 { return int64(monotonic.Now()) }

// Protect switches the gate on. The function returns the cluster's present lease time, and must not block.
func (g *Gate) Protect(lease func() time.Duration) {
	g.openUntil.Store(clock())
	g.lease.Store(&lease)
}

func (g *Gate) isOpenAt(at int64) bool { return g.lease.Load() == nil || at < g.openUntil.Load() }

// wait returns when a handler may begin, unless its lane is held back.
func (g *Gate) wait() {
	if g.isOpenAt(clock()) {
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

// probe goes through the run queue until all handlers may begin again.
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
	var lanes []*Lane
	switch c := g.census.Load(); {
	case slices.Max(g.delays[:]) < calmBelow:
		g.census.Store(nil)
	case c == nil:
		g.census.Store(&census{})
	default:
		lanes, r.handlers = c.running()
	}
	r.delay = slices.Max(g.delays[:]) // one round can be lucky, since Go's run queue is not quite in order
	v := checkedVerdict(r, lanes)
	g.holdOnly(lanes, v.heavy)
	g.probeBegan = time.Time{}
	if v.holdsAny() {
		g.probeBegan = now
	}
	if v.open > 0 {
		g.openUntil.Store(clock() + int64(v.open))
		g.wakeOldest()
	}
	return !v.holdsAny()
}

// holdOnly holds back the lanes at some indexes, and lets all others go on. It is called with mu held.
func (g *Gate) holdOnly(lanes []*Lane, heavy []int) {
	former := g.held
	g.held = nil
	for _, at := range heavy {
		lanes[at].setHeld(true)
		g.held = append(g.held, lanes[at])
	}
	for _, l := range former {
		l.setHeld(slices.Contains(g.held, l))
	}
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
