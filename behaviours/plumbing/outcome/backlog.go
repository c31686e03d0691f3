package outcome

import (
	"reflect"
	"sync"
	"sync/atomic"
	"time"
)

// A Wait says how long a call has waited for its handler.
type Wait uint8

// The waits.
const (
	Prompt Wait = iota // hardly at all, so there is no backlog
	InTime             // the wait is shorter than LateAfter
	Late               // the wait has reached LateAfter
	Doomed             // the call has little time, and would go on to wait behind the front: see Tally.LookBehind
	Gone               // until its caller has given up
)

// ampleTime is enough for a handler, so a patient caller is not refused for the sake of impatient ones.
const ampleTime = 5 * time.Second

// IsAmple reports whether a caller's time keeps its call from being skipped.
func IsAmple(left time.Duration) bool { return left > ampleTime }

// LateAfter returns the wait from which a call is Late, given its caller's time.
func LateAfter(within time.Duration) time.Duration { return max(within/2, within-ampleTime) }

const (
	// An overload is lasting once the handler has met minGone calls that are Doomed or Gone, in overloadAfter or more.
	overloadAfter = 10 * time.Second
	minGone       = 10
	// doomedFor is how long calls are skipped as Doomed before some may try again. Sends or a hang may keep a mailbox long.
	doomedFor = time.Minute
)

// An overload is a run of calls that have waited too long. The zero value is none.
type overload struct {
	began, latest time.Time
	gone          int
}

// after returns the overload with one more call, and whether to skip that call. Late calls are skipped too: at the head of a long queue,
// every caller that is left would give up during its handler.
func (o overload) after(wait Wait, now time.Time) (_ overload, skips bool) {
	isRetrial := wait == Doomed && now.Sub(o.began) > overloadAfter+doomedFor
	if wait == Prompt || isRetrial || now.Sub(o.latest) > overloadAfter {
		o = overload{}
	}
	skips = wait >= Late && o.gone >= minGone && o.latest.Sub(o.began) >= overloadAfter
	if wait >= Doomed {
		if o.gone == 0 {
			o.began = now
		}
		o.gone++
	}
	if wait >= Doomed || skips {
		o.latest = now
	}
	return o, skips
}

// A backlog is an overload for any goroutine.
type backlog struct {
	exists   atomic.Bool
	mu       sync.Mutex
	overload overload

	isBehind atomic.Bool // the calls wait in vain at an actor to which the front has passed them on
	tried    sync.Map    // has the reflect.Type of each call that has come since isBehind was set, as a key
}

// LookBehind is called by the front of a tree before it takes a call. What the front has passed on must be finished, so a backlog behind it
// can only be kept from growing. The function returns the length of the longest mailbox there.
func (t *Tally) LookBehind(longest func() int) {
	b, isBehind := &t.backlog, t.inVain.Load() >= minGone && longest() >= minGone
	if b.isBehind.Load() != isBehind {
		b.tried.Clear()
		b.isBehind.Store(isBehind)
	}
}

// Foresee adds the wait behind the front to the wait that a call has had. The first call of each type is not Doomed, since the front may
// answer that type itself.
func (t *Tally) Foresee(wait Wait, body any, hasAmpleTime bool) Wait {
	if wait >= Late || !t.backlog.isBehind.Load() {
		return wait
	}
	if _, wasTried := t.backlog.tried.LoadOrStore(reflect.TypeOf(body), nil); wasTried && !hasAmpleTime {
		return Doomed
	}
	return InTime
}

// IsOverloaded is asked before each handler. It reports whether the call has waited too long under a lasting overload.
func (t *Tally) IsOverloaded(wait Wait) (skips bool) {
	b := &t.backlog
	if wait < Doomed && !b.exists.Load() {
		return false
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.overload, skips = b.overload.after(wait, time.Now())
	b.exists.Store(b.overload.gone > 0)
	return skips
}

// Skips is IsOverloaded for the tally of a Board, and counts the call as skipped. It skips nothing while no caller waits.
func (t *Tally) Skips(wait Wait) bool {
	if !t.IsOverloaded(wait) || t.waiting.Load() == 0 {
		return false
	}
	t.board.skipped.Add(1)
	return true
}

// Skipped returns how many calls have been skipped on the member.
func (b *Board) Skipped() int64 { return b.skipped.Load() }
