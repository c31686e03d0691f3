package remoting

import (
	"github.com/gendac/gendac/cluster/internal/links/demand"
)

// Messages to the shell, from the links on demand.
type (
	demanded struct {
		endpoint
		dial bool // or else hang up
	}
	serially func()
)

// demandTransport is the demand.Transport over sockets. The shell is locked in Say and End.
type demandTransport struct{ r *Remoting }

func (t demandTransport) Carry(addr string, frame []byte) error { return t.r.carry(addr, frame) }

func (t demandTransport) Dial(name, addr string) { t.r.tell(demanded{endpoint{name, addr}, true}) }

func (t demandTransport) HangUp(name, addr string) { t.r.tell(demanded{endpoint{name, addr}, false}) }

func (t demandTransport) Say(name string, word demand.Word) {
	if l := t.r.shell.links[name]; l != nil {
		t.r.shell.post(endpoint{name, l.Addr}, l.Incarnation, kindRest, []byte{byte(word)})
	}
}

func (t demandTransport) End(name string) { t.r.shell.step(name, abandoned{}) }

func (t demandTransport) Serially(f func()) { t.r.tell(serially(f)) }

// demanded begins or ceases to dial a peer. What SetPeers has said of it comes first.
func (g *shell) demanded(m demanded) {
	switch {
	case m.dial:
		g.wanted[m.name] = m.addr
	case g.wanted[m.name] == m.addr:
		delete(g.wanted, m.name)
	}
	if g.peers[m.name] != "" {
		return
	}
	if m.dial {
		g.line(m.name)
	}
	g.step(m.name, Named{g.wanted[m.name]})
}

// heardRest hands a word to the links on demand, if it belongs to the present session.
func (g *shell) heardRest(in *inbound, name string, incarnation uint64, word byte) {
	if l := g.links[name]; l != nil && g.r.demand != nil && l.Accepts(incarnation, in.id) {
		g.r.demand.Heard(name, l.Addr, demand.Word(word))
	}
}

// demandedAt returns the address of a peer that is linked on demand; nothing for any other.
func (r *Remoting) demandedAt(name string) string {
	if r.demand == nil {
		return ""
	}
	peer, _ := r.cfg.OnDemand.Named(name)
	return peer.Addr
}

// abandoned says that a link on demand is to end.
type abandoned struct{}

func (abandoned) event()         {}
func (abandoned) String() string { return "abandoned" }
