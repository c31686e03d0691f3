package entity

import (
	"cmp"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/entity/internal/busiest"
)

// MaxHotKeys is how many keys each list of an Activity has at most.
const MaxHotKeys = busiest.Size

// An Activity is what the entities of one group are doing. Rates cover the last five to ten seconds, and count calls, casts and durable
// messages, also those that a full queue has refused.
type Activity struct {
	Group   string
	Rate    float64 // messages per second
	Live    int     // actors
	Queued  int     // messages that wait for an actor
	Overdue int     // durable messages that have no delay or are over a second late
	Failing int     // durable messages that have failed five times or more
	Parked  int     // durable messages that are not tried any more

	Busiest []HotKey // the highest rate first
	Longest []HotKey // the longest queue first
}

// A HotKey is a key that gets many messages, or for which messages wait.
type HotKey struct {
	Key    string
	Unit   string
	Member string        // empty in the result of Activities
	Rate   float64       // messages per second
	Queued int           // messages that wait
	Waited time.Duration // for how long the first of them has waited
}

// Activities returns the activity of each group that runs in an actor system, or is in trouble there, sorted by name.
// Its time does not grow with the idle keys.
func Activities(system *actor.ActorSystem) []Activity {
	var all []Activity
	for _, g := range statsOf(system) {
		a := Activity{Group: g.Group, Live: g.Live, Queued: g.Queued, Overdue: g.Overdue, Failing: g.Failing, Parked: g.Parked}
		var local *localGroup
		withMember(system, func(m *member) { local = m.groups[g.Group] })
		if local != nil {
			for _, u := range local.allUnits() {
				a.Add(u.activity())
			}
		}
		all = append(all, a)
	}
	return all
}

// Add adds the activity of other units of the same group.
func (a *Activity) Add(other Activity) {
	a.Rate += other.Rate
	a.Live += other.Live
	a.Queued += other.Queued
	a.Overdue += other.Overdue
	a.Failing += other.Failing
	a.Parked += other.Parked
	for _, k := range other.Busiest {
		a.Busiest = ranked(a.Busiest, k, byRate)
	}
	for _, k := range other.Longest {
		a.Longest = ranked(a.Longest, k, byQueue)
	}
}

func byRate(a, b HotKey) int { return cmp.Or(cmp.Compare(b.Rate, a.Rate), cmp.Compare(a.Key, b.Key)) }

func byQueue(a, b HotKey) int {
	return cmp.Or(cmp.Compare(b.Queued, a.Queued), cmp.Compare(b.Waited, a.Waited), cmp.Compare(a.Key, b.Key))
}

// ranked adds a key to a sorted list, and keeps the first MaxHotKeys.
func ranked(keys []HotKey, k HotKey, order func(a, b HotKey) int) []HotKey {
	if len(keys) == MaxHotKeys && order(k, keys[MaxHotKeys-1]) >= 0 {
		return keys
	}
	at, _ := slices.BinarySearchFunc(keys, k, order)
	keys = slices.Insert(keys, at, k)
	return keys[:min(len(keys), MaxHotKeys)]
}

// activity returns the rate and the hot keys of a unit.
func (u *unit) activity() Activity {
	u.mu.Lock()
	defer u.mu.Unlock()
	now := u.clock()
	a := Activity{Rate: u.busiest.Rate(now)}
	for key, rate := range u.busiest.Rates(now) {
		k := HotKey{Key: key, Unit: u.owner.Unit}
		if s := u.slots[key]; s != nil {
			k = s.hotKey(now)
		}
		k.Rate = rate
		a.Busiest = append(a.Busiest, k)
	}
	for _, s := range u.watched {
		if len(s.queue) > 0 {
			a.Longest = ranked(a.Longest, s.hotKey(now), byQueue)
		}
	}
	return a
}

// hotKey is called with unit.mu held.
func (s *slot) hotKey(now time.Duration) HotKey {
	k := HotKey{Key: s.key, Unit: s.unit.owner.Unit, Rate: s.messages.Rate(now), Queued: len(s.queue)}
	if k.Queued > 0 {
		k.Waited = now - s.queue[0].came
	}
	return k
}
