package entity

import (
	"context"
	"sync"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/moving"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/gdict"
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

	moves *moving.Watcher

	mu    sync.Mutex
	units map[int]*unit // by copy
}

func startLocalGroup(group string, c Config, dict *gdict.Dict) *localGroup {
	local := &localGroup{group: group, scanner: delivery.NewScanner(group), units: map[int]*unit{}}
	local.limiter = delivery.NewLimiter(c.Deliveries)
	local.monitor = storeconn.NewMonitor(group, func() []*storeconn.Conn { return partsOf(local, func(u *unit) *storeconn.Conn { return u.conn }) })
	local.moves = moving.NewWatcher(group, func() []*moving.Participant {
		return partsOf(local, func(u *unit) *moving.Participant { return u.inMoves })
	})
	ctx, end := context.WithCancel(context.Background())
	local.end = end
	local.startSweep = sync.OnceFunc(func() { go local.monitor.Sweep(ctx) })
	go local.scanner.Run(ctx, local.scanScope)
	go local.monitor.Watch(ctx)
	go local.moves.Run(ctx, dict)
	return local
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

// scanScope returns the store and the units for one pass of the scanner.
func (local *localGroup) scanScope() (_ delivery.Scope, isOpen bool) {
	through := local.monitor.Connected()
	if through == nil {
		return delivery.Scope{}, false
	}
	local.startSweep()
	wakers := map[int]func(Wake){}
	for _, u := range local.allUnits() {
		wakers[u.number] = u.found
	}
	copies, _ := through.Copies.Count()
	wakerOf := func(key string) func(Wake) { return wakers[ownership.CopyOf(key, copies)] }
	return delivery.Scope{Store: through, Logger: through.Role.Logger(), WakerOf: wakerOf}, true
}
