package protocol

import (
	"cmp"
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/reasons"
	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// A Watcher monitors an actor of another member.
type Watcher interface {
	// Ended is called once, unless Unwatch comes first. The incarnation is zero if the member is down.
	Ended(target *actor.PID, incarnation uint64, reason error)
	// AwaitsExit reports whether the watcher has a link to the target that must hear of this end first.
	AwaitsExit(target *actor.PID, reason error) bool
}

// An outgoingWatch is a monitor from here of an actor on another member.
type outgoingWatch struct {
	Watcher
	ref             Ref
	target          *actor.PID
	outlastsRestart bool
	seen            bool // the other member knows
	reports         int  // the reports of its end that were held back; only Arrived uses this
}

func (w *outgoingWatch) frame() *wire.Frame {
	return &wire.Frame{What: &wire.Frame_Watch{Watch: &wire.Watch{Ref: wireRef(w.ref), Target: w.target.GetId(), OutlastsRestart: w.outlastsRestart}}}
}

// Watch begins a monitor of an actor on another member. With outlastsRestart, a restart by Proto.Actor is no end.
func (t *Port) Watch(by Watcher, ref Ref, target *actor.PID, outlastsRestart bool) {
	w := &outgoingWatch{Watcher: by, ref: ref, target: target, outlastsRestart: outlastsRestart}
	t.mu.Lock()
	t.watching[ref] = w
	t.again()
	t.mu.Unlock()
	if err := t.send(target.GetAddress(), w.frame()); err != nil && t.takeWatch(ref) != nil {
		w.Ended(target, 0, reasons.ErrNodeDown)
	}
}

// takeWatch removes a monitor of ours. Only the caller that gets it tells the watcher.
func (t *Port) takeWatch(ref Ref) *outgoingWatch {
	t.mu.Lock()
	defer t.mu.Unlock()
	w := t.watching[ref]
	delete(t.watching, ref)
	return w
}

// takeWatches removes the monitors of one member's actors, oldest first. The port is locked.
func (t *Port) takeWatches(address string) []*outgoingWatch {
	var lost []*outgoingWatch
	for ref, w := range t.watching {
		if w.target.GetAddress() == address {
			delete(t.watching, ref)
			lost = append(lost, w)
		}
	}
	slices.SortFunc(lost, func(a, b *outgoingWatch) int { return cmp.Compare(a.ref.Seq, b.ref.Seq) })
	return lost
}

// Unwatch takes a monitor back. An unknown ref is ignored.
func (t *Port) Unwatch(ref Ref) {
	if w := t.takeWatch(ref); w != nil {
		t.sayUnwatch(w.target.GetAddress(), ref)
	}
}

func (t *Port) sayUnwatch(address string, ref Ref) {
	t.say(address, &wire.Frame{What: &wire.Frame_Unwatch{Unwatch: &wire.Unwatch{Ref: wireRef(ref)}}})
}

// ended takes a report that a target of ours has ended. The other member repeats it until we confirm it.
func (t *Port) ended(address string, e *wire.Ended) {
	ref := refOf(e.GetRef())
	if t.holdsBack(ref, e) {
		return
	}
	t.saySeen(address, ref, true)
	if ref.Incarnation != t.incarnation {
		return
	}
	if w := t.takeWatch(ref); w != nil {
		w.Ended(w.target, e.GetIncarnation(), t.local.ErrorOf(e.GetReason()))
	}
}

func (t *Port) saySeen(address string, ref Ref, ended bool) {
	t.say(address, &wire.Frame{What: &wire.Frame_Seen{Seen: &wire.Seen{Ref: wireRef(ref), Ended: ended}}})
}

func (t *Port) seen(address string, s *wire.Seen) {
	ref := refOf(s.GetRef())
	if t.seenLink(remoteRef{address, ref}, s.GetEnded()) {
		return
	}
	if s.GetEnded() {
		t.mu.Lock()
		defer t.mu.Unlock()
		delete(t.watched, remoteRef{address, ref})
		return
	}
	t.mu.Lock()
	w, ok := t.watching[ref]
	if ok {
		w.seen = true
	}
	t.mu.Unlock()
	if !ok { // taken back meanwhile, and that got lost (nothing, to a link that is over)
		t.sayUnwatch(address, ref)
	}
}

// A Watch is a monitor from another member of an actor here.
type Watch struct {
	port  *Port
	key   remoteRef
	local Ref
	end   *wire.Frame // what is said until it is seen; nil while the target lives
}

// watch begins a monitor for another member, unless this is only its repetition.
func (t *Port) watch(address string, w *wire.Watch) {
	key := remoteRef{address, refOf(w.GetRef())}
	t.saySeen(address, key.ref, false)
	t.mu.Lock()
	if _, known := t.watched[key]; known {
		t.mu.Unlock()
		return
	}
	target := &Watch{port: t, key: key, local: t.local.NewRef()}
	t.watched[key] = target
	t.mu.Unlock()
	t.local.Monitor(target, target.local, w.GetTarget(), w.GetOutlastsRestart())
}

func (t *Port) unwatch(key remoteRef) {
	t.mu.Lock()
	target, ok := t.watched[key]
	delete(t.watched, key)
	t.mu.Unlock()
	if ok {
		t.local.Demonitor(target.local)
	}
}

// Report tells the other member that the target has ended, until that has seen it.
func (f *Watch) Report(incarnation uint64, reason error) {
	t := f.port
	frame := &wire.Frame{What: &wire.Frame_Ended{Ended: &wire.Ended{Ref: wireRef(f.key.ref), Incarnation: incarnation, Reason: t.local.FailureOf(reason)}}}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.watched[f.key] != f {
		return // taken back
	}
	f.end = frame
	t.again()
	t.say(f.key.address, frame)
}

// maxHeldReports is how many reports of one end may wait for an exit. None comes if the link is to a later actor of the same name.
const maxHeldReports = 4

// holdsBack keeps the report of an end from a watcher that is still linked to the target, because the frame of the exit was lost or
// comes later. The report stays unconfirmed, so the other member repeats it.
func (t *Port) holdsBack(ref Ref, e *wire.Ended) bool {
	t.mu.Lock()
	w := t.watching[ref]
	t.mu.Unlock()
	if w == nil || w.reports == maxHeldReports || !w.AwaitsExit(w.target, t.local.ErrorOf(e.GetReason())) {
		return false
	}
	w.reports++
	return true
}
