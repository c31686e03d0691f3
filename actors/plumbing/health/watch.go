package health

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/behaviours/process"
)

// A Watch is what is known of one instance in one role. All methods of a nil Watch do nothing.
type Watch struct {
	check   *Check
	ctx     *app.Context
	app     app.Checked   // nil: it has no Health
	follows app.Lagging   // nil: it has no Lag, or is active
	calls   atomic.Uint64 // of Receive, begun and ended: odd while one is under way

	// These belong to the schedule, and are read and written under its lock.
	next   time.Time // a check is due
	place  int       // in the queue; negative: it is not there any more
	seen   uint64    // calls at the last check
	cancel func()    // ends the wait for an answer; nil: Health has returned
	late   bool      // the next check found it so, and has counted that as a failure
	spare  int32     // how many more checks may find it unanswered within its timeout
	tally
}

// ReceiveBegins says that the instance begins to handle a message.
func (w *Watch) ReceiveBegins() {
	if w != nil {
		w.calls.Add(1)
	}
}

// ReceiveEnded says that it has handled it.
func (w *Watch) ReceiveEnded() {
	if w != nil {
		w.calls.Add(1)
	}
}

// End ends the watch, and the wait of a Health that is under way.
func (w *Watch) End() {
	if w != nil {
		w.check.schedule.remove(w)
	}
}

// look begins a check, and returns an error if the instance turns out to be broken.
func (w *Watch) look(now time.Time) error {
	before := w.seen
	w.seen = w.calls.Load()
	switch {
	case w.seen == before && before%2 == 1:
		return w.judge(now, stallError(fmt.Sprintf("it has been handling one message for %v or longer", w.check.rules.Interval)))
	case w.cancel != nil && w.spare > 0:
		w.spare--
		return nil
	case w.cancel != nil:
		w.late = true
		return w.judge(now, stallError(fmt.Sprintf("its Health has not returned for %v or longer", w.check.rules.Interval)))
	case w.app != nil || w.follows != nil:
		w.begin(now)
		return nil
	default:
		return w.judge(now, nil)
	}
}

// A stallError says that an instance is busy, and not that it is unwell.
type stallError string

func (e stallError) Error() string { return string(e) }
func (stallError) Unwrap() error   { return process.ErrTimeout }

// judge logs the first failure in a row. The last one is in the report of the instance.
func (w *Watch) judge(began time.Time, result error) error {
	before := w.failed
	rules := w.check.rules
	if rules.followsTiming && errors.Is(result, process.ErrTimeout) { // the instance may be waiting for the failover of another
		rules = rules.outlasting(waits.Of(w.ctx.System()).Hang)
	}
	broken := w.take(&rules, began, result)
	if before == 0 && w.failed > 0 {
		w.ctx.Logger().Warn("a check failed", slog.Any("err", result))
	}
	return broken
}

// begin calls Health.
func (w *Watch) begin(now time.Time) {
	// Below w.ctx it would cost that memory for as long as the role lasts.
	ctx, cancel := context.WithTimeout(context.Background(), w.check.rules.Timeout)
	w.cancel, w.late = cancel, false
	w.spare = int32(min((w.check.rules.Timeout-1)/w.check.rules.Interval, math.MaxInt32))
	go w.ask(ctx, now)
}

// ask runs in a goroutine of its own.
func (w *Watch) ask(ctx context.Context, began time.Time) {
	result := w.health(ctx)
	if broken := w.answered(began, result); broken != nil {
		w.ctx.Fail(broken)
	}
}

func (w *Watch) answered(began time.Time, result error) error {
	s := w.check.schedule
	s.mu.Lock()
	defer s.mu.Unlock()
	w.cancel()
	if w.cancel = nil; w.place < 0 {
		return nil // the role was left, and the answer says nothing
	}
	if w.late && result != nil {
		w.begin(time.Now()) // in place of the check that found it late
		return nil
	}
	broken := w.judge(began, result)
	if broken != nil {
		s.drop(w)
	}
	return broken
}

// health makes a panic a failed check.
func (w *Watch) health(ctx context.Context) (err error) {
	if err := w.follow(); err != nil || w.app == nil {
		return err
	}
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("panic in Health: %v", v)
		}
	}()
	return w.app.Health(ctx)
}

// follow reports how far a standby is behind.
func (w *Watch) follow() (err error) {
	if w.follows == nil {
		return nil
	}
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("panic in Lag: %v", v)
		}
	}()
	w.ctx.Behind(w.follows.Lag())
	return nil
}
