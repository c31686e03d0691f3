package remoting

import (
	"sync"
	"time"

	"github.com/gendac/gendac/behaviours/process"
)

const (
	maxControlBody   = 64 << 10               // a larger body would delay other control messages
	maxControlQueued = 4 << 20                // bytes that wait for one control connection
	controlRetry     = 100 * time.Millisecond // between attempts to make a control connection
)

// SendControl is Send for small messages that must not wait behind others, such as heartbeats and votes. They travel on a TCP connection
// of their own and reach the same handlers. They are not ordered with those of Send, and the last ones before Stop may be lost.
//
// It falls back to Send for a body over 64 KiB, for a peer whose version has no control connection, and while that connection is being
// made. Except across such a fallback, control messages keep their order.
func (r *Remoting) SendControl(name, kind string, body []byte) error {
	to, linked := r.admitted.Load().byName[name]
	if linked && !r.stopped.Load() && len(body) <= maxControlBody && len(kind) <= maxName {
		if w := r.out.acceptedControl(to); w != nil {
			return w.push(r.envelope(kind, to.incarnation, body), maxControlQueued)
		}
	}
	return r.Send(name, kind, body)
}

// A controlLane is the sending side of a session's control connection. It is guarded by writers.mu.
type controlLane struct {
	opening *process.Envelope // the first envelope on each connection: it names the session
	writer  *writer           // nil while there is no connection
	retryAt time.Time
}

// allowControl lets a link have a control connection until drop. Most pairs of a large cluster need none, so the connection is made for
// the first control message, or when the main connection begins to carry enough to delay one (bulkMeter).
func (ws *writers) allowControl(to endpoint, opening *process.Envelope) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if ws.control[to] == nil && !ws.closed {
		ws.control[to] = &controlLane{opening: opening}
	}
}

// A bulkMeter counts the bytes of a main connection.
type bulkMeter struct{ bytes int }

// add counts a batch, and reports whether maxControlBody bytes have passed since it last said so.
func (m *bulkMeter) add(bytes int) (bulk bool) {
	m.bytes += bytes
	if m.bytes < maxControlBody {
		return false
	}
	m.bytes = 0
	return true
}

// controlWriter returns the link's control connection, and dials it if that is due. It is nil if there is none.
func (ws *writers) controlWriter(to endpoint) *writer {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	lane := ws.control[to]
	if lane == nil {
		return nil
	}
	if lane.writer == nil && !time.Now().Before(lane.retryAt) {
		lane.writer = ws.start(to, true)
		_ = lane.writer.push(lane.opening, unbounded) // Start has checked that our name encodes
	}
	return lane.writer
}

// controlEnded says whether the link has to check on its peer. The main connection may be idle, and would then notice a lost peer late.
// A control connection that cannot be made does not disturb the link. It is called with mu held.
func (ws *writers) controlEnded(w *writer) bool {
	lane := ws.control[w.to]
	if lane == nil || lane.writer != w {
		return false
	}
	lane.writer = nil
	if w.accepted.Load() {
		return true
	}
	lane.retryAt = time.Now().Add(controlRetry)
	return false
}

// closeControl ends the present control connection. It is called with mu held.
func (ws *writers) closeControl(to endpoint) {
	if lane := ws.control[to]; lane != nil && lane.writer != nil {
		lane.writer.cancel()
		lane.writer = nil
	}
}

// postOnBoth sends a ping or a pong. The copy on the main connection replaces that connection if it was lost; the other one does not wait
// behind bulk data.
func (g *shell) postOnBoth(at endpoint, to uint64, kind string, body []byte) {
	env := g.r.envelope(kind, to, body)
	g.say(at, env)
	if w := g.r.out.controlWriter(at); w != nil {
		_ = w.push(env, maxControlQueued) // pings are repeated
	}
}

// acceptControl makes in the control connection of a link if it belongs to the present session. Otherwise it is closed, and the peer
// tries again.
func (g *shell) acceptControl(in *inbound, name string, incarnation, session uint64) {
	l := g.links[name]
	if l == nil || !l.linked() || l.Incarnation != incarnation || l.Theirs != session || l.controlIn != nil && l.controlIn.id >= in.id {
		in.close()
		return
	}
	l.closeControl()
	l.controlIn = in
	in.admit()
}

func (l *line) closeControl() {
	if l.controlIn != nil {
		l.controlIn.close()
		l.controlIn = nil
	}
}

// onControl handles an envelope from a control connection. For the link's state machine it has come over the main connection.
func (g *shell) onControl(in *inbound, env *process.Envelope) *inlet {
	switch l := g.links[env.GetFrom()]; {
	case env.GetKind() == kindControl:
		return g.envelope(in, env)
	case l != nil && l.controlIn == in:
		return g.envelope(&inbound{id: l.In, addr: in.addr, speaks: in.speaks}, env)
	}
	g.r.stats.stale.Add(1)
	return nil
}

// A priorityLock is a mutex that control messages get before all others that wait.
type priorityLock struct {
	turnstile sync.Mutex // held by a control message while it waits
	held      sync.Mutex
	ordinary  sync.Mutex // lets one of the others compete at a time
}

func (l *priorityLock) lock(control bool) {
	if !control {
		l.ordinary.Lock()
		l.turnstile.Lock()
		l.turnstile.Unlock() //nolint:staticcheck // passing the turnstile is the purpose
		l.held.Lock()
		return
	}
	l.turnstile.Lock()
	l.held.Lock()
	l.turnstile.Unlock()
}

func (l *priorityLock) unlock(control bool) {
	l.held.Unlock()
	if !control {
		l.ordinary.Unlock()
	}
}
