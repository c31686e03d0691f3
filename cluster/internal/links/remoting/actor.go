package remoting

import (
	"fmt"
	"hash/maphash"
	"log/slog"
	"maps"
	"math/rand/v2"
	"runtime/debug"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/model"
)

const (
	byeTimeout = 250 * time.Millisecond // for peers to drop their connections after our goodbye
	maxUnnamed = 64                     // links that no discovery names and that never came up
)

// Messages to the shell.
type (
	open     struct{}
	peersAre struct{ addrs map[string]string }
	dialled  struct {
		name string
		gen  uint64
		addr string
		err  error
	}
	expired struct {
		name string
		gen  uint64
	}
	outLost struct{ to endpoint }
	inLost  struct{ id uint64 }
	leave   struct{ flushed chan struct{} }
	review  struct{}
)

// shell owns all links. It gets local events as an actor. The readers of connections hand it their envelopes under its lock, which saves
// each message the wait for another goroutine.
type shell struct {
	r        *Remoting
	mu       priorityLock // guards the rest
	seed     maphash.Seed
	links    map[string]*line
	inbounds map[uint64]*inbound // that have said something
	up       map[string]*inlet   // by name, of each established link
	peers    map[string]string   // what discovery has said last
	wanted   map[string]string   // the peers that are dialled on demand
	spent    uint64              // sessions of the links that were forgotten with their members
	open     bool
	leaving  map[uint64]bool // inbound connections whose end we await before leaving; nil unless leaving
	flushed  chan struct{}
}

// A line is a link and its timer.
type line struct {
	linkState
	timer *time.Timer
	heard uint64 // the inbound connection that the link has admitted, 0: none
	rests uint64 // the latest incarnation that has offered to read kindRest

	controlIn *inbound // the control connection of the present session, or nil
	report    dialReport
	greetedAt time.Time // when our latest hello was sent
}

func newShell(r *Remoting) *shell {
	return &shell{r: r, seed: maphash.MakeSeed(), links: map[string]*line{}, inbounds: map[uint64]*inbound{}, up: map[string]*inlet{}, wanted: map[string]string{}}
}

// arrived handles an envelope in the goroutine that has read it.
func (g *shell) arrived(in *inbound, env *process.Envelope) {
	if from := g.accept(in, env); from != nil {
		defer from.mu.Unlock()
		g.carried(from, env)
	}
}

// accept handles an envelope, or returns the inlet for its frames, locked.
func (g *shell) accept(in *inbound, env *process.Envelope) (from *inlet) {
	g.mu.lock(in.control)
	defer g.mu.unlock(in.control)
	switch {
	case g.leaving != nil:
		return nil
	case in.control:
		from = g.onControl(in, env)
	default:
		g.inbounds[in.id] = in
		from = g.envelope(in, env)
		g.hear(env.GetFrom())
	}
	if from != nil {
		from.mu.Lock()
	}
	return from
}

func (g *shell) Receive(ctx actor.Context) {
	g.mu.lock(false)
	defer g.mu.unlock(false)
	if g.leaving != nil {
		g.farewell(ctx.Message())
		return
	}
	switch m := ctx.Message().(type) {
	case dialled:
		g.dialled(m)
	case expired:
		g.step(m.name, Expired{m.gen})
	case outLost:
		g.step(m.to.name, OutLost{m.to.addr})
	case inLost:
		delete(g.inbounds, m.id)
		for name := range g.links {
			g.step(name, InLost{m.id})
		}
	case ended:
		g.ended(m)
	case open:
		g.open = true
		g.setPeers(g.peers)
		close(g.r.gate)
	case peersAre:
		g.setPeers(m.addrs)
	case demanded:
		g.demanded(m)
	case serially:
		g.call(kindProcess, m)
	case review:
		g.review()
	case leave:
		g.leave(m.flushed)
	case *actor.Stopped:
		g.silence()
	}
}

func (g *shell) setPeers(addrs map[string]string) {
	if g.peers = addrs; !g.open {
		return
	}
	for name := range g.links {
		if _, ok := addrs[name]; !ok {
			g.step(name, Named{g.wanted[name]})
		}
	}
	maps.DeleteFunc(addrs, func(name, addr string) bool { return name == g.r.cfg.Name || addr == "" })
	for name := range addrs { // all first, so that each link knows how many are down
		g.line(name)
	}
	for name, addr := range addrs {
		g.r.met.add(addr)
		g.step(name, Named{addr})
	}
	for _, linked := range g.up {
		g.r.met.add(linked.addr)
	}
	g.r.met.trim()
}

// review takes leave of linked peers that are no members any more. What they say next is refused.
func (g *shell) review() {
	for name, l := range g.links {
		if l.linked() && !g.r.cfg.Known(name) {
			g.post(endpoint{name, l.Addr}, l.Incarnation, kindBye, nil)
			g.step(name, Named{})
			g.step(name, Bye{l.Incarnation, l.In})
		}
	}
}

func (g *shell) line(name string) *line {
	l, ok := g.links[name]
	if !ok {
		l = &line{linkState: linkState{Self: g.r.cfg.Incarnation, Session: g.firstSession(name), Seed: rand.Uint64()}}
		g.links[name] = l
	}
	return l
}

// firstSession is a number that only those learn whom we greet: a hello that repeats it has come from where ours was received.
// A link that is begun again has the same, or a higher one than any that its peer may remember.
func (g *shell) firstSession(name string) uint64 {
	return 1 + g.spent + maphash.String(g.seed, name)>>16
}

// hear admits the connection that a link reads from, and no other.
func (g *shell) hear(name string) {
	l, ok := g.links[name]
	if !ok {
		return
	}
	now := uint64(0)
	if l.Phase == Up || l.Phase == Checking {
		now = l.In
	}
	if now == l.heard {
		return
	}
	if in := g.inbounds[now]; in != nil {
		in.admit()
	}
	if in := g.inbounds[l.heard]; in != nil && in.conn != nil {
		in.conn.dismiss()
	}
	l.heard = now
}

// step runs one event through the link of a name.
func (g *shell) step(name string, ev event) {
	l, ok := g.links[name]
	if !ok {
		return
	}
	before := l.Phase
	l.Unlinked = len(g.links) - len(g.up)
	l.closing = g.r.demand != nil && l.linked() && g.r.demand.Closing(l.Addr)
	next, effects := step(l.linkState, ev)
	l.linkState = next
	if before != next.Phase {
		g.r.log.Debug("link", slog.String("peer", name), slog.String("from", before.String()), slog.String("to", next.Phase.String()), slog.String("on", ev.String()))
	}
	for _, fx := range effects {
		g.perform(name, l, fx)
	}
	g.hear(name)
	if l.Phase == Down && l.Known == "" {
		g.discard(name, l)
	}
}

// discard removes a line that is down and not dialled, so that names which come and go do not add up. A peer on demand sends its frames as
// soon as our hello arrives. They would be lost without the session that the hello has offered, so that line stays until no answer can come.
func (g *shell) discard(name string, l *line) {
	if l.Incarnation != 0 && g.r.cfg.Known(name) {
		if g.r.demandedAt(name) == "" {
			return
		}
		if left := greetWithin - time.Since(l.greetedAt); left > 0 {
			g.perform(name, l, Arm{left, l.Gen})
			return
		}
	}
	if l.Incarnation != 0 {
		g.spent += l.Session - min(l.Session, g.firstSession(name)) + 1
	}
	delete(g.links, name)
}

func (g *shell) perform(name string, l *line, fx effect) {
	r := g.r
	switch fx := fx.(type) {
	case Dial:
		r.work.Go(func() { r.tell(dialled{name, fx.Gen, fx.Addr, r.probe(fx.Addr, fx.Timeout)}) })
	case Arm:
		if l.timer != nil {
			l.timer.Stop()
		}
		l.timer = time.AfterFunc(fx.After, func() { r.tell(expired{name, fx.Gen}) })
	case SendHello:
		l.greetedAt = time.Now()
		g.post(endpoint{name, fx.Addr}, 0, kindHello, helloBody{
			Cluster: r.cfg.Cluster, To: name, Addr: r.Addr(), Session: fx.Session,
			SeenIncarnation: fx.SeenIncarnation, SeenSession: fx.SeenSession, Up: fx.Up,
			Challenge: fx.Challenge, Seal: r.cfg.Seal, Control: true, Frames: true, Rests: r.demand != nil,
		}.encode())
	case SendPing:
		g.postOnBoth(endpoint{name, fx.Addr}, fx.Incarnation, kindPing, encodeNonce(fx.Nonce))
	case SendPong:
		g.postOnBoth(endpoint{name, fx.Addr}, fx.Incarnation, kindPong, encodeNonce(fx.Nonce))
	case SendReplaced:
		r.stats.refused.Add(1)
		g.post(endpoint{name, fx.Addr}, fx.Incarnation, kindReplaced, refusalBody{Challenge: fx.Challenge}.encode())
	case RefuseNamesake:
		g.refuse(name, fx.Incarnation, helloBody{Addr: fx.Addr, Challenge: fx.Challenge}, "the member "+clipName(name)+" runs at "+l.Addr)
		g.call("links", func() { r.onLink(Namesake{name, fx.Addr}) })
	case TellReplaced:
		g.call("links", func() { r.onLink(Replaced{model.Member{Name: name, Incarnation: fx.Incarnation}}) })
	case Admit:
		if fx.Addr == l.Known || fx.Addr == r.demandedAt(name) {
			g.supplant(name, fx.Addr)
		}
		to := endpoint{name, fx.Addr}
		if !r.out.keep(to) { // it ended while the link was not up
			r.tell(outLost{to})
		}
		r.out.allowControl(to, r.envelope(kindControl, fx.Incarnation, encodeNonce(l.Session)))
		g.admit(name, &admission{endpoint: to, incarnation: fx.Incarnation})
	case Bar:
		g.admit(name, nil)
	case Forget:
		l.closeControl()
		r.out.drop(endpoint{name, fx.Addr})
	case TellUp:
		l.report = dialReport{}
		r.log.Info("link up", slog.String("peer", name), slog.String("incarnation", hex(fx.Incarnation)), slog.String("addr", l.Addr))
		g.rose(name, l.Addr, l.rests == l.Incarnation)
		g.call("links", func() { r.onLink(LinkUp{model.Member{Name: name, Incarnation: fx.Incarnation}}) })
	case TellDown:
		r.log.Info("link down", slog.String("peer", name), slog.String("incarnation", hex(fx.Incarnation)), slog.String("reason", fx.Why.String()))
		ended := fx.Why == loseEnded
		down := LinkDown{model.Member{Name: name, Incarnation: fx.Incarnation}, fx.Why == loseRefused || ended, fx.Why == loseBye, ended}
		g.fell(name)
		g.call("links", func() { r.onLink(down) })
	}
}

// supplant ends the links to other names at the address of a peer. Actors are reached by address, so two links must not share one.
func (g *shell) supplant(name, addr string) {
	for other, linked := range g.up {
		if other != name && linked.addr == addr {
			g.step(other, supplanted{})
		}
	}
}

func hex(n uint64) string { return fmt.Sprintf("%x", n) }

// admit replaces the table that Send reads.
func (g *shell) admit(name string, a *admission) {
	g.r.admitted.Store(g.r.admitted.Load().with(name, a))
}

// post sends outside of any session.
func (g *shell) post(at endpoint, to uint64, kind string, body []byte) {
	g.say(at, g.r.envelope(kind, to, body))
}

func (g *shell) say(at endpoint, env *process.Envelope) {
	if err := g.r.out.send(at, env); err != nil {
		g.r.log.Debug("not sent", slog.String("addr", at.addr), slog.String("kind", env.GetKind()), slog.Any("err", err))
	}
}

// call runs a user's callback. If it panics, only that call is lost.
func (g *shell) call(what string, f func()) {
	defer func() {
		if p := recover(); p != nil {
			g.r.stats.panics.Add(1)
			g.r.log.Error("handler panicked", slog.String("handler", what), slog.String("panic", fmt.Sprint(p)), slog.String("stack", string(debug.Stack())))
		}
	}()
	f()
}

// silence stops all timers and dials.
func (g *shell) silence() {
	for _, l := range g.links {
		if l.timer != nil {
			l.timer.Stop()
		}
	}
}

// leave says goodbye to all linked peers. A peer confirms it by closing its connection to us.
func (g *shell) leave(flushed chan struct{}) {
	g.leaving, g.flushed = map[uint64]bool{}, flushed
	g.silence()
	for name, l := range g.links {
		if l.Phase == Up {
			g.leaving[l.In] = true
			g.post(endpoint{name, l.Addr}, l.Incarnation, kindBye, nil)
		}
	}
	g.r.admitted.Store(&admissions{})
	for name := range g.up {
		g.fell(name)
	}
	g.farewell(nil)
}

func (g *shell) farewell(msg any) {
	if m, is := msg.(inLost); is {
		delete(g.leaving, m.id)
	}
	if len(g.leaving) == 0 && g.flushed != nil {
		close(g.flushed)
		g.flushed = nil
	}
}
