package remoting

import (
	"maps"
	"sync/atomic"
)

// An admission lets Send reach one incarnation of a peer.
type admission struct {
	endpoint
	incarnation uint64

	// The connections that were used last, so that senders need not take the lock of all writers.
	main, control atomic.Pointer[writer]
}

// admissions are the peers that Send reaches. A table is replaced, never changed.
type admissions struct {
	byName, byAddress map[string]*admission
}

// with returns the table in which a name has another admission, or none if that is nil.
func (all *admissions) with(name string, a *admission) *admissions {
	next := &admissions{byName: map[string]*admission{}, byAddress: map[string]*admission{}}
	maps.Copy(next.byName, all.byName)
	delete(next.byName, name)
	for _, other := range next.byName {
		next.byAddress[other.addr] = other
	}
	if a != nil {
		next.byName[name], next.byAddress[a.addr] = a, a
	}
	return next
}

// mainWriter returns the present connection to an admitted peer; nil if there is none.
func (ws *writers) mainWriter(to *admission) *writer {
	if w := to.main.Load(); w.usable() {
		return w
	}
	ws.mu.Lock()
	w := ws.current[to.endpoint]
	ws.mu.Unlock()
	to.main.Store(w)
	return w
}

// acceptedControl returns the control connection to an admitted peer; nil unless the peer reads one.
func (ws *writers) acceptedControl(to *admission) *writer {
	if w := to.control.Load(); w.usable() {
		return w
	}
	w := ws.controlWriter(to.endpoint)
	if w == nil || !w.accepted.Load() {
		return nil
	}
	to.control.Store(w)
	return w
}

// usable is false for nil, and for a writer that has been replaced: that is cancelled first.
func (w *writer) usable() bool { return w != nil && w.ctx.Err() == nil }
