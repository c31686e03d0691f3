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

// A station does for all units of one group on one member what would be wasted on each: it looks for due messages, watches the
// store, and erases old records. No unit has that work for the others, so it goes on wherever the group runs.
type station struct {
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

func startStation(group string, c Config, dict *gdict.Dict) *station {
	st := &station{group: group, scanner: delivery.NewScanner(group), units: map[int]*unit{}}
	st.limiter = delivery.NewLimiter(c.Deliveries)
	st.monitor = storeconn.NewMonitor(group, func() []*storeconn.Conn { return partsOf(st, func(u *unit) *storeconn.Conn { return u.conn }) })
	st.moves = moving.NewWatcher(group, func() []*moving.Participant {
		return partsOf(st, func(u *unit) *moving.Participant { return u.inMoves })
	})
	ctx, end := context.WithCancel(context.Background())
	st.end = end
	st.startSweep = sync.OnceFunc(func() { go st.monitor.Sweep(ctx) })
	go st.scanner.Run(ctx, st.scanScope)
	go st.monitor.Watch(ctx)
	go st.moves.Run(ctx, dict)
	return st
}

// groupOf returns the way to a group. Finding a unit does not depend on the role of u, which may end.
func (st *station) groupOf(u *unit, name string) *Group {
	if g, has := st.groups.Load(name); has {
		return g.(*Group)
	}
	g := In(name, u.role.Group)
	if _, err := g.route(0); err == nil { // names of no group are not kept
		st.groups.Store(name, g)
	}
	return g
}

func (st *station) allUnits() []*unit { return partsOf(st, func(u *unit) *unit { return u }) }

// partsOf returns one part of each unit.
func partsOf[T any](st *station, part func(*unit) T) []T {
	st.mu.Lock()
	defer st.mu.Unlock()
	parts := make([]T, 0, len(st.units))
	for _, u := range st.units {
		parts = append(parts, part(u))
	}
	return parts
}

// scanScope returns the store and the units for one pass of the scanner.
func (st *station) scanScope() (_ delivery.Scope, isOpen bool) {
	through := st.monitor.Connected()
	if through == nil {
		return delivery.Scope{}, false
	}
	st.startSweep()
	wakers := map[int]func(Wake){}
	for _, u := range st.allUnits() {
		wakers[u.number] = u.found
	}
	copies, _ := through.Copies.Count()
	wakerOf := func(key string) func(Wake) { return wakers[ownership.CopyOf(key, copies)] }
	return delivery.Scope{Store: through, Logger: through.Role.Logger(), WakerOf: wakerOf}, true
}
