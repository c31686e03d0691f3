package app

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/behaviours/plumbing/monotonic"
	"github.com/gendac/gendac/behaviours/plumbing/routers"
	"github.com/gendac/gendac/behaviours/process"
)

// leaseGrace lets a tree whose actors stop promptly keep its order when the lease has ended.
const leaseGrace = 5 * time.Millisecond

// stopTimes returns for how long a stop keeps the tree's own order, and how long it takes at most. What is stopped at once after the first
// time still has hangAfter, if the timeout has room for that.
func stopTimes(timeout, hangAfter time.Duration) (inOrder, within time.Duration) {
	within = cmp.Or(timeout*9/10, process.DefaultTimeout)
	if hangAfter > 0 && within >= 2*hangAfter {
		return within - hangAfter, within
	}
	return within * 19 / 20, within
}

// workFirst is how long the functions of Go may take before the actors are stopped anyway.
const workFirst = 5 * time.Second

// failedStopTimeout replaces a longer stop timeout that the user has not set, for a tree that has failed.
const failedStopTimeout = 30 * time.Second

// stopLimits are the limits of one tree's stop.
type stopLimits struct {
	timeout   time.Duration
	hangAfter time.Duration // for one message; zero or less means none
	isPatient bool          // hangAfter spares an orderly stop
}

func (g *mailGuard) stopLimits() stopLimits {
	role := g.role()
	limits := stopLimits{timeout: role.StopTimeout(), hangAfter: g.declared.StopHangAfter, isPatient: g.declared.PatientStop}
	if role.departure.IsPatient && limits.hangAfter == 0 {
		limits.hangAfter, limits.isPatient = departure.SlowAfter, true
	}
	if role.departure.IsPatient && !g.stopsInOrder() {
		limits.timeout = min(limits.timeout, failedStopTimeout)
	}
	return limits
}

// stopsInOrder reports whether the tree was healthy when its stop began, and still has its lease.
func (g *mailGuard) stopsInOrder() bool {
	return g.role().departure.IsOrderly.Load() && !leaseEnded(g.role())
}

// hangs reports whether a stop gives up on a message. A stall without an actor stands for the functions of Go.
func (g *mailGuard) hangs(s stall, limits stopLimits) bool {
	wouldFailCheck := s.actor != nil && s.actor.isFront() && s.actor.isOwing.Load() && s.actor.stoppingAt.Load() == nil && !g.declared.Unchecked
	isSpared := limits.isPatient && g.stopsInOrder() && !wouldFailCheck
	return !isSpared && limits.hangAfter > 0 && time.Since(*s.since) >= limits.hangAfter
}

// end waits for the functions of Go, and stops the top actor, which stops its descendants in its own order. It returns nil when all have
// ended. The order is given up before the time is over, when an actor hangs, and when the lease ends: a successor may start then. What
// hangs, or is left when the time is over, is abandoned.
func (g *mailGuard) end() error {
	began, limits := time.Now(), g.stopLimits()
	inOrder, within := stopTimes(limits.timeout, limits.hangAfter)
	isRetry := !g.tree.reach(stopping)
	ordered, giveUpOrder := context.WithTimeout(context.Background(), inOrder+workFirst)
	defer giveUpOrder()
	g.role().departure.Overtime.Store(0)
	if !isRetry {
		g.beginStop(ordered, giveUpOrder, min(workFirst, within*4/5))
	}
	look := time.NewTicker(min(lookEvery, max(within/20, time.Millisecond)))
	defer look.Stop()
	orderEnds, timeout := time.After(inOrder), time.After(within)
	var overtime time.Duration
	for lastWork := began; ; {
		select {
		case <-g.ended():
			g.releaseName()
			return nil
		case <-orderEnds:
			if extra := time.Duration(g.role().departure.Overtime.Load()); extra > overtime && len(g.tree.living()) > 0 {
				overtime = extra
				orderEnds, timeout = time.After(extra), time.After(extra+within-inOrder)
			} else {
				giveUpOrder()
			}
		case <-timeout:
			return g.abandon(fmt.Sprintf("has not ended within %v", within))
		case <-look.C:
		}
		wasHalted := g.tree.has(halted)
		busy := g.tree.busy()
		hangs := func(s stall) bool { return g.hangs(s, limits) }
		switch {
		case !wasHalted && slices.ContainsFunc(busy, hangs):
			giveUpOrder()
			lastWork = time.Now()
		case !wasHalted || slices.ContainsFunc(busy, func(s stall) bool { return !hangs(s) }):
			lastWork = time.Now()
		case len(busy) > 0 && time.Since(lastWork) > lookEvery, hangs(stall{since: &lastWork}):
			return g.abandon("hangs")
		}
	}
}

// beginStop poisons the top actor after a wait for the functions of Go, and halts the tree when that has ended, or ordered has.
func (g *mailGuard) beginStop(ordered context.Context, giveUpOrder func(), forWork time.Duration) {
	g.route.refuseHeld()
	top := g.top.Load()
	if top == nil || g.topEnded.Load() {
		g.tree.halt()
		return
	}
	go func() { // a full mailbox may block the poison
		g.awaitWork(ordered, forWork)
		if ordered.Err() == nil {
			_, _ = process.AwaitEnd(ordered, g.tree.system, top, routers.PromptPoisonPill())
		}
		giveUpOrder()
	}()
	go func() {
		awaitLeaseEnd(ordered, g.role())
		giveUpOrder()
		g.tree.halt()
	}()
}

// awaitWork lets the functions of Go end before the actors, whose Stopping may close what they use. It does not wait after a failed start,
// whose Context has not ended yet, or without the lease.
func (g *mailGuard) awaitWork(ordered context.Context, atMost time.Duration) {
	role := g.role()
	if !role.left.Load() || leaseEnded(role) {
		return
	}
	began := time.Now()
	ctx, cancel := context.WithTimeout(ordered, atMost)
	defer cancel()
	if b := g.tree.backlog.Load(); b != nil { // a stop would overtake what is left, and could not tell jobs from ticks
		happens(ctx, b.isDiscarded)
	}
	if role.runningWork() == "" {
		return
	}
	select {
	case <-role.workEnded():
	case <-ctx.Done():
	}
	if !role.departure.IsPatient { // the default minute has room for the wait
		role.departure.Overtime.Store(int64(min(time.Since(began), atMost)))
	}
	if left := role.runningWork(); left != "" && ordered.Err() == nil {
		role.Logger().Warn("a function of Go outlasts its role, and the actors are stopped anyway: close what blocks it with context.AfterFunc(role, ...)",
			slog.String("callback", left))
	}
}

// watchEnd returns a channel that is closed when nothing of the tree runs any more. The functions of Go of a failed start are left out:
// their Context ends only after Start has returned.
func (g *mailGuard) watchEnd() <-chan struct{} {
	ended := make(chan struct{})
	go func() {
		<-g.tree.empty
		if role := g.role(); role.left.Load() {
			role.work.Wait()
		}
		close(ended)
	}()
	return ended
}

// awaitLeaseEnd returns leaseGrace after the lease term of an active role has ended, or when ctx ends.
func awaitLeaseEnd(ctx context.Context, role *Context) {
	for role.Role() == Active {
		select {
		case <-ctx.Done():
			return
		case <-time.After(max(time.Until(role.HeldUntil()), 0) + leaseGrace):
		}
		if leaseEnded(role) {
			return
		}
	}
	<-ctx.Done()
}

func leaseEnded(role *Context) bool { return leaseEndedAt(role, monotonic.Now()) }

func leaseEndedAt(role *Context, now time.Duration) bool {
	return role.entry.Role == Active && role.entry.Lease != nil && !role.entry.Lease.HoldsAt(role.entry.Term, now)
}
