package genleader

import "time"

// duePause is the least time between two calls of a behaviour's Due. It bounds the repetitions of a broadcast that is still under way.
const duePause = 20 * time.Millisecond

// A schedule wakes a leader when its behaviour has something due.
type schedule struct {
	timer *time.Timer // nil: none is set
	at    time.Time   // when the timer fires
	last  time.Time   // when Due was called last
}

func (w *steward) planDue() {
	if w.typed == nil || !w.leads() {
		return
	}
	s, g, at := &w.schedule, w.shell.group, w.typed.NextDue()
	if at.IsZero() || (s.timer != nil && !at.Before(s.at)) {
		return
	}
	s.stop()
	wait := max(time.Until(at), duePause-time.Since(s.last))
	s.at, s.timer = at, time.AfterFunc(wait, func() { g.tell(stewardTask((*steward).broadcastDue)) })
}

func (s *schedule) stop() {
	if s.timer != nil {
		s.timer.Stop()
		s.timer = nil
	}
}

func (w *steward) broadcastDue() {
	w.schedule.stop()
	w.schedule.last = time.Now()
	if w.leads() && !w.barrier.isUp() && w.shell.group.Diverged() == nil {
		w.broadcast(w.typed.Due())
	}
	w.planDue()
}

func (w *steward) broadcast(messages [][]byte) {
	for _, msg := range messages {
		w.shell.said(handled{term: w.term, answer: Broadcast(msg)})
	}
}
