package entity

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/moving"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
)

// A localGroup does for all units of one group on one member what would be wasted on each: it looks for due messages, watches the
// store, and erases old records. No unit has that work for the others, so it goes on wherever the group runs.
type localGroup struct {
	group      string
	end        context.CancelFunc
	scanner    *delivery.Scanner
	startSweep func()   // has an effect once, when a unit has first opened its store
	groups     sync.Map // the *Group of each receiver of durable messages, by its name
	limiter    *delivery.Limiter
	monitor    *storeconn.Monitor

	moves  *moving.Watcher
	tally  outcome.Tally
	drifts driftWatch
	types  usedTypes
	tooNew sighting // the latest ErrTooNew

	work    atomic.Int64 // bytes: see budget
	evicted sighting     // the latest eviction for the budget
	refused sighting     // the latest refusal for the budget

	mu    sync.Mutex
	units map[int]*unit // by copy
}

// groupOf returns the way to a group. Finding a unit does not depend on the role of u, which may end.
func (local *localGroup) groupOf(u *unit, name string) *Group {
	if g, has := local.groups.Load(name); has {
		return g.(*Group)
	}
	g := In(name, u.role.Group)
	if _, err := g.route(0); err == nil { // names of no group are not kept
		local.groups.Store(name, g)
	}
	return g
}

func (local *localGroup) allUnits() []*unit { return partsOf(local, func(u *unit) *unit { return u }) }

// partsOf returns one part of each unit.
func partsOf[T any](local *localGroup, part func(*unit) T) []T {
	local.mu.Lock()
	defer local.mu.Unlock()
	parts := make([]T, 0, len(local.units))
	for _, u := range local.units {
		parts = append(parts, part(u))
	}
	return parts
}
