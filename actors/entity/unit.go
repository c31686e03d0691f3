package entity

import (
	"container/list"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/internal/busiest"
	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/listing"
	"github.com/gendac/gendac/actors/entity/internal/moving"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/gdict"
)

// atOnce is how many entities are stopped together.
const atOnce = 256

// A unit has the entities of one activation of one copy.
type unit struct {
	Config
	group   string
	number  int // the number of its copy
	keys    dictstore.Prefix
	dict    *gdict.Dict
	claims  *ownership.Claims
	app     *application
	role    *app.Context
	system  *actor.ActorSystem
	copies  active.Copies
	props   *actor.Props
	member  *member
	local   *localGroup
	uptime  timing.Uptime
	replyTo *actor.PID // of its replies
	lateTo  *actor.PID // the PID of the lateDoor
	unserve func()

	owner    storage.Owner
	conn     *storeconn.Conn
	inMoves  *moving.Participant
	attempts *delivery.AttemptLog
	pauses   delivery.Pauses
	freezes  listing.Freezes

	// life outlasts the role, so that what is being handled at a switchover is stored and answered.
	life       context.Context
	end        context.CancelFunc
	deliveries context.Context // life, for the requests to the store that deliver durable messages

	live     atomic.Int64  // actors
	starting sync.Map      // each *Entity that is being spawned, by its name
	reported sync.Map      // see reportOnce
	left     chan struct{} // signalled when a leaving slot is gone
	lost     atomic.Int64  // casts and last changes of actors that a planned stop has not stored

	mu         sync.Mutex
	slots      map[string]*slot
	used       list.List       // of the slots that are not about to end, the least recently used first
	watched    []*slot         // those that are busy, or wait for their actor or for an answer
	calls      map[uint32]*job // the open calls that have been posted, by their number
	lastCall   uint32
	stopped    bool        // the unit takes no further key, except through its lateDoor
	isDraining bool        // a planned stop has begun
	limits     leaveLimits // the time that keys have to leave
	mailRev    uint64      // the revision of the dictionary that has the latest durable message of which it was told
	busiest    busiest.List
}

// clock returns the time since the unit has started. It is never zero.
func (u *unit) clock() time.Duration { return u.uptime.Now() }

// use makes a slot the most recently used. Like the methods up to close, it is called with mu held.
func (u *unit) use(s *slot) {
	switch {
	case s.leaving.Load() || s.abandoned.Load():
	case s.place == nil:
		s.place = u.used.PushBack(s)
		u.member.budget.live.Add(s.weight)
	default:
		u.used.MoveToBack(s.place)
	}
}

// slotOf finds or makes the slot of a key, if this unit may have it.
func (u *unit) slotOf(key string) (*slot, *refusal) {
	if s := u.slots[key]; s != nil {
		if s.leaving.Load() {
			return nil, away(ownership.ErrMoving)
		}
		return s, nil
	}
	if u.stopped {
		return nil, away(storeconn.ErrNotActive)
	}
	return u.newSlot(key)
}

// newSlot makes the slot of a key, if the claims allow that.
func (u *unit) newSlot(key string) (*slot, *refusal) {
	switch isFinal, why := u.claims.Admit(key, u.conn.Failure()); {
	case isFinal:
		return nil, failed(why)
	case why != nil:
		return nil, away(why)
	}
	if u.used.Len() >= u.Max && !u.makeRoom() {
		return nil, failed(fmt.Errorf("%w: the unit is full (Config.Max is %d), and its least recently used entities are busy", process.ErrOverload, u.Max))
	}
	s := &slot{unit: u, key: key, messages: u.busiest.CounterOf(key)}
	u.slots[key] = s
	return s, nil
}

func (u *unit) makeRoom() bool {
	s := u.leastRecentlyUsed()
	if s != nil {
		s.evict()
	}
	return s != nil
}

// leastRecentlyUsed returns the first idle slot, or nil if all of the oldest are busy.
func (u *unit) leastRecentlyUsed() *slot {
	for place, i := u.used.Front(), 0; place != nil && i < atOnce; place, i = place.Next(), i+1 {
		if s := place.Value.(*slot); s.watchAt == 0 {
			return s
		}
	}
	return nil
}

// forget drops what the unit has of a job that is over.
func (u *unit) forget(j *job) {
	if number := j.sender.GetRequestId(); u.calls[number] == j {
		delete(u.calls, number)
	}
	if j.cancel != nil {
		j.cancel()
	}
	j.slot.discharge(j.cost)
}

// remove takes a slot out of the unit.
func (u *unit) remove(s *slot) {
	s.unlist()
	s.discharge(s.waiting)
	u.unwatch(s)
	u.returnPermit(s)
	if u.slots[s.key] == s {
		delete(u.slots, s.key)
	}
	if s.leaving.Load() {
		timing.Signal(u.left)
	}
}

// close ends a slot that has no actor and nothing to do.
func (u *unit) close(s *slot) {
	s.closed = true
	u.remove(s)
}

// expect lets the actor answer a call with Respond of protoactor.
func (u *unit) expect(j *job) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.lastCall++
	j.sender.Address, j.sender.Id, j.sender.RequestId = u.replyTo.GetAddress(), u.replyTo.GetId(), u.lastCall
	u.calls[u.lastCall] = j
}

// watch, unwatch and returnPermit are called with mu held.

func (u *unit) watch(s *slot) {
	if s.watchAt == 0 {
		u.watched = append(u.watched, s)
		s.watchAt = len(u.watched)
	}
}

func (u *unit) unwatch(s *slot) {
	if s.watchAt == 0 {
		return
	}
	last := len(u.watched) - 1
	moved := u.watched[last]
	u.watched[s.watchAt-1], moved.watchAt = moved, s.watchAt
	u.watched[last] = nil
	u.watched, s.watchAt = u.watched[:last], 0
}

func (u *unit) returnPermit(s *slot) {
	s.returnShare()
	if !s.permit {
		return
	}
	s.permit, s.mail = false, false
	u.local.limiter.Return()
}
