package store

import (
	"cmp"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// A Cache has the cluster's records as this member knows them: on a thin member, those that it follows. Its methods are for any goroutine.
type Cache struct {
	dict   *gdict.Dict
	watch  *gdict.Watch
	logger *slog.Logger
	asked  chan chan struct{} // by CatchUp
	done   chan struct{}      // closed when nothing changes any more

	specification atomic.Pointer[Specification] // the latest; nil: there is none

	admissions      Admissions // these two belong to the goroutine of follow
	admissionsTaken uint64

	mu         sync.Mutex // held for as long as one batch of changes takes, or one View
	orders     map[model.Unit]Order
	reports    map[model.Unit][]*record.Report // one for each member and instance
	members    map[model.Member]MemberRecord
	leaving    map[model.Member]bool
	wishes     map[uint64]Wish
	events     map[uint64]model.Event // by ID modulo MaxEvents
	membership Published
	unreadable Unreadable
	epochs     uint64 // see Changes
	through    uint64 // see Changes
	latest     uint64 // see Changes
	feeds      []*Feed
	awaited    map[model.Unit]chan struct{} // see OrderChanged; nil once the cache has ended
}

// most is how many events are taken into the cache at once.
const most = 512

// Open begins a cache. Open it before the group that fills the dictionary begins: only then does it learn of every order under
// the lease term that the member held. Close releases it.
func Open(dict *gdict.Dict, logger *slog.Logger) *Cache {
	c := &Cache{
		dict: dict, watch: dict.Watch(Reserved, gdict.OnlyFollowed()), logger: logger, asked: make(chan chan struct{}), done: make(chan struct{}),
		orders: map[model.Unit]Order{}, reports: map[model.Unit][]*record.Report{}, awaited: map[model.Unit]chan struct{}{},
		members: map[model.Member]MemberRecord{}, leaving: map[model.Member]bool{}, wishes: map[uint64]Wish{}, events: map[uint64]model.Event{},
	}
	go c.follow()
	return c
}

// Close ends the cache. What it has stays readable.
func (c *Cache) Close() {
	c.watch.Close()
	<-c.done
}

// CatchUp returns when the cache and its feeds have everything that the dictionary had when it was called. It waits for no
// other member.
func (c *Cache) CatchUp() {
	answer := make(chan struct{})
	select {
	case c.asked <- answer:
		<-answer // follow answers in any case
	case <-c.done:
	}
}

func (c *Cache) follow() {
	defer close(c.done)
	defer c.wakeAll()
	for {
		select {
		case ev, more := <-c.watch.Events():
			if !more {
				return
			}
			c.take(ev)
		case answer := <-c.asked:
			c.catchUp()
			close(answer)
		}
	}
}

// isBehind reports whether the watch has yet to show something up to a revision. Then there is another event, or its end.
func (c *Cache) isBehind(rev uint64) bool { return c.watch.Through() < rev }

// catchUp takes what the watch has to show.
func (c *Cache) catchUp() {
	for rev := c.dict.View().Rev(); c.isBehind(rev); {
		ev, more := <-c.watch.Events()
		if !more {
			return
		}
		c.take(ev)
	}
}

// take brings an event, and those that are ready behind it, into the cache and the feeds.
func (c *Cache) take(ev gdict.Event) {
	var changes Changes
	for more, n := true, 0; more; n++ {
		c.noteUnreadable(&changes, ev, changes.add(ev))
		if n == most {
			break
		}
		if len(changes.admissions) > 0 && c.isBehind(c.dict.View().Rev()) { // each batch of admissions costs time in all members
			ev, more = <-c.watch.Events()
			continue
		}
		select {
		case ev, more = <-c.watch.Events(): // its end is seen again by the next reader
		default:
			more = false
		}
	}
	c.admit(&changes)
	if changes.Empty() {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.apply(&changes)
	for _, f := range c.feeds {
		f.push(&changes)
	}
}

func (c *Cache) apply(changes *Changes) {
	for _, o := range changes.Orders {
		put(c.orders, o.Unit, o, !o.Erased)
		c.wake(o.Unit)
	}
	for _, r := range changes.Reports {
		c.report(r)
	}
	for _, r := range changes.Members {
		put(c.members, r.Member, r, r.Digest != "")
	}
	for _, l := range changes.Leaving {
		put(c.leaving, l.Member, true, l.Leaving)
	}
	for _, w := range changes.Wishes {
		put(c.wishes, w.ID, w, !w.Erased)
	}
	for _, e := range changes.Events {
		c.events[e.ID%MaxEvents] = e
	}
	if changes.Membership != nil {
		c.membership = *changes.Membership
	}
	if changes.Unreadable != nil {
		c.unreadable = changes.Unreadable
	}
	c.epochs = max(c.epochs, changes.Epochs)
	c.through, c.latest = max(c.through, changes.Through), max(c.latest, changes.Latest)
	if changes.Specification != nil {
		c.specification.Store(changes.Specification)
		c.wake(model.Unit{})
	}
}

func (c *Cache) wake(unit model.Unit) {
	if changed, is := c.awaited[unit]; is {
		close(changed)
		delete(c.awaited, unit)
	}
}

// report puts a report in the place of the former one.
func (c *Cache) report(r *record.Report) {
	unit := r.Instance.Unit
	of := slices.DeleteFunc(c.reports[unit], func(was *record.Report) bool { return was.Member == r.Member && was.Instance == r.Instance })
	if r.Phase != record.Unreported {
		of = append(of, r)
	}
	put(c.reports, unit, of, len(of) > 0)
}

func put[K comparable, V any](all map[K]V, key K, v V, there bool) {
	if there {
		all[key] = v
	} else {
		delete(all, key)
	}
}

// Specification returns the latest version of the specification; nil if the dictionary has none. It never waits. Feeds tell of a
// later one.
func (c *Cache) Specification() *Specification { return c.specification.Load() }

// Order returns what the dictionary has for a unit, and whether it has anything.
func (c *Cache) Order(unit model.Unit) (Order, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	o, there := c.orders[unit]
	return o, there
}

// OrderChanged returns a channel that is closed when the order of a unit changes next, or when the cache ends. After that end it returns nil.
// All who wait for one unit share the channel, so nobody has to release it.
func (c *Cache) OrderChanged(unit model.Unit) <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.awaited != nil && c.awaited[unit] == nil {
		c.awaited[unit] = make(chan struct{})
	}
	return c.awaited[unit]
}

func (c *Cache) wakeAll() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, changed := range c.awaited {
		close(changed)
	}
	c.awaited = nil
}

// Membership returns what the leader has published last.
func (c *Cache) Membership() Membership {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.membership.Membership
}

// Wishes returns all wishes, the first one first.
func (c *Cache) Wishes() []Wish {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.SortedFunc(maps.Values(c.wishes), func(a, b Wish) int { return cmp.Compare(a.ID, b.ID) })
}

// History returns the latest events, the first one first.
func (c *Cache) History() []model.Event {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.SortedFunc(maps.Values(c.events), func(a, b model.Event) int { return cmp.Compare(a.ID, b.ID) })
}

// A View is all records at one instant. Nobody may change what its pointers lead to.
type View struct {
	Orders     map[model.Unit]Order
	Reports    []*record.Report // in no order
	Members    map[model.Member]MemberRecord
	Membership Membership
	Unreadable Unreadable
}

// View returns the orders and reports of some units, or of all if none is named, and all other records. It costs time in the number of what it
// returns.
func (c *Cache) View(units ...model.Unit) View {
	c.mu.Lock()
	defer c.mu.Unlock()
	v := View{Members: maps.Clone(c.members), Membership: c.membership.Membership, Unreadable: c.unreadable}
	if len(units) == 0 {
		v.Orders = maps.Clone(c.orders)
		for _, of := range c.reports {
			v.Reports = append(v.Reports, of...)
		}
		return v
	}
	v.Orders = make(map[model.Unit]Order, len(units))
	for _, unit := range units {
		if o, there := c.orders[unit]; there {
			v.Orders[unit] = o
		}
		v.Reports = append(v.Reports, c.reports[unit]...)
	}
	return v
}

// all returns every record as a change.
func (c *Cache) all() Changes {
	changes := Changes{Orders: slices.Collect(maps.Values(c.orders)), Members: slices.Collect(maps.Values(c.members))}
	for _, of := range c.reports {
		changes.Reports = append(changes.Reports, of...)
	}
	for member := range c.leaving {
		changes.Leaving = append(changes.Leaving, Leaving{Member: member, Leaving: true})
	}
	changes.Wishes, changes.Events = slices.Collect(maps.Values(c.wishes)), slices.Collect(maps.Values(c.events))
	if c.membership.Rev != 0 {
		published := c.membership
		changes.Membership = &published
	}
	changes.Specification, changes.Epochs, changes.Unreadable = c.specification.Load(), c.epochs, c.unreadable
	changes.Through, changes.Latest = c.through, c.latest
	return changes
}
