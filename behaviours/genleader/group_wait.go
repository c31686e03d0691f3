package genleader

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/waits"
)

// patience is how long an operator's request waits whose context has no deadline.
const patience = waits.LeastCall

// CallTimeout is how long a call waits whose context has no deadline: see process.DefaultTimeout.
func (g *Group) CallTimeout() time.Duration { return waits.Of(g.system).Call }

// waitedFor is an outcome that somebody has waited for. The cause is what had ended the wait by then; nil if nothing had.
type waitedFor struct {
	outcome
	cause error
}

// question is a local caller's event for the core, and where its outcome goes.
type question struct {
	seq    uint64
	asks   event
	answer chan outcome
}

// put sends the group a question and waits for its outcome. The function of makes the event of the question that has this
// number. If a callback keeps the group from telling an outcome, late is the outcome. A context without a deadline gets one
// of CallTimeout. An error means that nothing was asked.
func (g *Group) put(ctx context.Context, late outcome, of func(seq uint64) event) (waitedFor, error) {
	if err := notEnded(ctx); err != nil {
		return waitedFor{}, err
	}
	ctx, cancel := waits.Bound(ctx, g.system)
	defer cancel()
	deadline, _ := ctx.Deadline()
	w := g.waiter(deadline)
	defer w.timer.Stop()
	seq := g.seq.Add(1)
	if err := g.ask(question{seq, of(seq), w.answer}); err != nil {
		return waitedFor{}, err
	}
	out := g.await(ctx, seq, w, late)
	return waitedFor{out, endedBy(ctx, deadline)}, nil
}

// overtime is a grace period after a caller's deadline, in which the group may still report the outcome.
const overtime = 50 * time.Millisecond

// await blocks until request seq is answered. When ctx ends first, await cancels the request, and returns the outcome
// that the group reports. If a callback keeps the group from reporting within overtime, await returns late. If the
// group has ended, it returns ErrStopped. A leader call that the group has not taken yet was never asked: await returns
// ErrNoLeader.
func (g *Group) await(ctx context.Context, seq uint64, w *waiting, late outcome) outcome {
	late.late = true
	select {
	case out := <-w.answer:
		return out
	case <-w.timer.C: // ctx does not end
		if g.arrivals.withdraw(seq) {
			return outcome{err: ErrNoLeader}
		}
		g.tell(abandoned{seq: seq})
		return late
	case <-g.gone:
	case <-ctx.Done():
		if g.arrivals.withdraw(seq) {
			return outcome{err: ErrNoLeader}
		}
		g.tell(abandoned{seq: seq})
		w.timer.Reset(overtime)
		select {
		case out := <-w.answer:
			return out
		case <-w.timer.C:
			return late
		case <-g.gone:
		}
	}
	select {
	case out := <-w.answer:
		return out
	default:
		return outcome{err: ErrStopped, late: !g.arrivals.withdraw(seq)}
	}
}

func withPatience(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, ok := ctx.Deadline(); ok {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, patience)
}

// waiting is where a caller waits. The timer rings when nobody has answered although the deadline is over, so that it
// matters neither whether the context ends by itself nor whether the group has its turn.
type waiting struct {
	answer chan outcome
	timer  *time.Timer
}

// waiter is for a deadline, which may lie further ahead than any duration is long.
func (g *Group) waiter(deadline time.Time) *waiting {
	most := min(time.Until(deadline), math.MaxInt64-overtime) + overtime
	if used, ok := g.waiters.Get().(*waiting); ok {
		used.timer.Reset(most)
		return used
	}
	return &waiting{make(chan outcome, 1), time.NewTimer(most)}
}

// notEnded fails with ErrNotAsked if ctx has ended.
func notEnded(ctx context.Context) error {
	if cause := context.Cause(ctx); cause != nil {
		return fmt.Errorf("%w (%w)", ErrNotAsked, cause)
	}
	return nil
}

// endedBy is what has ended a wait, or nil. The group keeps the deadline too, and may be quicker than the context.
func endedBy(ctx context.Context, deadline time.Time) error {
	cause := context.Cause(ctx)
	if cause == nil && !time.Now().Before(deadline) {
		cause = context.DeadlineExceeded
	}
	return cause
}

// withCause adds what ended the wait.
func withCause(err, cause error) error {
	if cause == nil {
		return err
	}
	return fmt.Errorf("%w (%w)", err, cause)
}

// ask tells the group a question that counts as one until it has its turn.
func (g *Group) ask(msg any) error {
	if g.questions.Add(1) > maxQuestions {
		g.questions.Add(-1)
		return ErrOverloaded
	}
	if !g.tell(msg) {
		g.questions.Add(-1)
		return ErrStopped
	}
	return nil
}

// maxQuestions is how many reads, questions, transfers and inspections may wait for a group's turn, be their callers there
// still or not. Leader calls are taken back when their callers give up, and have their bounds in the core.
const maxQuestions = 1 << 16
