package entity

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/memory"
	"github.com/gendac/gendac/behaviours/process"
)

// These estimate what entities take of the memory, in bytes.
const (
	slotCost    = 3 << 10  // a slot with its actor and mailbox
	keyCopies   = 3        // a key is also in the actor's name and PID
	stateCopies = 4        // a state is held as stored, as encoded last, and as Go values, which take about twice as much
	jobCost     = 768      // a request without its body
	stackCost   = 16 << 10 // a slot that runs or is blocked: see grow
)

// shortQueue is the bytes of one key's requests that count as no backlog.
const shortQueue = 64 << 10

// A budget bounds the memory of all entities of a member. It has two parts.
//
//  1. Live is the weight of the slots in the units' used lists. Beyond its limit, the least recently used idle ones are evicted, of any group.
//  2. Work is the requests that are queued or open, and the stacks of the slots that run. Each localGroup counts its own. Beyond its limit,
//     requests are refused, but only to the keys and groups that have much of it.
type budget struct {
	liveLimit, workLimit atomic.Int64
	live                 atomic.Int64
	groups               atomic.Pointer[[]*localGroup] // member.groups, for readers without its lock
	trimming             sync.Mutex
}

func (b *budget) setLimits(of memory.Size) {
	b.liveLimit.Store(of.Entities())
	b.workLimit.Store(of.Waiting())
}

// listGroups is called with members.mu held, whenever member.groups has changed.
func (m *member) listGroups() { m.budget.groups.Store(new(slices.Collect(maps.Values(m.groups)))) }

// checkRoom returns why a slot takes no further request. The slot is nil for a key that has none. It is called with mu held.
func (u *unit) checkRoom(s *slot) *refusal {
	b := &u.member.budget
	limit := b.workLimit.Load()
	if u.local.work.Load() <= limit/8 { // this group is not the cause
		return nil
	}
	var work int64
	for _, local := range *b.groups.Load() {
		work += local.work.Load()
	}
	hasBacklog := s != nil && s.waiting > shortQueue
	if work <= limit/2 || (work <= limit && !hasBacklog) { // backlogs leave half of the room to other keys
		return nil
	}
	why := fmt.Errorf("%w: the requests that wait for entities on this member fill their %d MiB of memory", process.ErrOverload, limit>>20)
	u.local.refused.note("", why.Error())
	return failed(why)
}

// charge, discharge and reweigh are called with unit.mu held.

// charge counts a job as work of its slot.
func (s *slot) charge(j *job) {
	j.cost = int64(jobCost + len(j.body) + len(j.trace))
	s.waiting += j.cost
	s.unit.local.work.Add(j.cost)
}

// discharge takes back up to so many bytes of charge. A slot that comes to rest or leaves its unit takes back all, so a job that is
// dropped on some other way than unit.forget leaves nothing behind.
func (s *slot) discharge(bytes int64) {
	if bytes = min(bytes, s.waiting); bytes > 0 {
		s.waiting -= bytes
		s.unit.local.work.Add(-bytes)
	}
}

// reweigh is for the goroutine of the slot.
func (s *slot) reweigh() {
	weight := int64(slotCost + keyCopies*len(s.key))
	if e := s.live; e != nil {
		weight += int64(stateCopies * (len(e.stored.State) + len(e.stored.Machine)))
	}
	if s.place != nil && weight != s.weight {
		s.unit.member.budget.live.Add(weight - s.weight)
	}
	s.weight = weight
}

// trim evicts entities while they are beyond their limit. Its caller holds no lock.
func (b *budget) trim() {
	limit := b.liveLimit.Load()
	if b.live.Load() <= limit || !b.trimming.TryLock() {
		return
	}
	defer b.trimming.Unlock()
	goal := limit - min(limit/16, 1<<20) // so that not every new key causes a look at all units
	var units []*unit
	for _, local := range *b.groups.Load() {
		units = append(units, local.allUnits()...)
	}
	for evicted := 1; evicted > 0 && b.live.Load() > goal; {
		var longest time.Duration
		for _, u := range units {
			longest = max(longest, u.longestIdle())
		}
		evicted = 0
		for _, u := range units {
			evicted += u.evictUntil(goal, longest-longest/8)
		}
	}
}

// longestIdle returns the time since the least recently used idle entity has had a message; zero if there is none.
func (u *unit) longestIdle() time.Duration {
	u.mu.Lock()
	defer u.mu.Unlock()
	if s := u.leastRecentlyUsed(); s != nil {
		return u.clock() - s.at
	}
	return 0
}

// evictUntil evicts entities that have been idle for some time, until the member's live entities weigh no more than a goal.
func (u *unit) evictUntil(goal int64, idleFor time.Duration) (evicted int) {
	b := &u.member.budget
	u.mu.Lock()
	defer u.mu.Unlock()
	for since := u.clock() - idleFor; b.live.Load() > goal; evicted++ {
		s := u.leastRecentlyUsed()
		if s == nil || s.at > since {
			break
		}
		s.evict()
	}
	if evicted > 0 {
		u.local.evicted.note("", fmt.Sprintf("the live entities on this member fill their %d MiB of memory", b.liveLimit.Load()>>20))
	}
	return evicted
}
