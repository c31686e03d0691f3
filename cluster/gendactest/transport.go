package gendactest

import (
	"context"
	"slices"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/assembly"
)

const memberPort = ":7000"

func addressOf(name string) string { return name + memberPort }

// transport is the assembly.Transport of one process.
type transport struct{ from *Member }

var _ assembly.Surveyor = transport{}

func (t transport) Send(to string, frame []byte) error { return t.send(to, bulk, frame) }

// SendControl uses a second connection, which does not wait for what Send has queued.
func (t transport) SendControl(to string, frame []byte) error { return t.send(to, control, frame) }

func (t transport) send(to string, on lane, frame []byte) error {
	return t.from.run.net.send(t.from, to, on, len(frame), func(to *Member) { to.core.Hub().Deliver(t.from.self, frame) })
}

func (t transport) SetPeers(addrs map[string]string) { t.from.run.net.setPeers(t.from, addrs) }

func (t transport) Review() { t.from.run.net.review(t.from) }

func (t transport) AddressOf(name string) (string, bool) {
	if links := t.from.links; links != nil && t.from.run.net.peer(t.from, name) == nil {
		return links.AddressOf(name)
	}
	return t.from.run.net.addresses.of(name), t.from.run.net.peer(t.from, name) != nil
}

func (t transport) AddressOfProcess(name string, incarnation uint64) (string, bool) {
	peer := t.from.run.net.peer(t.from, name)
	if peer == nil && t.from.links != nil {
		return t.from.links.AddressOfProcess(name, incarnation)
	}
	return t.from.run.net.addresses.of(name), peer != nil && peer.self.Incarnation == incarnation
}

func (t transport) Part(ctx context.Context) {
	t.from.port.Part(ctx, t.from.run.net.linkedAddresses(t.from))
}

// Survey implements assembly.Surveyor.
func (t transport) Survey(ctx context.Context, name, _ string, question []byte) ([]byte, error) {
	peer := t.from.run.net.reachable(t.from, name)
	if peer == nil {
		return nil, process.ErrNodeDown
	}
	return peer.core.Surveyed(ctx, t.from.Name(), question)
}

// Carry implements process.Carrier.
func (m *Member) Carry(address string, frame []byte) error {
	if m.links != nil {
		return m.links.Carry(address, frame)
	}
	return m.carry(address, frame)
}

// carry uses an existing link.
func (m *Member) carry(address string, frame []byte) error {
	frame = slices.Clone(frame)
	return m.run.net.send(m, m.run.net.addresses.holder(address), bulk, len(frame), func(to *Member) { to.port.Arrived(m.system.Address(), frame) })
}

func (m *Member) receive(do func(*Member)) {
	m.receiving.Lock()
	defer m.receiving.Unlock()
	do(m)
}

// linked tells everything here of a new link.
func (m *Member) linked(peer *Member) {
	if m.links != nil {
		m.links.Up(peer.Name(), peer.system.Address(), peer.links != nil)
	}
	m.core.Hub().LinkUp(peer.self)
}

// lost tells everything here that there is no link to a peer any more.
func (m *Member) lost(peer *Member, refused bool) {
	m.core.Hub().LinkDown(peer.self, refused)
	if m.links != nil {
		m.links.Down(peer.Name(), peer.system.Address())
		return
	}
	m.port.Down(peer.system.Address())
}
