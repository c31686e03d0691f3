package entity

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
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
	lanes      chan struct{} // one for each request to an outside store that is under way for a durable message
	watch      storeWatch

	moveNews    bell         // rings when the record of the move changes, or this member has checked it
	checkedMove atomic.Int64 // when the move began that this member can follow
	isChecking  atomic.Bool

	mu    sync.Mutex
	units map[int]*unit // by copy
}

func startStation(group string, c Config, dict *gdict.Dict) *station {
	st := &station{group: group, scanner: delivery.NewScanner(group), lanes: make(chan struct{}, deliveryLanes), units: map[int]*unit{}}
	st.limiter = delivery.NewLimiter(c.Deliveries)
	ctx, end := context.WithCancel(context.Background())
	st.end = end
	st.startSweep = sync.OnceFunc(func() { go st.sweep(ctx) })
	go st.scanner.Run(ctx, st.scanScope)
	go st.watchStore(ctx)
	go st.escortMoves(ctx, dict)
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

func (st *station) allUnits() []*unit {
	st.mu.Lock()
	defer st.mu.Unlock()
	return slices.Collect(maps.Values(st.units))
}

// unitOf returns nil if the station has no such copy.
func (st *station) unitOf(number int) *unit {
	st.mu.Lock()
	defer st.mu.Unlock()
	return st.units[number]
}

// connected returns a unit whose store is open, or nil.
func (st *station) connected() *unit {
	st.mu.Lock()
	defer st.mu.Unlock()
	var first *unit
	for _, u := range st.units {
		if u.link.isOpen() && u.role.Err() == nil && (first == nil || u.number < first.number) {
			first = u
		}
	}
	return first
}

// scanScope returns the store and the units for one pass of the scanner.
func (st *station) scanScope() (_ delivery.Scope, isOpen bool) {
	through := st.connected()
	if through == nil {
		return delivery.Scope{}, false
	}
	st.startSweep()
	wakers := map[int]func(Wake){}
	for _, u := range st.allUnits() {
		wakers[u.number] = u.found
	}
	copies, _ := through.copies.Count()
	wakerOf := func(key string) func(Wake) { return wakers[ownership.CopyOf(key, copies)] }
	return delivery.Scope{Store: through.keeper, Logger: through.role.Logger(), WakerOf: wakerOf}, true
}
