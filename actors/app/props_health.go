package app

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/process"
)

// A stall is one message of one actor, from when a probe first waited behind it.
type stall struct {
	actor *treeActor
	since *time.Time
}

// stallOf probes an actor. One that is stopping serves nobody, so its whole stop counts as one message.
func stallOf(a *treeActor) stall {
	if since := a.stoppingAt.Load(); since != nil {
		return stall{a, since}
	}
	return stall{a, a.busySince()}
}

func (s stall) isOver() bool {
	hasMovedOn := s.actor.probedAt.Load() != s.since && s.actor.stoppingAt.Load() != s.since
	return hasMovedOn || s.actor.ended.Load() || s.actor.givesWay.Load()
}

// lookEvery is the longest time between two looks at a probe.
const lookEvery = 100 * time.Millisecond

// check fails if one message of the top actor or the callee outlasts ctx. Checks fail in a row only for the same message, so an actor with
// many slow messages is well.
func (g *mailGuard) check(ctx context.Context) error {
	if _, isBounded := ctx.Deadline(); !isBounded {
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, process.DefaultTimeout)
		defer cancel()
	}
	var stalls []stall
	if known := g.stalled.Swap(nil); known != nil {
		stalls = []stall{*known}
	} else {
		for _, a := range g.fronts() {
			stalls = append(stalls, stallOf(a))
		}
	}
	for pause := time.Millisecond; len(stalls) > 0; pause = min(2*pause, lookEvery) {
		if ctx.Err() != nil {
			longest := slices.MinFunc(stalls, func(a, b stall) int { return a.since.Compare(*b.since) })
			g.stalled.Store(&longest)
			return stallError{longest.actor.pid.GetId(), time.Since(*longest.since)}
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
		stalls = slices.DeleteFunc(stalls, stall.isOver)
	}
	return nil
}

// fronts returns the actors of the top and of the present callee.
func (g *mailGuard) fronts() []*treeActor {
	callee := g.route.present()
	return slices.DeleteFunc(g.tree.livingFronts(), func(a *treeActor) bool { return !a.isTop && a.callee != callee })
}

type stallError struct {
	actor string
	lasts time.Duration
}

func (e stallError) Error() string {
	return fmt.Sprintf("app: actor %s has been in one message for %v", e.actor, e.lasts.Round(time.Millisecond))
}

func (stallError) Unwrap() error { return process.ErrTimeout }
