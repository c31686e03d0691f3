package entity

import (
	"cmp"
	"container/list"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
)

const (
	atOnce     = 256                    // entities that are stopped together
	claimAgain = 100 * time.Millisecond // after a claim that was not stored
)

// A unit has the entities of one activation of one copy.
type unit struct {
	Config
	claims
	role   *app.Context
	copies active.Copies
	props  *actor.Props
	actors string // begins the names of its actors

	// life outlasts the role, so that what is being handled at a switchover is stored and answered.
	life context.Context
	end  context.CancelFunc

	mu      sync.Mutex
	slots   map[string]*slot
	used    list.List // of the slots that are not about to end, the least recently used first
	claimed int       // the copies of its stored claim; 0: it has none
	wanted  int       // those of the claim that it is about to store
	waiting error     // why that is not stored yet
	stopped bool
}

var errNoClaim = errors.New("entity: the unit has yet to claim its keys")

func startUnit(role *app.Context, props *actor.Props, c Config) (*unit, error) {
	names := strings.Split(role.Instance(), "/")
	group, number := names[0], onlyCopy
	copies, err := copiesOf(role.Group, group)
	if err != nil {
		return nil, err
	}
	if len(names) > 2 {
		if number, err = strconv.Atoi(names[1]); err != nil {
			return nil, fmt.Errorf("entity: %s is no numbered copy", role.Instance())
		}
	}
	u := &unit{
		Config: c, role: role, copies: copies, actors: "entity/" + group + "/", slots: map[string]*slot{}, waiting: errNoClaim,
		claims: claims{dict: role.Dict(), keys: prefixOf(group), group: group, number: number, epoch: role.Epoch(), mayAct: copies.MayAct},
	}
	u.props = props.Clone(actor.WithGuardian(guardian{}), actor.WithOnInit(u.adopt), actor.WithReceiverMiddleware(middleware))
	u.life, u.end = context.WithCancel(context.Background())
	role.Go(u.follow)
	role.Go(u.passivate)
	if number <= 1 {
		role.Go(u.sweep)
	}
	return u, nil
}

func (u *unit) adopt(c actor.Context) {
	u.mu.Lock()
	s := u.slots[strings.TrimPrefix(c.Self().GetId(), u.actors)]
	u.mu.Unlock()
	s.live.adopt(c)
}

// admit queues a request for its entity. It returns the reply if there is one already.
func (u *unit) admit(j *job) *wire.Reply {
	u.mu.Lock()
	defer u.mu.Unlock()
	s := u.slots[string(j.GetKey())]
	if s == nil {
		var refusal *wire.Reply
		if s, refusal = u.open(string(j.GetKey())); refusal != nil {
			return refusal
		}
	}
	switch {
	case s.leaving:
		return away(errMoving)
	case len(s.queue) >= u.Queue:
		return failed(fmt.Errorf("%w: %d messages wait for the entity, which is Config.Queue", process.ErrOverload, len(s.queue)))
	case s.place == nil:
		s.place = u.used.PushBack(s)
	default:
		u.used.MoveToBack(s.place)
	}
	s.queue, s.at = append(s.queue, j), j.came
	s.wake()
	if j.GetCast() {
		return &wire.Reply{}
	}
	return nil
}

var errMoving = errors.New("entity: the key belongs to another unit")

// open makes the slot of a key, if this unit may have it.
func (u *unit) open(key string) (*slot, *wire.Reply) {
	h := hash(key)
	switch {
	case u.stopped:
		return nil, away(errNotActive)
	case copyOf(h, u.wanted) != u.number && u.wanted != 0:
		return nil, away(errMoving)
	case u.wanted != u.claimed && copyOf(h, u.claimed) != u.number, u.wanted == 0:
		return nil, away(cmp.Or(u.waiting, errMoving))
	}
	if rival, is := u.rival(h, u.claimed); is {
		return nil, away(fmt.Errorf("entity: %s has yet to give up the key", rival))
	}
	if u.used.Len() >= u.Max && !u.makeRoom() {
		return nil, failed(fmt.Errorf("%w: the unit has %d entities, which is Config.Max, and those unused for longest are busy", process.ErrOverload, u.Max))
	}
	name := u.actors + key
	s := &slot{unit: u, name: name, key: name[len(u.actors):]}
	u.slots[s.key] = s
	return s, nil
}

func (u *unit) makeRoom() bool {
	for place, i := u.used.Front(), 0; place != nil && i < atOnce; place, i = place.Next(), i+1 {
		if s := place.Value.(*slot); !s.busy {
			s.evict()
			return true
		}
	}
	return false
}

// follow keeps the claim as the specification says.
func (u *unit) follow() error {
	for {
		copies, changed := u.copies.Count()
		if err := u.claim(copies); err != nil {
			return err
		}
		select {
		case <-changed:
		case <-u.role.Done():
			return nil
		}
	}
}

// claim gives up the keys that are not this unit's among so many copies, and then claims those that are.
func (u *unit) claim(copies int) error {
	u.mu.Lock()
	if copies == u.claimed {
		u.mu.Unlock()
		return nil
	}
	u.wanted, u.waiting = copies, errNoClaim
	leaving := u.dismiss(func(s *slot) bool { return copyOf(hash(s.key), copies) != u.number })
	u.mu.Unlock()
	if err := u.retire(u.role, leaving); err != nil {
		return err
	}
	for told := false; ; {
		err := u.store(u.role, copies)
		u.mu.Lock()
		if u.waiting = err; err == nil {
			u.claimed = copies
		}
		u.mu.Unlock()
		if err == nil || u.role.Err() != nil {
			return err
		}
		if !told && errors.Is(limitOf(err), ErrFull) {
			told = true
			u.role.Logger().Error("entities cannot start before the dictionary has room", slog.Any("err", err))
		}
		if !sleep(u.role, claimAgain) {
			return nil
		}
	}
}

// dismiss lets some slots take no further message. It is called with mu held.
func (u *unit) dismiss(leaves func(*slot) bool) (leaving []*slot) {
	for _, s := range u.slots {
		if leaves(s) {
			s.leaving = true
			s.unlist()
			leaving = append(leaving, s)
		}
	}
	return leaving
}

// retire returns when dismissed slots have handled what waits, and their actors have ended.
func (u *unit) retire(ctx context.Context, leaving []*slot) error {
	for some := range slices.Chunk(leaving, atOnce) {
		if err := u.await(ctx, some); err != nil {
			return err
		}
	}
	return nil
}

func (u *unit) await(ctx context.Context, slots []*slot) error {
	ctx, cancel := context.WithTimeout(ctx, u.Timeout+process.DefaultTimeout)
	defer cancel()
	u.mu.Lock()
	slots = slices.DeleteFunc(slices.Clone(slots), func(s *slot) bool { return s.closed })
	for _, s := range slots {
		if s.gone == nil {
			s.gone = make(chan struct{})
		}
		s.wake()
	}
	u.mu.Unlock()
	for _, s := range slots {
		select {
		case <-s.gone:
		case <-ctx.Done():
			return fmt.Errorf("entity: the actor of %q has not ended: it is busy with a message, or its children are", s.key)
		}
	}
	return nil
}

// stop ends all entities. Calls and writes under way have half of the stop timeout, and none without a lease.
func (u *unit) stop() error {
	defer u.end()
	within := cmp.Or(u.role.StopTimeout(), process.DefaultTimeout)
	defer time.AfterFunc(min(within/2, max(0, time.Until(u.role.HeldUntil()))), u.end).Stop()
	ctx, cancel := context.WithTimeout(context.Background(), within*9/10)
	defer cancel()
	u.mu.Lock()
	u.stopped = true
	leaving := u.dismiss(func(*slot) bool { return true })
	u.mu.Unlock()
	err := u.retire(ctx, leaving)
	if err != nil { // no other actor is left behind for one that hangs
		u.mu.Lock()
		for _, s := range u.slots {
			s.wake()
		}
		u.mu.Unlock()
	}
	return err
}

// passivate stops idle entities, at most an eighth of Idle late.
func (u *unit) passivate() error {
	for pause := u.Idle / 8; sleep(u.role, max(pause, time.Millisecond)); {
		if pause = u.Idle / 8; u.evictIdle(time.Now().Add(-u.Idle)) == atOnce {
			pause = 0
		}
	}
	return nil
}

func (u *unit) evictIdle(since time.Time) (evicted int) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for place := u.used.Front(); place != nil && evicted < atOnce; {
		s := place.Value.(*slot)
		if s.at.After(since) {
			break
		}
		if place = place.Next(); len(s.queue) == 0 {
			s.evict()
			evicted++
		}
	}
	return evicted
}

// sleep returns false if ctx has ended.
func sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}
