package entity

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/moving"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/plumbing/clustertime"
	"github.com/gendac/gendac/gdict"
)

func startUnit(role *app.Context, s app.Start, a *application) (*unit, error) {
	names := strings.Split(role.Instance(), "/")
	group, number := names[0], ownership.OnlyCopy
	copies, err := copiesOf(role.Group, group)
	if err != nil {
		return nil, err
	}
	if len(names) > 2 {
		if number, err = strconv.Atoi(names[1]); err != nil {
			return nil, fmt.Errorf("entity: %s is not a numbered copy of a group", role.Instance())
		}
	}
	if err := dictstore.FollowDuring(role, role.Dict()); err != nil {
		return nil, err
	}
	storeMayKnowMore := a.config.Store != nil && storeconn.CheckResumed(copies) != nil // the first open compares again
	if err := checkTypes(a.contract, role.Dict(), group); err != nil && !storeMayKnowMore {
		return nil, fmt.Errorf("%w: %w", err, app.ErrCannotStart)
	}
	clock := clustertime.Of(role.System())
	clock.Await(role)
	u := &unit{
		Config: a.config, app: a, role: role, system: role.System(), copies: copies, uptime: timing.Uptime{Start: time.Now(), Cluster: clock},
		dict: role.Dict(), keys: dictstore.PrefixOf(group), group: group, number: number,
		claims: ownership.New(role.Dict(), ownership.GroupOf(group, copies.MayAct), number, role.Epoch()),
		owner:  storage.Owner{Group: group, Unit: ownership.UnitName(group, number), Epoch: role.Epoch()},
		left:   make(chan struct{}, 1), slots: map[string]*slot{}, calls: map[uint32]*job{},
	}
	mayFollowDeath := s.Kind != app.Takeover && u.dict.View().IsKey(u.keys.Unit(number))
	u.limits = leaveLimits{grace: u.shortLimits().grace, patience: maxPatience}
	u.props = u.entityProps(a.props)
	u.life, u.end = context.WithCancel(context.Background())
	u.deliveries = storeconn.ForDelivery(u.life)
	u.replyTo, _ = u.system.ProcessRegistry.Add((*replies)(u), "entity-replies/"+strconv.FormatUint(units.Add(1), 10))
	u.connect()
	u.join(mayFollowDeath)
	context.AfterFunc(role, u.quit)
	u.unserve = doors.Serve(u.system, role.Instance(), role.Epoch(), u)
	u.lateTo, _ = u.system.ProcessRegistry.Add((*lateDoor)(u), doors.ID(role.Instance(), role.Epoch())+lateSuffix)
	departure.Of(role).SetTree((*drain)(u))
	role.Go(u.conn.Run)
	role.Go(u.follow)
	role.Go(u.attempts.Run)
	role.Go(u.sweep)
	role.Go(func() error {
		recordTypes(a.contract, u.conn, group)
		return nil
	})
	return u, nil
}

// units numbers the units of this process.
var units atomic.Uint64

// connect gives a unit the connection to its store, and its part in moves between stores.
func (u *unit) connect() {
	u.conn = storeconn.New(storeconn.Config{
		Role: u.role, Life: u.life, Clock: u.uptime, Dict: u.dict, Owner: u.owner, Claims: u.claims, Copies: u.copies,
		Store: u.Store, Movable: u.Movable, Within: storeWithin(u.Config), DoubtFor: min(u.Timeout, u.Remember), Remember: u.Remember,
		KeepsDay:   u.app.keepsDay,
		CheckTypes: func() error { return checkTypes(u.app.contract, u.dict, u.group) },
		Recovered:  func() { u.local.scanner.Poke() },
		GiveUp: func(why error) {
			u.app.givenUp.Store(activeOn{u.system, u.role.Instance()}, surrender{time.Now(), why})
			u.role.Fail(why)
		},
		Pending: func(ctx context.Context, group string, tags []string) ([]string, error) {
			return u.local.groupOf(u, group).pending(ctx, tags)
		},
	})
	u.inMoves = &moving.Participant{
		Role: u.role, Dict: u.dict, Owner: u.owner, Claims: u.claims, Copies: u.copies,
		Store: u.Store, Movable: u.Movable, Within: storeWithin(u.Config),
	}
}

// join gives a unit its member and its localGroup.
func (u *unit) join(mayFollowDeath bool) {
	withMember(u.system, func(m *member) {
		if m.groups[u.group] == nil {
			m.groups[u.group] = startLocalGroup(u.group, u.Config, u.dict)
			m.listGroups()
		}
		u.member, u.local = m, m.groups[u.group]
		u.conn.ReportTo(u.local.monitor)
		u.attempts = delivery.NewAttemptLog(delivery.LogConfig{
			Role: u.role, Logger: u.role.Logger(), Dict: u.dict, Keys: u.keys, Clock: u.uptime, Solo: &m.solo, Wake: u.offer,
			Limit: u.Attempts, Timeout: u.Timeout, WriteWithin: storeWithin(u.Config), MayFollowDeath: mayFollowDeath,
		})
		u.local.mu.Lock()
		defer u.local.mu.Unlock()
		u.local.units[u.number] = u
	})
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
	go judgeCalls(ctx, local)
	go local.moves.Run(ctx, dict)
	return local
}

// scanScope returns the store and the units for one pass of the scanner.
func (local *localGroup) scanScope() (_ delivery.Scope, isOpen bool) {
	through := local.monitor.Connected()
	if through == nil {
		return delivery.Scope{}, false
	}
	local.startSweep()
	wakers := map[int]func(storage.Wake){}
	for _, u := range local.allUnits() {
		wakers[u.number] = u.found
	}
	copies, _ := through.Copies.Count()
	wakerOf := func(key string) func(storage.Wake) { return wakers[ownership.CopyOf(key, copies)] }
	store, weight := through.Among(copies, slices.Collect(maps.Keys(wakers)))
	return delivery.Scope{Store: store, Clock: through.Clock.Cluster, Weight: weight, Logger: through.Role.Logger(), WakerOf: wakerOf}, true
}
