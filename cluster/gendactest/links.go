package gendactest

import (
	"maps"
	"slices"
	"time"
)

const (
	silentAfter = 300 * time.Millisecond // both ends of a link that is cut give it up
	keepalive   = 13 * time.Second       // and of one whose packets are dropped unnoticed
	dialEvery   = 200 * time.Millisecond // while a member is refused
)

// peer returns the process of a name that a member has a link to, or the member itself; nil if there is none.
func (n *network) peer(from *Member, name string) *Member {
	if name == from.Name() {
		return from
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if q := n.ways[way{from.Name(), name}]; q != nil && q.sender == from {
		return q.receiver
	}
	return nil
}

// linkedAddresses returns the addresses of the processes to which one has a link.
func (n *network) linkedAddresses(from *Member) (addresses []string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, q := range n.ways {
		if q.sender == from {
			addresses = append(addresses, q.receiver.system.Address())
		}
	}
	return addresses
}

func (n *network) put(m *Member) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.members[m.Name()] = m
}

func (n *network) setPeers(m *Member, addrs map[string]string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	m.dials, m.redials = addrs, true
	n.dialSoon(time.Microsecond)
}

func (n *network) sorted() []*Member { return slices.SortedFunc(maps.Values(n.members), byName) }

func (n *network) between(a, b *Member) (there, back *route) {
	w := way{a.Name(), b.Name()}
	return n.route(w), n.route(w.back())
}

// dialIn has all members dial after a time.
func (n *network) dialIn(d time.Duration) {
	for _, m := range n.members {
		m.redials = true
	}
	n.dialSoon(d)
}

// dialSoon has those dial after a time that have a reason to: in a large cluster, it costs too much to try all pairs at each change.
func (n *network) dialSoon(d time.Duration) {
	if n.redial != nil {
		n.redial.Stop()
	}
	n.redial = time.AfterFunc(d, func() { n.dialSome(false) })
}

// dial makes the missing links. As on sockets, one end has to dial the other, and both have to admit each other.
func (n *network) dial() { n.dialSome(true) }

func (n *network) dialSome(all bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	members := n.sorted()
	due := map[*Member]bool{}
	for _, m := range members {
		due[m], m.redials = all || m.redials, false
	}
	for _, a := range members {
		for _, b := range n.dialledBy(a) {
			if (!due[a] && !due[b]) || !n.canDial(a, b) {
				continue
			}
			if !n.admits(b, a) || !n.admits(a, b) {
				a.redials = true
				n.dialSoon(dialEvery)
			} else if n.canDial(a, b) {
				there, back := n.between(a, b)
				there.sender, there.receiver, back.sender, back.receiver = a, b, b, a
				n.tell(there, b, func(b *Member) { b.linked(a) })
				n.tell(back, a, func(a *Member) { a.linked(b) })
			}
		}
	}
}

// dialledBy returns the processes that a member dials and has no link to, by name.
func (n *network) dialledBy(m *Member) (peers []*Member) {
	for _, names := range []map[string]string{m.dials, m.wanted} {
		for name := range names {
			if peer := n.members[name]; peer != nil && !m.gone && n.linkOf(m, peer) == nil {
				peers = append(peers, peer)
			}
		}
	}
	slices.SortFunc(peers, byName)
	return slices.Compact(peers)
}

// linkOf returns the direction from one process to the name of another, if it has a link.
func (n *network) linkOf(m, peer *Member) *route {
	if there := n.ways[way{m.Name(), peer.Name()}]; there != nil && there.sender == m {
		return there
	}
	return nil
}

func (n *network) canDial(a, b *Member) bool {
	dials := a.dials[b.Name()] != "" || a.wanted[b.Name()] != ""
	return a != b && dials && n.route(way{a.Name(), b.Name()}).sender == nil && n.connects(a, b)
}

// connects says whether a new connection between two processes would work.
func (n *network) connects(a, b *Member) bool {
	there, back := n.between(a, b)
	answers := func(m *Member) bool { return !m.gone && !m.paused.Load() && n.hidden[m.Name()] == 0 }
	return there.open() && back.open() && answers(a) && answers(b)
}

// reachable returns the process of a name that a member can connect to, with or without a link; nil if there is none.
func (n *network) reachable(from *Member, name string) *Member {
	n.mu.Lock()
	defer n.mu.Unlock()
	if peer := n.members[name]; peer != nil && n.connects(from, peer) {
		return peer
	}
	return nil
}

// admits asks a member about a peer. It releases mu meanwhile, because the member may use the network.
func (n *network) admits(m, peer *Member) bool {
	n.mu.Unlock()
	defer n.mu.Lock()
	return m.core.Known(peer.Name())
}

// review ends the links to peers that a member no longer admits.
func (n *network) review(m *Member) {
	n.mu.Lock()
	defer n.mu.Unlock()
	var linked []*Member
	for _, peer := range n.members {
		if n.linkOf(m, peer) != nil {
			linked = append(linked, peer)
		}
	}
	slices.SortFunc(linked, byName)
	for _, peer := range linked {
		if there := n.linkOf(m, peer); there != nil && !n.admits(m, peer) {
			n.giveUp(there)
			n.dialIn(dialEvery)
		}
	}
}

// giveUp ends a link, if there is one, and tells both ends.
func (n *network) giveUp(there *route) {
	for _, q := range []*route{there, n.route(there.back())} {
		if from, to := q.sender, q.receiver; from != nil {
			q.unlink(false)
			n.tell(q, to, func(to *Member) { to.lost(from, false) })
		}
	}
}

// unlink ends one direction of a link. The frames on their way are lost, unless they are flushed.
func (q *route) unlink(flush bool) {
	q.sender, q.receiver = nil, nil
	if !flush {
		q.items = slices.DeleteFunc(q.items, item.isFrame)
	}
}

// impair worsens directions until the returned function is called.
func (n *network) impair(by condition, ways ...way) (heal func()) {
	each := func(do func(*route)) {
		n.mu.Lock()
		defer n.mu.Unlock()
		for _, w := range ways {
			do(n.route(w))
		}
	}
	each(func(q *route) { q.add(by, 1) })
	noticed := keepalive
	if by.cuts > 0 {
		noticed = silentAfter
	}
	notice := time.AfterFunc(noticed, func() {
		if !by.open() {
			each(n.giveUp)
		}
	})
	return func() {
		notice.Stop()
		each(func(q *route) {
			q.add(by, -1)
			if by.perKB > 0 && q.perKB == 0 {
				n.flush(q)
			}
			n.arrive(q)
		})
		n.dial()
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
		n.dial()
	}
}

// remove ends the links of a process. Only the peers that can reach its machine learn how it has ended.
func (n *network) remove(m *Member, how exit) {
	n.mu.Lock()
	defer n.mu.Unlock()
	m.gone, m.portClosed = true, how != poweredOff
	for _, peer := range n.sorted() {
		if n.linkOf(m, peer) == nil {
			continue
		}
		there, back := n.between(m, peer)
		reached := there.open() && back.open() && how != poweredOff
		there.unlink(reached && how == exited)
		back.unlink(false)
		n.tell(there, peer, func(peer *Member) {
			peer.lost(m, reached)
			if reached && how == provenDead {
				peer.core.Hub().ProvenEnd(m.self)
			}
		})
	}
}

// resume lets in what has waited for a paused member, and out what it has sent.
func (n *network) resume(m *Member) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, peer := range n.sorted() {
		there, back := n.between(m, peer)
		n.arrive(there)
		n.arrive(back)
	}
	n.dialIn(time.Microsecond)
}
