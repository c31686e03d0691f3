package process

import (
	"errors"
	"sync"

	"github.com/asynkron/protoactor-go/actor"
)

// Watch, Unwatch and Stop of protoactor reach other members. A Watch is a monitor with protoactor's rules:
//
//  1. Watching twice is watching once.
//  2. A restart is no end.
//  3. The end comes as the system message Terminated, with AddressTerminated if the connection is lost, as from protoactor's remote.
//  4. The end of the watcher takes its watches back.

// plainWatches are the watches of this system's actors on other members.
type plainWatches struct {
	mu  sync.Mutex
	all map[plainWatchKey]*plainWatch
}

type plainWatchKey struct {
	watcher     actor.Process
	address, id string // of the target
}

// A plainWatch receives the Down of its target or of its watcher, whichever comes first.
type plainWatch struct {
	plane               *plane
	key                 plainWatchKey
	watcher             *actor.PID
	ofTarget, ofWatcher Ref
}

var _ actor.Process = (*plainWatch)(nil)

// SendSystemMessage takes Watch, Unwatch and Stop to another member. Other system messages become dead letters.
func (f *remoteProcess) SendSystemMessage(pid *actor.PID, msg any) {
	p := (*plane)(f)
	switch msg := msg.(type) {
	case *actor.Watch:
		p.watchPlain(msg.GetWatcher(), pid)
	case *actor.Unwatch:
		if w := p.plain.find(p.plainKey(msg.GetWatcher(), pid)); w != nil {
			w.end()
		}
	case *actor.Stop:
		f.Stop(pid)
	default:
		f.system.DeadLetter.SendSystemMessage(pid, msg)
	}
}

// Stop stops an actor on another member. Without a connection, the Stop becomes a dead letter.
func (f *remoteProcess) Stop(pid *actor.PID) {
	t := f.connection.Load()
	if t == nil || t.port.SendStop(pid) != nil {
		f.system.DeadLetter.Stop(pid)
	}
}

func (p *plane) plainKey(watcher, target *actor.PID) plainWatchKey {
	proc, _ := p.system.ProcessRegistry.Get(watcher)
	return plainWatchKey{watcher: proc, address: target.GetAddress(), id: target.GetId()}
}

func (p *plane) watchPlain(by, target *actor.PID) {
	w := &plainWatch{plane: p, key: p.plainKey(by, target), watcher: by, ofTarget: p.newRef(), ofWatcher: p.newRef()}
	if !p.plain.add(w) {
		return
	}
	p.monitorRemote(watcher{ref: w.ofTarget, pid: by, proc: w, outlastsRestart: true}, target)
	if _, isActor := w.key.watcher.(*actor.ActorProcess); isActor { // a future would take a Watch for its result
		p.monitor(watcher{ref: w.ofWatcher, pid: by, proc: w, outlastsRestart: true}, by)
	}
	if p.plain.find(w.key) != w { // it has ended meanwhile, perhaps before the second monitor began
		p.take(w.ofWatcher)
	}
}

// add reports whether the watch is new.
func (all *plainWatches) add(w *plainWatch) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.all[w.key] != nil {
		return false
	}
	if all.all == nil {
		all.all = map[plainWatchKey]*plainWatch{}
	}
	all.all[w.key] = w
	return true
}

func (all *plainWatches) find(key plainWatchKey) *plainWatch {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.all[key]
}

// remove reports whether the watch was there.
func (all *plainWatches) remove(w *plainWatch) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.all[w.key] != w {
		return false
	}
	delete(all.all, w.key)
	return true
}

// end takes both monitors back. It returns true for its first caller.
func (w *plainWatch) end() bool {
	if !w.plane.plain.remove(w) {
		return false
	}
	w.plane.take(w.ofWatcher)
	w.plane.demonitorRemote(w.ofTarget)
	return true
}

// SendUserMessage takes a Down.
func (w *plainWatch) SendUserMessage(_ *actor.PID, msg any) {
	down, is := msg.(*Down)
	if !is || !w.end() || down.Ref != w.ofTarget {
		return
	}
	w.key.watcher.SendSystemMessage(w.watcher, &actor.Terminated{Who: down.Who, Why: whyTerminated(down)})
}

func whyTerminated(down *Down) actor.TerminatedReason {
	switch {
	case down.Incarnation == 0: // the reason may also be one that the target has passed on
		return actor.TerminatedReason_AddressTerminated
	case errors.Is(down.Reason, ErrNoProc):
		return actor.TerminatedReason_NotFound
	default:
		return actor.TerminatedReason_Stopped
	}
}

// SendSystemMessage ignores what strays here.
func (*plainWatch) SendSystemMessage(*actor.PID, any) {}

// Stop does nothing: a watch ends with its target or its watcher.
func (*plainWatch) Stop(*actor.PID) {}
