package genleader

import (
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

const suspendLooks = time.Millisecond // a busy group looks at the clock no more often

// suspendWatch reads for how long the machine has been suspended: in the group's turns, and while a lease may be held also
// between them, because the timers of the group stood still too.
type suspendWatch struct {
	group *Group
	read  time.Time // when
	slept time.Duration

	mu    sync.Mutex
	timer *time.Timer
	ended bool
}

// look is called in the group's turn.
func (w *suspendWatch) look(self *actor.PID) time.Duration {
	if !w.group.cfg.Leases {
		return 0
	}
	if now := time.Now(); w.read.IsZero() || now.Sub(w.read) >= suspendLooks {
		w.read, w.slept = now, w.group.cfg.Suspended()
	}
	if w.timer == nil {
		w.begin(self)
	}
	return w.slept
}

func (w *suspendWatch) begin(self *actor.PID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.timer = time.AfterFunc(w.every(), func() {
		if w.group.lease.NoticeSuspend() {
			w.group.system.Root.Send(self, woke{}) // the core has more to do about it
		}
		w.postpone(time.Time{})
	})
}

// every is a little longer than a heartbeat takes to come.
func (w *suspendWatch) every() time.Duration { return w.group.CurrentTiming().Heartbeat * 5 / 4 }

// postpone restarts the timer. Each turn looks for a suspend itself, so the timer need not fire while heartbeats come.
// Turn is when the group's own timer fires; zero: not known.
func (w *suspendWatch) postpone(turn time.Time) {
	wait := w.every()
	if !turn.IsZero() && time.Until(turn) < wait {
		wait = 2 * w.group.CurrentTiming().Heartbeat // Go wakes even for a timer that was moved, and a leader is awake then anyway
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.timer != nil && !w.ended {
		w.timer.Reset(wait)
	}
}

func (w *suspendWatch) end() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ended = true
	if w.timer != nil {
		w.timer.Stop()
	}
}
