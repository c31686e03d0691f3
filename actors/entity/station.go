package entity

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/gdict"
)

const (
	scanEvery = time.Second
	scanPage  = 1024

	// The scanner begins with the first due message again only after so long for each one that it has found. Messages that stay overdue
	// then cost a bounded share of a core.
	restPerWake = 20 * time.Microsecond
	minRest     = 10 * time.Millisecond
)

// A station does for all units of one group on one member what would be wasted on each: it looks for due messages, watches the
// store, and erases old records. No unit has that work for the others, so it goes on wherever the group runs.
type station struct {
	group string
	end   context.CancelFunc
	poked chan struct{}

	groups  sync.Map     // the *Group of each receiver of durable messages, by its name
	overdue atomic.Int64 // as of the latest full pass

	gate  gate
	lanes chan struct{} // one for each request to an outside store that is under way for a durable message
	watch storeWatch

	moveNews    bell         // rings when the record of the move changes, or this member has checked it
	checkedMove atomic.Int64 // when the move began that this member can follow
	isChecking  atomic.Bool

	mu    sync.Mutex
	units map[int]*unit // by copy
}

func startStation(group string, c Config, dict *gdict.Dict) *station {
	st := &station{group: group, poked: make(chan struct{}, 1), lanes: make(chan struct{}, deliveryLanes), units: map[int]*unit{}}
	st.gate.Limit = c.Deliveries
	ctx, end := context.WithCancel(context.Background())
	st.end = end
	connected := make(chan struct{})
	go st.scan(ctx, sync.OnceFunc(func() { close(connected) }))
	go st.sweep(ctx, connected)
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

// poke has the scanner look at all due messages soon, because a unit has gained keys.
func (st *station) poke() { timing.Signal(st.poked) }

// isNear reports whether a scanner may have passed a time already, on a member whose clock is a little ahead.
func isNear(due time.Time) bool { return time.Until(due) < 2*scanEvery }

// A scanner wakes the keys of its station's units when their messages are due. It holds one page at a time.
type scanner struct {
	*station
	cursor   *Wake     // the latest that was handed on
	nextFull time.Time // until then, a pass goes on from the cursor
	failing  bool
}

func (st *station) scan(ctx context.Context, onConnected func()) {
	sc := scanner{station: st}
	for ctx.Err() == nil {
		until := time.Now().Add(scanEvery)
		goOn := true
		if u := st.connected(); u != nil {
			onConnected()
			goOn = sc.pass(ctx, u, until)
		}
		if !goOn || !sc.await(ctx, until) {
			timing.Sleep(ctx, minRest) // units start together, and each pokes
		}
	}
}

// await returns false if it was poked before a time, or ctx has ended.
func (sc *scanner) await(ctx context.Context, t time.Time) bool {
	for wait := time.Until(t); wait > 0; wait = time.Until(t) {
		timer := time.NewTimer(min(wait, scanEvery))
		select {
		case <-timer.C:
			if wait > 2*scanEvery { // the clock has been set back
				return false
			}
			continue
		case <-sc.poked:
		case <-ctx.Done():
		}
		timer.Stop()
		return false
	}
	return true
}

// pass wakes the key of each message that is due until a time, when it is due. It returns false if it was interrupted.
func (sc *scanner) pass(ctx context.Context, through *unit, until time.Time) bool {
	began := time.Now()
	isFull := !began.Before(sc.nextFull)
	if isFull {
		sc.cursor = nil
	}
	units := map[int]*unit{}
	for _, u := range sc.allUnits() {
		units[u.number] = u
	}
	copies, _ := through.copies.Count()
	var found, overdue int64
	defer func() {
		if isFull {
			sc.nextFull = began.Add(time.Duration(found) * restPerWake)
			sc.overdue.Store(overdue)
		}
	}()
	for more := true; more; {
		page := sc.read(ctx, through, until)
		more = len(page) >= scanPage
		for i, w := range page {
			if u := units[ownership.CopyOf(w.Key, copies)]; u != nil {
				if !sc.await(ctx, w.Due) {
					return false
				}
				if began.Sub(w.Due) > scanEvery {
					overdue++
				}
				u.found(w)
			}
			sc.cursor = &page[i]
			found++
		}
	}
	return true
}

// read returns the page after the cursor; none if the store fails.
func (sc *scanner) read(ctx context.Context, through *unit, until time.Time) []Wake {
	page, err := through.keeper.Due(ctx, DueQuery{Group: sc.group, Until: timing.RoundUp(until), After: sc.cursor, Limit: scanPage})
	if err != nil && !sc.failing && ctx.Err() == nil {
		through.role.Logger().Error("durable messages wait for their store", slog.Any("err", err))
	}
	sc.failing = err != nil
	if err != nil {
		return nil
	}
	return page
}
