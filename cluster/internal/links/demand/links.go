// Package demand makes links at their first use, and ends them when they are idle. It stands between package process and a transport.
//
//  1. Frames for a peer without a link wait, in order, while the link is made. If that fails, what is under way fails as unsent.
//  2. A link is idle if neither end has sent for some time, and neither has a call, a monitor or a link of actors under way on it.
//  3. One end says rest, and the other agree. Each holds back its frames from then on, so none is on the way when the link ends.
//  4. Actors are not told of such an end. If frames wait, the link is made again. Any other end is a loss, as of every link.
package demand

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/behaviours/process"
)

const (
	defaultIdle = time.Minute
	tick        = 500 * time.Millisecond
	patience    = 3 * time.Second // for a link to be made, and for a word to be answered
	maxWaiting  = 64 << 20        // bytes of the frames for one peer
)

var (
	errUnreachable = errors.New("demand: the member cannot be reached")
	errBacklog     = errors.New("demand: too much waits for the link")
)

// A Peer is a process that is linked on demand.
type Peer struct {
	Name, Addr  string
	Incarnation uint64
}

// A Directory knows the peers that are linked on demand. No two have one address. Its methods do not block.
type Directory interface {
	Named(name string) (Peer, bool)
	At(addr string) (Peer, bool)
}

// A Transport has the links. Only End may call back before it returns, and no method blocks.
type Transport interface {
	// Carry is process.Carrier.Carry over an existing link.
	Carry(addr string, frame []byte) error
	// Dial makes a link, and keeps trying until HangUp with the same arguments. HangUp ends no link.
	Dial(name, addr string)
	HangUp(name, addr string)
	// Say sends a word to Links.Heard of a linked peer.
	Say(name string, word Word)
	// End ends a link at both ends.
	End(name string)
	// Serially calls f soon, while the transport reports nothing else to Links.
	Serially(f func())
}

// Links are those of one member. The transport calls Up, Down, Refused and Heard one at a time, and in order with the frames that arrive.
// The other methods are for any goroutine.
type Links struct {
	transport Transport
	directory Directory
	idle      time.Duration
	port      *process.Port

	mu     sync.Mutex
	ways   map[string]*way // by address, unless it is unlinked
	timer  *time.Timer     // set while there are ways
	closed bool
}

// A way is a link, and the frames that wait for it.
type way struct {
	link
	name, addr string
	frames     [][]byte
	bytes      int
}

// New returns the links of a member. Idle is for how long an unused one stays; zero: a minute.
func New(transport Transport, directory Directory, idle time.Duration) *Links {
	return &Links{transport: transport, directory: directory, idle: cmp.Or(idle, defaultIdle), ways: map[string]*way{}}
}

// Serve names the port whose frames are carried. Call it before the transport reports anything.
func (l *Links) Serve(port *process.Port) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.port = port
}

// Close stops the timer. No further link is made.
func (l *Links) Close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	if l.timer != nil {
		l.timer.Stop()
	}
}

// Carry implements process.Carrier.
func (l *Links) Carry(addr string, frame []byte) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch w := l.want(addr); {
	case w == nil || w.phase == linked:
		return l.transport.Carry(addr, frame)
	case !w.holds():
		return errUnreachable
	case w.bytes+len(frame) > maxWaiting:
		return errBacklog
	default:
		w.frames, w.bytes, w.waiting = append(w.frames, slices.Clone(frame)), w.bytes+len(frame), true
		return nil
	}
}

// IfLinked calls send, in place of Carry, if a frame would not have to wait. Otherwise it returns errors.ErrUnsupported.
func (l *Links) IfLinked(addr string, send func() error) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w := l.want(addr); w != nil && w.phase != linked {
		return errors.ErrUnsupported
	}
	return send()
}

// want notes a use of the way to an address. It returns nil if there is none, and none is made on demand. l.mu is held.
func (l *Links) want(addr string) *way {
	w := l.ways[addr]
	if w == nil {
		peer, onDemand := l.directory.At(addr)
		if !onDemand || l.closed {
			return nil
		}
		w = &way{name: peer.Name, addr: addr}
	}
	l.step(w, wanted{})
	return w
}

// AddressOf returns the address of a peer that is linked on demand, unless it is known to be out of reach. It makes no link.
func (l *Links) AddressOf(name string) (addr string, reachable bool) {
	peer, onDemand := l.directory.Named(name)
	if !onDemand {
		return "", false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if w := l.ways[peer.Addr]; w != nil && (w.name != name || w.phase == unreachable) {
		l.step(w, wanted{})
		return "", false
	}
	return peer.Addr, true
}

// AddressOfProcess is AddressOf for one incarnation. If the directory has another, only a link can tell, so one is made.
func (l *Links) AddressOfProcess(name string, incarnation uint64) (addr string, reachable bool) {
	if peer, onDemand := l.directory.Named(name); onDemand && peer.Incarnation != incarnation {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.want(peer.Addr)
		return "", false
	}
	return l.AddressOf(name)
}

// Closing reports whether both ends have agreed to end the link to an address.
func (l *Links) Closing(addr string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	w := l.ways[addr]
	return w != nil && w.phase == agreed
}

// Up reports a new link to any member. MayRest says that the member understands the words.
func (l *Links) Up(name, addr string, mayRest bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	w := cmp.Or(l.ways[addr], &way{name: name, addr: addr})
	if w.name != name {
		l.transport.HangUp(w.name, addr)
		w.name = name
	}
	l.step(w, rose{mayRest})
}

// Down reports the end of a link, in place of process.Port.Down.
func (l *Links) Down(name, addr string) {
	if !l.handle(name, addr, fell{l.isAt(name, addr)}) {
		l.port.Down(addr)
	}
}

// Refused reports that nobody listens at an address which was dialled.
func (l *Links) Refused(name, addr string) { l.handle(name, addr, refused{}) }

// Heard reports a word of a linked peer.
func (l *Links) Heard(name, addr string, word Word) {
	l.handle(name, addr, heard{word, l.isNeeded(name, addr)})
}

func (l *Links) isAt(name, addr string) bool {
	peer, onDemand := l.directory.At(addr)
	return onDemand && peer.Name == name
}

// isNeeded is called without l.mu, because the port carries frames under its own lock. Whatever begins afterwards has a frame to carry,
// which either makes the link used or waits.
func (l *Links) isNeeded(name, addr string) bool { return !l.isAt(name, addr) || l.port.Busy(addr) }

func (l *Links) tick() {
	l.mu.Lock()
	l.timer = nil
	var all []way
	for _, addr := range slices.Sorted(maps.Keys(l.ways)) {
		all = append(all, *l.ways[addr])
	}
	l.mu.Unlock()
	for _, w := range all {
		peer, onDemand := l.directory.At(w.addr)
		isDialled := w.phase == dialling || w.phase == unreachable
		if peer.Name != w.name && (onDemand || isDialled) {
			l.handle(w.name, w.addr, moved{})
			continue
		}
		mayBeIdle := w.unused+tick >= l.idle // to ask the port costs time in all that is under way
		l.handle(w.name, w.addr, ticked{!mayBeIdle || l.isNeeded(w.name, w.addr)})
	}
}

// handle runs an event through the way to a peer, and reports whether there is one.
func (l *Links) handle(name, addr string, ev event) bool {
	l.mu.Lock()
	w := l.ways[addr]
	if w == nil || w.name != name {
		l.mu.Unlock()
		return false
	}
	fx := l.step(w, ev)
	l.mu.Unlock()
	switch {
	case fx.end:
		l.transport.End(name)
	case fx.unsent:
		l.port.Unreached(addr)
	case fx.down:
		l.port.Down(addr)
	}
	return true
}

// step carries out the effects that must keep their order with frames. The others call back. l.mu is held.
func (l *Links) step(w *way, ev event) effects {
	was := w.phase
	next, fx := w.step(ev, l.idle)
	w.link = next
	switch {
	case fx.dial:
		l.transport.Dial(w.name, w.addr)
	case fx.hangUp:
		l.transport.HangUp(w.name, w.addr)
	case fx.say != 0:
		l.transport.Say(w.name, fx.say)
	}
	if w.waiting && !w.holds() {
		l.release(w)
	}
	switch {
	case w.phase == unlinked:
		delete(l.ways, w.addr)
	case was == unlinked:
		l.ways[w.addr] = w
	}
	if l.timer == nil && !l.closed && len(l.ways) > 0 {
		l.timer = time.AfterFunc(tick, func() { l.transport.Serially(l.tick) })
	}
	return fx
}

// release sends the frames that have waited, or drops them if there is no link.
func (l *Links) release(w *way) {
	for _, frame := range w.frames {
		if w.phase != linked || l.transport.Carry(w.addr, frame) != nil { // then the connection is lost, and the frames with it
			break
		}
	}
	w.frames, w.bytes, w.waiting = nil, 0, false
}
