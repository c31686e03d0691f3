package process

import (
	"errors"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process/internal/protocol"
)

// A remoteWatcher is a watcher of an actor on another member.
type remoteWatcher struct {
	watcher
	plane *plane
}

func (p *plane) monitorRemote(w watcher, target *actor.PID) {
	t := p.connection.Load()
	if t == nil {
		w.tell(target, 0, ErrNodeDown)
		return
	}
	t.port.Watch(remoteWatcher{w, p}, protocol.Ref(w.ref), target, w.outlastsRestart)
}

func (p *plane) demonitorRemote(ref Ref) {
	if t := p.connection.Load(); t != nil {
		t.port.Unwatch(protocol.Ref(ref))
	}
}

// Ended implements protocol.Watcher.
func (w remoteWatcher) Ended(target *actor.PID, incarnation uint64, reason error) {
	w.tell(target, incarnation, reason)
}

// AwaitsExit implements protocol.Watcher.
func (w remoteWatcher) AwaitsExit(target *actor.PID, reason error) bool {
	if errors.Is(reason, ErrNoProc) {
		return false
	}
	p := w.plane
	p.mu.Lock()
	defer p.mu.Unlock()
	for k := range p.links[w.proc] {
		if other := k.other(w.proc); samePID(other.pid, target) && len(p.links[other.proc]) > 0 {
			return true
		}
	}
	return false
}

// A servedWatch is the watcher that stands for a monitor from another member.
type servedWatch protocol.Watch

var _ actor.Process = (*servedWatch)(nil)

// Monitor implements protocol.Local.
func (t *connection) Monitor(w *protocol.Watch, ref protocol.Ref, target string, outlastsRestart bool) {
	pid := actor.NewPID(t.plane.system.Address(), target)
	t.plane.monitor(watcher{ref: Ref(ref), pid: pid, proc: (*servedWatch)(w), outlastsRestart: outlastsRestart}, pid)
}

// Demonitor implements protocol.Local.
func (t *connection) Demonitor(ref protocol.Ref) { t.plane.take(Ref(ref)) }

// SendUserMessage takes the Down.
func (f *servedWatch) SendUserMessage(_ *actor.PID, msg any) {
	if down, ok := msg.(*Down); ok {
		(*protocol.Watch)(f).Report(down.Incarnation, down.Reason)
	}
}

// SendSystemMessage ignores what strays here.
func (f *servedWatch) SendSystemMessage(*actor.PID, any) {}

// Stop does nothing: it ends with its target.
func (f *servedWatch) Stop(*actor.PID) {}
