package entity

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"go.opentelemetry.io/otel/trace"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/moving"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
)

// A member has what the entities of one actor system share. It exists while it has a localGroup, a stuck actor or an observer.
type member struct {
	system   *actor.ActorSystem
	observer atomic.Pointer[Observer]
	runnable runQueue
	solo     delivery.SoloTurn

	// These are guarded by members.mu.
	groups map[string]*localGroup // by group
	stuck  map[Address][]stuckActor
}

// A stuckActor was abandoned in a callback, and has not ended.
type stuckActor struct {
	slot  *slot
	since time.Time
}

var members = struct {
	mu  sync.Mutex
	all map[*actor.ActorSystem]*member
}{all: map[*actor.ActorSystem]*member{}}

// withMember calls f with the member of a system, under the lock of all members.
func withMember(system *actor.ActorSystem, f func(*member)) {
	members.mu.Lock()
	defer members.mu.Unlock()
	m := members.all[system]
	if m == nil {
		m = &member{system: system, groups: map[string]*localGroup{}, stuck: map[Address][]stuckActor{}}
		members.all[system] = m
	}
	f(m)
	if len(m.groups) == 0 && len(m.stuck) == 0 && m.observer.Load() == nil {
		delete(members.all, system)
	}
}

// join gives a unit its member and its localGroup.
func (u *unit) join(mayFollowDeath bool) {
	withMember(u.system, func(m *member) {
		if m.groups[u.group] == nil {
			m.groups[u.group] = startLocalGroup(u.group, u.Config, u.dict)
		}
		u.member, u.local = m, m.groups[u.group]
		u.conn = storeconn.New(storeconn.Config{
			Role: u.role, Life: u.life, Clock: u.uptime, Dict: u.dict, Owner: u.owner, Claims: u.claims, Copies: u.copies,
			Store: u.Store, Movable: u.Movable, Within: storeWithin(u.Config), DoubtFor: min(u.Timeout, u.Remember), Remember: u.Remember,
			Recovered: u.local.scanner.Poke,
			GiveUp: func(why error) {
				u.app.givenUp.Store(activeOn{u.system, u.role.Instance()}, departure{time.Now(), why})
				u.role.Fail(why)
			},
			Pending: func(ctx context.Context, group string, tags []string) ([]string, error) {
				return u.local.groupOf(u, group).pending(ctx, tags)
			},
		}, u.local.monitor)
		u.inMoves = &moving.Participant{
			Role: u.role, Dict: u.dict, Owner: u.owner, Claims: u.claims, Store: u.Store, Movable: u.Movable, Within: storeWithin(u.Config),
		}
		u.attempts = delivery.NewAttemptLog(delivery.LogConfig{
			Role: u.role, Logger: u.role.Logger(), Dict: u.dict, Keys: u.keys, Clock: u.uptime, Solo: &m.solo, Wake: u.offer,
			Limit: u.Attempts, Timeout: u.Timeout, WriteWithin: storeWithin(u.Config), MayFollowDeath: mayFollowDeath,
		})
		u.local.mu.Lock()
		defer u.local.mu.Unlock()
		u.local.units[u.number] = u
	})
}

// quit takes a unit from its localGroup, which ends with its last unit.
func (u *unit) quit() {
	withMember(u.system, func(m *member) {
		local := u.local
		local.mu.Lock()
		defer local.mu.Unlock()
		if local.units[u.number] != u {
			return
		}
		delete(local.units, u.number)
		if len(local.units) == 0 {
			local.end()
			delete(m.groups, u.group)
		}
	})
}

// The methods for stuck actors look the member up again, because those outlive their unit, and its member may have been replaced.

func (m *member) stick(s *slot) {
	withMember(m.system, func(m *member) { m.stuck[s.address()] = append(m.stuck[s.address()], stuckActor{s, time.Now()}) })
}

func (m *member) unstick(s *slot) {
	withMember(m.system, func(m *member) {
		at := s.address()
		m.stuck[at] = slices.DeleteFunc(m.stuck[at], func(a stuckActor) bool { return a.slot == s })
		if len(m.stuck[at]) == 0 {
			delete(m.stuck, at)
		}
	})
}

func (m *member) countStuck(at Address) (n int) {
	withMember(m.system, func(m *member) { n = len(m.stuck[at]) })
	return n
}

// An Observer is told what the entities of a member do. Its functions may be nil. They are called concurrently, and must not block.
type Observer struct {
	Activated func(group string)                     // an actor was started
	Answered  func(group string, took time.Duration) // a call was answered or refused, so long after its unit had queued it
	// Staged gets each stage that a call, a cast or an attempt at a durable message has gone through.
	Staged func(group string, stage Stage, took time.Duration)
	// Tracer makes spans of the messages whose sender has a sampled span, and of their stages. It may be nil.
	Tracer trace.Tracer
}

// Observe sets the observer of the entities in an actor system, until stop. A system has one at a time.
func Observe(system *actor.ActorSystem, o Observer) (stop func()) {
	withMember(system, func(m *member) {
		m.observer.Store(&o)
		listObservers()
	})
	return func() {
		withMember(system, func(m *member) {
			m.observer.CompareAndSwap(&o, nil)
			listObservers()
		})
	}
}

// observers lets a sender find the observer of its system without a lock. It is nil while no system has one.
var observers atomic.Pointer[map[*actor.ActorSystem]*Observer]

// listObservers is called with members.mu held.
func listObservers() {
	all := map[*actor.ActorSystem]*Observer{}
	for system, m := range members.all {
		if o := m.observer.Load(); o != nil {
			all[system] = o
		}
	}
	if len(all) == 0 {
		observers.Store(nil)
		return
	}
	observers.Store(&all)
}

// GroupStats describe the entities of one group on one member.
type GroupStats struct {
	Group   string
	Live    int // actors
	Queued  int // messages that wait for an actor
	Overdue int // durable messages that have no delay or are over a second late, as of the latest scan; those of one key and time count once
	Failing int // durable messages that have failed five times or more
	Parked  int // durable messages that are not tried any more; they do not count as Failing
	Stuck   int // actors that were abandoned in a callback, and have not ended

	// Each of these is zero if there is no such trouble.
	OldestFailing, OldestParked, OldestStuck Trouble
	StoreFailing                             Trouble // requests to the store keep failing, or the group may not use it
	LostWrites                               Trouble // the store lacks writes that were acknowledged
	Stranded                                 Trouble // durable messages to the group are due, and none of its units serves entities
}

// A Trouble is something that an operator should know of.
type Trouble struct {
	Key    string // of the entity, if it is about one
	Since  time.Time
	Why    string // the latest error; for a message also its sender
	Record string // the key of the dictionary that an operator erases to end the trouble, if there is one
}

func (t *Trouble) keepOldest(other Trouble) {
	if t.Since.IsZero() || cmp.Or(other.Since.Compare(t.Since), cmp.Compare(other.Key, t.Key)) < 0 {
		*t = other
	}
}

// Stats returns the groups that have an active unit or a stuck actor in an actor system, and those whose messages it has found stranded,
// sorted by name.
func Stats(system *actor.ActorSystem) []GroupStats {
	groups := map[string]*GroupStats{}
	of := func(group string) *GroupStats {
		if groups[group] == nil {
			groups[group] = &GroupStats{Group: group}
		}
		return groups[group]
	}
	var locals []*localGroup
	withMember(system, func(m *member) {
		for _, local := range m.groups {
			locals = append(locals, local)
		}
		for at, actors := range m.stuck {
			of(at.Group).Stuck += len(actors)
			of(at.Group).OldestStuck.keepOldest(Trouble{Key: at.Key, Since: actors[0].since})
		}
	})
	for _, local := range locals {
		of(local.group).Overdue = local.scanner.Overdue()
		for _, u := range local.allUnits() {
			u.addStats(of(local.group))
		}
		local.addTroubles(of)
	}
	all := make([]GroupStats, 0, len(groups))
	for _, g := range groups {
		all = append(all, *g)
	}
	slices.SortFunc(all, func(a, b GroupStats) int { return cmp.Compare(a.Group, b.Group) })
	return all
}

func (u *unit) addStats(g *GroupStats) {
	for _, f := range u.attempts.Failures(func(string) bool { return true }) {
		t := Trouble{Key: f.Key, Since: f.Since, Why: f.What + ": " + f.Why}
		switch {
		case f.IsParked:
			t.Record = u.keys.Notes() + string(f.ID)
			g.Parked++
			g.OldestParked.keepOldest(t)
		case f.Attempts >= delivery.AlarmAttempts:
			g.Failing++
			g.OldestFailing.keepOldest(t)
		}
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	g.Live += int(u.live.Load())
	for _, s := range u.watched {
		g.Queued += len(s.queue)
	}
}

// addTroubles adds what is known of the group's store to the figures of the group, and of others.
func (local *localGroup) addTroubles(of func(group string) *GroupStats) {
	units := local.allUnits()
	if len(units) == 0 {
		return
	}
	view := units[0].dict.View()
	g, report := of(local.group), local.monitor.Report(view, moving.Read(view).Moves(local.group))
	g.StoreFailing = Trouble(cmp.Or(report.StoreFailing, moving.Stalled(view, local.group)))
	g.LostWrites = Trouble(report.LostWrites)
	for group, t := range report.Stranded {
		of(group).Stranded = Trouble(t)
	}
}
