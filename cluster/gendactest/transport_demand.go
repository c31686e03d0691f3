package gendactest

import (
	"time"

	"github.com/gendac/gendac/cluster/internal/links/demand"
)

// idleLink is for how long an unused link between thin members stays. It is short, so that many end in a run.
const idleLink = time.Second

// idleEnd is what the tally calls a link that has ended because it was idle.
const idleEnd = "idle-link"

// demandTransport is the demand.Transport of a thin process.
type demandTransport struct{ from *Member }

func (t demandTransport) Carry(addr string, frame []byte) error { return t.from.carry(addr, frame) }

func (t demandTransport) Dial(name, addr string) {
	m, n := t.from, t.from.run.net
	n.mu.Lock()
	defer n.mu.Unlock()
	m.wanted[name], m.redials = addr, true
	n.dialSoon(time.Microsecond)
	if peer := n.members[name]; peer != nil && peer.portClosed {
		if there, back := n.between(m, peer); there.open() && back.open() {
			n.tell(back, m, func(m *Member) { m.links.Refused(name, addr) })
		}
	}
}

func (t demandTransport) HangUp(name, addr string) {
	m, n := t.from, t.from.run.net
	n.mu.Lock()
	defer n.mu.Unlock()
	if m.wanted[name] == addr {
		delete(m.wanted, name)
	}
}

func (t demandTransport) Say(name string, word demand.Word) {
	m := t.from
	_ = m.run.net.send(m, name, bulk, 1, func(to *Member) { to.links.Heard(m.Name(), m.system.Address(), word) }) // else the link has ended
}

// End loses the frames that are on their way, as the close of a socket may.
func (t demandTransport) End(name string) {
	m, n := t.from, t.from.run.net
	if m.links.Closing(n.addresses.of(name)) {
		m.run.judge.mu.Lock()
		m.run.judge.tally.struck[idleEnd]++
		m.run.judge.mu.Unlock()
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if there := n.ways[way{m.Name(), name}]; there != nil && there.sender == m {
		n.giveUp(there)
	}
}

func (t demandTransport) Serially(f func()) {
	m, n := t.from, t.from.run.net
	n.mu.Lock()
	defer n.mu.Unlock()
	n.add(n.route(way{m.Name(), m.Name()}), item{at: time.Now(), to: m, do: func(*Member) { f() }})
}
