package process

import (
	"errors"

	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// maxHeldReports is how many reports of one end may wait for an exit. None comes if the link is to a later actor of the same name.
const maxHeldReports = 4

// holdsBack keeps the report of an end from a watcher that is still linked to the target, because the frame of the exit was lost or
// comes later. The report stays unconfirmed, so the other member repeats it.
func (t *Port) holdsBack(ref Ref, e *wire.Ended) bool {
	t.mu.Lock()
	w := t.watching[ref]
	t.mu.Unlock()
	if w == nil || w.reports == maxHeldReports || errors.Is(errorOf(e.GetReason()), ErrNoProc) || !t.plane.awaitsExit(w) {
		return false
	}
	w.reports++
	return true
}

// awaitsExit reports whether a watcher has a link to its target that has not been signalled.
func (p *plane) awaitsExit(w *farWatch) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for k := range p.links[w.proc] {
		if other := k.other(w.proc); samePID(other.pid, w.target) && len(p.links[other.proc]) > 0 {
			return true
		}
	}
	return false
}
