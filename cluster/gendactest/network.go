package gendactest

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tidwall/btree"

	"github.com/gendac/gendac/behaviours/process"
)

// A network carries frames between the members. Frames of one direction and lane keep their order.
type network struct {
	seed  uint64
	began time.Time
	base  condition    // of every direction
	sent  atomic.Int64 // frames

	mu      sync.Mutex
	members map[string]*Member // the latest incarnation of each name
	ways    map[way]*route
	due     *btree.BTreeG[arrival]
	added   uint64         // arrivals
	timer   *time.Timer    // of the first
	redial  *time.Timer    // of the next attempt to make missing links
	hidden  map[string]int // whom discovery does not name, and who finds nobody: by how many faults

	addresses addressPlan
}

// A way is one direction between two members.
type way struct{ from, to string }

func (w way) back() way { return way{w.to, w.from} }

// A condition is the quality of a direction. Those of overlapping faults add up.
type condition struct {
	cuts   int // frames are lost, and both ends soon notice
	stalls int // packets are dropped unnoticed: TCP delivers the frames afterwards
	delay  time.Duration
	perKB  time.Duration // to transmit 1,000 bytes
}

func (c *condition) add(other condition, sign int) {
	c.cuts += sign * other.cuts
	c.stalls += sign * other.stalls
	c.delay += time.Duration(sign) * other.delay
	c.perKB += time.Duration(sign) * other.perKB
}

func (c *condition) open() bool { return c.cuts == 0 && c.stalls == 0 }

// A lane is one of the two connections of a link.
type lane uint8

const (
	bulk lane = iota
	control
)

// A route is the state of one direction.
type route struct {
	way
	condition
	sender, receiver *Member                           // the processes that have a link; nil: there is none
	items            []item                            // in the order of their arrival
	lanes            [2]struct{ free, last time.Time } // when the latest frame has been transmitted, and when it arrives
	moving           bool                              // somebody delivers
}

// An item is a frame, or news of the link, which does not travel and is held back only by a pause of its receiver.
type item struct {
	at       time.Time
	from, to *Member // from is nil for news
	do       func(to *Member)
}

func (it item) isFrame() bool { return it.from != nil }

// An arrival says that a direction has something to deliver then.
type arrival struct {
	after  time.Duration // since the run began
	number uint64        // orders arrivals of the same instant
	route  *route
}

func (a arrival) before(b arrival) bool {
	return a.after < b.after || a.after == b.after && a.number < b.number
}

func newNetwork(seed uint64, base condition) *network {
	return &network{
		seed: seed, began: time.Now(), base: base, timer: time.NewTimer(0),
		members: map[string]*Member{}, ways: map[way]*route{}, hidden: map[string]int{},
		due: btree.NewBTreeGOptions(arrival.before, btree.Options{NoLocks: true}),
	}
}

func (n *network) route(w way) *route {
	q := n.ways[w]
	if q == nil {
		q = &route{way: w, condition: n.base}
		n.ways[w] = q
	}
	return q
}

// send takes a frame of a size to a member. It fails if there is no link.
func (n *network) send(from *Member, to string, on lane, size int, deliver func(*Member)) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	q := n.ways[way{from.Name(), to}]
	if q == nil || q.sender != from {
		return process.ErrNodeDown
	}
	if n.sent.Add(1); q.cuts == 0 {
		from.traffic.Add(int64(size))
		q.receiver.traffic.Add(int64(size))
		l := &q.lanes[on]
		l.free = later(l.free, time.Now()).Add(q.perKB * time.Duration(size) / 1000)
		l.last = later(l.last, l.free.Add(n.latency(q)))
		n.add(q, item{l.last, from, q.receiver, deliver})
	}
	return nil
}

// tell queues news of a link behind everything that is under way.
func (n *network) tell(q *route, to *Member, news func(*Member)) {
	at := time.Now().Add(n.latency(q))
	if len(q.items) > 0 {
		at = later(at, q.items[len(q.items)-1].at)
	}
	for i := range q.lanes {
		q.lanes[i].free, q.lanes[i].last = time.Time{}, at
	}
	n.add(q, item{at: at, to: to, do: news})
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// latency is the direction's delay and 0.1 to 2 ms. At most instants that is the same in all directions, so that answers come together and
// cost less time.
func (n *network) latency(q *route) time.Duration {
	d := chance(n.seed, uint64(time.Since(n.began)))
	if d.roll(4) == 0 {
		d = chance(uint64(d), numberOf(q.from), numberOf(q.to))
	}
	return q.delay + d.between(100*time.Microsecond, 2*time.Millisecond, 1)
}

func (n *network) add(q *route, it item) {
	i := len(q.items)
	for i > 0 && q.items[i-1].at.After(it.at) { // most come last
		i--
	}
	q.items = slices.Insert(q.items, i, it)
	n.added++
	n.due.Set(arrival{it.at.Sub(n.began), n.added, q})
	if first, _ := n.due.Min(); first.number == n.added {
		n.wake()
	}
}

// flush transmits the backlog of a direction that is no longer throttled, in its order.
func (n *network) flush(q *route) {
	waiting, latest := q.items, time.Now().Add(n.latency(q))
	q.items = nil
	for _, it := range waiting {
		if it.at.After(latest) {
			it.at = latest
		}
		n.add(q, it)
	}
	for i := range q.lanes {
		q.lanes[i].free, q.lanes[i].last = time.Time{}, latest
	}
}

// wake sets the timer for the first arrival.
func (n *network) wake() {
	if first, is := n.due.Min(); is {
		n.timer.Reset(first.after - time.Since(n.began))
	}
}

// carry delivers until the run is over. A goroutine for each arrival would spend most of its time growing its stack.
func (n *network) carry(over <-chan struct{}) {
	for {
		select {
		case <-n.timer.C:
			n.deliver()
		case <-over:
			return
		}
	}
}

// deliver lets in what is due, one direction after the other.
func (n *network) deliver() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for first, is := n.due.Min(); is && first.after <= time.Since(n.began); first, is = n.due.Min() {
		n.due.PopMin()
		n.arrive(first.route)
	}
	n.wake()
}

// arrive lets everything in that is due and not held back. It is called with mu held, and gives it up while it delivers, because what arrives
// may send in turn.
func (n *network) arrive(q *route) {
	if q.moving {
		return
	}
	q.moving = true
	for now := time.Now(); len(q.items) > 0 && !q.items[0].at.After(now) && !q.holds(q.items[0]); {
		it := q.items[0]
		q.items = withoutFirst(q.items)
		if it.to.gone || q.cuts > 0 && it.isFrame() {
			continue
		}
		n.mu.Unlock()
		it.to.receive(it.do)
		n.mu.Lock()
	}
	q.moving = false
}

// withoutFirst keeps a short queue in its array, so that a heartbeat allocates none. A long one is not copied.
func withoutFirst[T any](queue []T) []T {
	if len(queue) > 16 {
		return queue[1:]
	}
	return slices.Delete(queue, 0, 1)
}

func (q *route) holds(it item) bool {
	waits := func(m *Member) bool { return m.paused.Load() && !m.gone }
	return waits(it.to) || it.isFrame() && (q.stalls > 0 || waits(it.from))
}
