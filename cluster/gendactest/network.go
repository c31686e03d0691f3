package gendactest

import (
	"slices"
	"sync"
	"time"
)

// silentAfter is how soon both ends of a link notice that they do not hear each other.
const silentAfter = 300 * time.Millisecond

// A network joins the members. Frames of one direction keep their order; a cut direction loses them silently.
type network struct {
	seed  uint64
	began time.Time

	mu      sync.Mutex
	members map[string]*Member // the latest incarnation of each name
	ways    map[way]*queue
	linked  map[way][2]uint64 // by ordered names: the two incarnations that have a link
	due     []arrival         // in order
	timer   *time.Timer       // of the first
	hidden  map[string]int    // whom discovery does not name, and who finds nobody: by how many faults
}

type way struct{ from, to string }

func (w way) back() way { return way{w.to, w.from} }

// pair is the same for both directions.
func (w way) pair() way {
	if w.from > w.to {
		return w.back()
	}
	return w
}

// A queue is one direction: what is on its way, in order.
type queue struct {
	cuts   int // how many faults have cut it
	items  []item
	last   time.Time
	moving bool // somebody delivers
}

// An item is a frame, or news of the link, which does not travel and is held back only by a pause of its receiver.
type item struct {
	at   time.Time
	news bool
	to   *Member
	do   func()
}

func newNetwork(seed uint64, names []string) *network {
	n := &network{
		seed: seed, began: time.Now(), members: map[string]*Member{}, ways: map[way]*queue{}, linked: map[way][2]uint64{}, hidden: map[string]int{},
	}
	for _, from := range names {
		for _, to := range names {
			n.ways[way{from, to}] = &queue{}
		}
	}
	return n
}

// send takes a frame to a member that has a link, and says whether it has one.
func (n *network) send(from *Member, to string, deliver func(*Member)) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	w, peer := way{from.self.Name, to}, n.members[to]
	if from.gone || peer == nil || !n.areLinked(from, peer) {
		return false
	}
	if n.ways[w].cuts == 0 {
		n.add(w, item{to: peer, do: func() { deliver(peer) }}, n.latency(w))
	}
	return true
}

func (n *network) areLinked(a, b *Member) bool {
	return n.linked[way{a.self.Name, b.self.Name}.pair()] == incarnations(a, b)
}

// reaches says whether messages flow between a member and the latest process of a name, as far as the two know.
func (n *network) reaches(from *Member, to string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	peer := n.members[to]
	return peer == from || peer != nil && n.areLinked(from, peer)
}

func incarnations(a, b *Member) [2]uint64 {
	if a.self.Name > b.self.Name {
		a, b = b, a
	}
	return [2]uint64{a.self.Incarnation, b.self.Incarnation}
}

// latency is from 0.1 to 2 ms. At most instants it is the same in all directions, so that answers come together and cost less time.
func (n *network) latency(w way) time.Duration {
	d := chance(n.seed, uint64(time.Since(n.began)))
	if d.roll(4) == 0 {
		d = chance(uint64(d), numberOf(w.from), numberOf(w.to))
	}
	return d.between(100*time.Microsecond, 2*time.Millisecond, 1)
}

// add queues behind what is under way already.
func (n *network) add(w way, it item, delay time.Duration) {
	q := n.ways[w]
	it.at = time.Now().Add(delay)
	if it.at.Before(q.last) {
		it.at = q.last
	}
	q.last = it.at
	q.items = append(q.items, it)
	i := len(n.due)
	for i > 0 && n.due[i-1].at.After(it.at) { // most come last
		i--
	}
	n.due = slices.Insert(n.due, i, arrival{it.at, w})
	if i == 0 {
		n.wake()
	}
}

// An arrival says that a direction has something to deliver then.
type arrival struct {
	at  time.Time
	way way
}

// wake sets the timer for the first arrival.
func (n *network) wake() {
	if len(n.due) == 0 {
		return
	}
	in := time.Until(n.due[0].at)
	if n.timer == nil {
		n.timer = time.AfterFunc(in, n.deliver)
		return
	}
	n.timer.Reset(in)
}

// deliver lets in what is due, one direction after the other.
func (n *network) deliver() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for len(n.due) > 0 && !n.due[0].at.After(time.Now()) {
		w := n.due[0].way
		n.due = withoutFirst(n.due)
		n.arrive(w)
	}
	n.wake()
}

// arrive lets everything in that is due and not held back. It is called with mu held, and gives it up while it delivers, because what arrives
// may send in turn.
func (n *network) arrive(w way) {
	q := n.ways[w]
	if q.moving {
		return
	}
	q.moving = true
	for now := time.Now(); len(q.items) > 0 && !q.items[0].at.After(now) && !n.holds(w, q.items[0]); {
		it := q.items[0]
		q.items = withoutFirst(q.items)
		if q.cuts > 0 && !it.news {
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

func (n *network) holds(w way, it item) bool {
	return it.to.paused.Load() || (!it.news && n.members[w.from].paused.Load())
}

// link makes a connection between two living members that have none, can reach each other, and find each other.
func (n *network) link(a, b *Member) {
	w := way{a.self.Name, b.self.Name}
	if a.gone || b.gone || n.ways[w].cuts > 0 || n.ways[w.back()].cuts > 0 || n.areLinked(a, b) || n.hidden[w.from] > 0 || n.hidden[w.to] > 0 {
		return
	}
	n.linked[w.pair()] = incarnations(a, b)
	n.tell(w, b, func() { b.group.LinkUp(a.self) }, n.latency(w))
	n.tell(w.back(), a, func() { a.group.LinkUp(b.self) }, n.latency(w.back()))
}

func (n *network) tell(w way, to *Member, do func(), delay time.Duration) {
	n.add(w, item{news: true, to: to, do: do}, delay)
}

// linkAll connects whoever can be connected.
func (n *network) linkAll() {
	n.mu.Lock()
	defer n.mu.Unlock()
	members := n.sorted()
	for i, a := range members {
		for _, b := range members[i+1:] {
			n.link(a, b)
		}
	}
}

func (n *network) sorted() []*Member {
	var members []*Member
	for _, m := range n.members {
		members = append(members, m)
	}
	slices.SortFunc(members, byName)
	return members
}

// cut stops directions silently, and later both ends notice. The returned function takes it back.
func (n *network) cut(ways ...way) (heal func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, w := range ways {
		n.ways[w].cuts++
	}
	time.AfterFunc(silentAfter, func() { n.giveUp(ways) })
	return func() {
		n.mu.Lock()
		for _, w := range ways {
			n.ways[w].cuts--
		}
		n.mu.Unlock()
		n.linkAll()
	}
}

// giveUp ends the links that are still cut: both ends have found them silent.
func (n *network) giveUp(ways []way) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, w := range ways {
		a, b := n.members[w.from], n.members[w.to]
		if a == nil || b == nil || !n.areLinked(a, b) || n.ways[w].cuts == 0 {
			continue
		}
		n.unlink(a, b)
		n.tell(w, b, func() { b.lost(a, false) }, n.latency(w))
		n.tell(w.back(), a, func() { a.lost(b, false) }, n.latency(w.back()))
	}
}

// unlink drops what is on its way between two members, news excepted.
func (n *network) unlink(a, b *Member) {
	w := way{a.self.Name, b.self.Name}
	delete(n.linked, w.pair())
	for _, w := range []way{w, w.back()} {
		n.ways[w].items = slices.DeleteFunc(n.ways[w].items, func(it item) bool { return !it.news })
	}
}

// hide keeps discovery from naming a member, and the member from finding others. Links that are there stay.
func (n *network) hide(name string) (show func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.hidden[name]++
	return func() {
		n.mu.Lock()
		n.hidden[name]--
		n.mu.Unlock()
		n.linkAll()
	}
}

// remove ends a process: nothing of it travels any more, and its peers find its port closed.
func (n *network) remove(m *Member) {
	n.mu.Lock()
	defer n.mu.Unlock()
	m.gone = true
	for _, peer := range n.sorted() {
		if peer == m || !n.areLinked(m, peer) {
			continue
		}
		n.unlink(m, peer)
		n.tell(way{m.self.Name, peer.self.Name}, peer, func() { peer.lost(m, true) }, n.latency(way{m.self.Name, peer.self.Name}))
	}
}

func (n *network) put(m *Member) {
	n.mu.Lock()
	n.members[m.self.Name] = m
	n.mu.Unlock()
	n.linkAll()
}

// resume lets in what has waited for a paused member, and out what it has sent.
func (n *network) resume(m *Member) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, peer := range n.sorted() {
		n.arrive(way{m.self.Name, peer.self.Name})
		n.arrive(way{peer.self.Name, m.self.Name})
	}
}

// locator returns what finds the processes of other members for one, by the number with which they were started.
func (n *network) locator(from *Member) func(name string, started uint64) (address string, ok bool) {
	return func(name string, started uint64) (string, bool) {
		n.mu.Lock()
		defer n.mu.Unlock()
		peer := n.members[name]
		return addressOf(name), peer != nil && peer.started == started && (peer == from || n.areLinked(from, peer))
	}
}
