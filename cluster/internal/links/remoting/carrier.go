package remoting

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/gendac/gendac/behaviours/plumbing/quota"
	"github.com/gendac/gendac/behaviours/process"
)

// carrier takes the frames of package process to the member at an address.
type carrier struct{ r *Remoting }

var _ process.LeanCarrier = carrier{}

// Carry implements process.Carrier.
func (c carrier) Carry(address string, frame []byte) error {
	if len(frame) > MaxBody {
		return tooLarge(address, len(frame))
	}
	if c.r.demand == nil || c.r.stopped.Load() { // such a frame must not wait for a link: it is refused
		return c.r.carry(address, frame)
	}
	return c.r.demand.Carry(address, frame)
}

// tooLarge is process.ErrUnsupported too, so that no caller takes it for a lost connection.
func tooLarge(address string, size int) error {
	return fmt.Errorf("%w: %w: to %s: %d bytes, at most %d", process.ErrUnsupported, ErrTooLarge, address, size, MaxBody)
}

// CarryLean implements process.LeanCarrier.
func (c carrier) CarryLean(address string, flow quota.Flow, head, body []byte) error {
	if c.r.demand == nil || c.r.stopped.Load() {
		return c.r.carryLean(address, flow, head, body)
	}
	return c.r.demand.IfLinked(address, func() error { return c.r.carryLean(address, flow, head, body) })
}

// carry uses an existing link. A member has one address at a time: that of its admitted link.
func (r *Remoting) carry(address string, frame []byte) error {
	return r.carryLean(address, quota.Flow{}, nil, frame)
}

func (r *Remoting) carryLean(address string, flow quota.Flow, head, body []byte) error {
	to := r.admitted.Load().byAddress[address]
	switch size := len(head) + len(body); {
	case to == nil:
		return fmt.Errorf("%w to %s", ErrNoLink, address)
	case r.stopped.Load():
		return ErrStopped
	case size > MaxBody:
		return tooLarge(address, size)
	}
	w := r.out.mainWriter(to)
	if w == nil {
		return ErrNoLink
	}
	return w.queued(w.box.pushFrame(r, to.incarnation, flow, head, body))
}

// connect lets the actors here and those of the peers reach each other.
func (r *Remoting) connect() {
	if r.cfg.Beside {
		r.port = process.ConnectBeside(r.system, carrier{r}, r.cfg.Advertise, r.hasMet)
	} else {
		r.port = process.Connect(r.system, carrier{r})
	}
	if r.demand != nil {
		r.demand.Serve(r.port)
	}
}

// Part is process.Port.Part for all linked members.
func (r *Remoting) Part(ctx context.Context) {
	r.port.Part(ctx, slices.Collect(maps.Keys(r.admitted.Load().byAddress)))
}

// hasMet says whether an address is or lately was that of a peer. What is sent to one that is gone must not go to another remote, which would
// dial it for long.
func (r *Remoting) hasMet(address string) bool {
	if r.demand != nil {
		if _, isPeer := r.cfg.OnDemand.At(address); isPeer {
			return true
		}
	}
	return r.met.has(address)
}

// An inlet takes the frames of one established link to package process. Frames are handed over without the shell's lock, so that they
// hold up neither control messages nor other peers.
//
//  1. A reader locks the inlet before it releases the shell's lock, under which the link has accepted the envelope. So frames keep their
//     order when a newer connection takes over.
//  2. The end of the link is told with the inlet locked, and no reader finds the inlet afterwards. So no frame follows Port.Down.
type inlet struct {
	mu   sync.Mutex
	addr string // under which the peer is linked
}

// carried hands over the frames of an envelope. The inlet is locked.
func (g *shell) carried(from *inlet, env *process.Envelope) {
	for rest := env.GetBody(); len(rest) > 0; {
		frame, n := protowire.ConsumeBytes(rest)
		if n < 0 {
			g.r.stats.foreign.Add(1)
			return
		}
		rest = rest[n:]
		g.call(kindProcess, func() { g.r.port.Arrived(from.addr, slices.Clip(frame)) })
	}
}

// rose remembers under which address a peer is linked, so that its end is told of the same.
func (g *shell) rose(name, addr string, mayRest bool) {
	g.up[name] = &inlet{addr: addr}
	g.r.met.add(addr)
	if g.r.demand != nil {
		g.r.demand.Up(name, addr, mayRest)
	}
}

// fell ends what actors have under way to a peer.
func (g *shell) fell(name string) {
	from, ok := g.up[name]
	if !ok {
		return
	}
	delete(g.up, name)
	from.mu.Lock()
	defer from.mu.Unlock()
	if g.r.demand != nil {
		g.call(kindProcess, func() { g.r.demand.Down(name, from.addr) })
		return
	}
	g.call(kindProcess, func() { g.r.port.Down(from.addr) })
}
