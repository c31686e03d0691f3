package entity

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/plumbing/memory"
	"github.com/gendac/gendac/behaviours/process"
)

// A member has what the entities of one actor system share. It exists while it has a localGroup, a stuck actor or an observer.
type member struct {
	system   *actor.ActorSystem
	observer atomic.Pointer[entityhost.Observer]
	runnable runQueue
	solo     delivery.SoloTurn
	budget   budget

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
		m.runnable.lane.Gate = process.GateOf(system)
		m.budget.setLimits(memory.Limit())
		members.all[system] = m
	}
	f(m)
	if len(m.groups) == 0 && len(m.stuck) == 0 && m.observer.Load() == nil {
		delete(members.all, system)
	}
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
			m.listGroups()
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

// observe is entityhost.Observe.
func observe(system *actor.ActorSystem, o entityhost.Observer) (stop func()) {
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

// listObservers is called with members.mu held.
func listObservers() {
	all := map[*actor.ActorSystem]*entityhost.Observer{}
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
