package genleader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/behaviours/process"
)

// Bounds restrict a leader call. The zero value restricts nothing.
type Bounds struct {
	// Until is how long the call may take. Zero: until the context's deadline, or five seconds if it has none.
	Until time.Time
	// Term, if it is not zero, restricts the call to this member's leadership in that term. Otherwise the call is not done, and fails
	// with ErrNoLeader. Use it for decisions that rest on what only the leader knows, so that a successor does not carry them out.
	Term uint64
}

func (b Bounds) deadline(ctx context.Context, system *actor.ActorSystem) time.Time {
	if !b.Until.IsZero() {
		return b.Until
	}
	if deadline, bounded := ctx.Deadline(); bounded {
		return deadline
	}
	return time.Now().Add(waits.Of(system).Call)
}

// LeaderCall sends a request to the leader and waits for the answer. After a broadcast, the answer is the result of this member's
// FromLeader. A context without a deadline gets one of five seconds. Calls of one goroutine are handled in order. Do not modify the
// request afterwards: it may still be sent after an early return.
//
// If the error matches ErrUncertain, the call may have been done, even if it also matches ErrStopped. Otherwise ErrNotAsked,
// ErrNoLeader, ErrOverloaded, ErrTooLarge and ErrStopped mean that nothing was done. A callback that blocks on this member can cause ErrUncertain
// or ErrNoLeader too. The error also wraps the cause of ctx.
func (g *Group) LeaderCall(ctx context.Context, request []byte) ([]byte, error) {
	return g.LeaderCallWithin(ctx, Bounds{}, request)
}

// LeaderCallWithin is LeaderCall within bounds.
func (g *Group) LeaderCallWithin(ctx context.Context, bounds Bounds, request []byte) (reply []byte, err error) {
	if s := g.sessionIn(ctx); s != nil {
		reply, err = g.callUnder(ctx, s, bounds, request)
	} else {
		reply, err = g.callFor(ctx, callSource{}, bounds, request)
	}
	if _, countsReplies := g.cfg.Behaviour.(ledger.Typed); err != nil || !countsReplies {
		callCounter{g}.Count(ctx, err)
	}
	return reply, err
}

// maxMessage is what fits into one frame between members, with room for its envelopes.
const maxMessage = 31 << 20

// admits returns why this member sends no such request to the leader.
func (g *Group) admits(request []byte) error {
	if len(request) > maxMessage {
		return fmt.Errorf("%w: the request has %d bytes, and the limit is %d", ErrTooLarge, len(request), maxMessage)
	}
	return cmp.Or(g.Stuck(), g.Diverged())
}

// A callSource says for whom a leader call is made.
type callSource struct {
	thinCaller Member // zero: this member
	session    uint64 // zero: the call is not bound to a session
}

func (g *Group) callFor(ctx context.Context, from callSource, bounds Bounds, request []byte) ([]byte, error) {
	if err := notEnded(ctx); err != nil {
		return nil, err
	}
	if err := g.admits(request); err != nil {
		return nil, err
	}
	if g.cfg.Called != nil {
		defer func(began time.Time) { g.cfg.Called(time.Since(began)) }(time.Now())
	}
	if g.remote != nil {
		answer, err := g.remote.ask(ctx, bounds, from.session, wire.Relay_CALL, request)
		return answer.GetData(), err
	}
	deadline := bounds.deadline(ctx, g.system)
	w := g.waiter(deadline)
	call := called{seq: g.seq.Add(1), only: bounds.Term, request: request, deadline: deadline, session: from.session}
	if !g.arrive(arrival{call, w.answer, from.thinCaller}) {
		w.timer.Stop()
		return nil, g.stopped()
	}
	out := g.await(ctx, call.seq, w, outcome{err: ErrUncertain})
	w.timer.Stop()
	if !out.late {
		g.waiters.Put(w) // it gets one answer, which has come
	}
	switch {
	case out.err == nil && g.Diverged() != nil: // the reply may be wrong
		return nil, errors.Join(ErrUncertain, g.Diverged())
	case out.err == nil:
		return out.reply, nil
	case out.late && errors.Is(out.err, ErrStopped):
		return nil, fmt.Errorf("%w: %w", ErrUncertain, out.err)
	default:
		return nil, withCause(out.err, endedBy(ctx, deadline))
	}
}

// arrive brings a leader call or cast to the group's turn, behind those of the same caller before.
func (g *Group) arrive(one arrival) bool {
	if g.pid.Load() == nil || g.hasGone() {
		return false
	}
	return !g.arrivals.add(one) || g.tell(arrivalsWait{}) // whoever was first tells; if the group ends now, await hears of it
}

// Call asks the local instance. It waits until ctx ends. The local state may be old, and is empty until this member has joined: call
// ReadIndex and WaitApplied first, or use LeaderCall, if the answer must reflect every acknowledged broadcast.
func (g *Group) Call(ctx context.Context, request any) (reply any, err error) {
	if g.remote != nil {
		err = g.remote.inTurn(ctx, func(b Behaviour, e *Election) (err error) {
			reply, err = b.HandleCall(e, request)
			return err
		})
		return reply, err
	}
	if err := cmp.Or(g.Stuck(), g.Diverged()); err != nil {
		return nil, err
	}
	call := localCall{request: request, answer: make(chan localAnswer, 1)}
	if !g.tell(call) {
		return nil, g.stopped()
	}
	select {
	case out := <-call.answer:
		return out.reply, out.err
	case <-g.gone:
		return nil, g.stopped()
	case <-ctx.Done():
		return nil, fmt.Errorf("%w: %w", process.ErrTimeout, context.Cause(ctx))
	}
}

// Cast sends the local instance a message.
func (g *Group) Cast(msg any) {
	if g.remote == nil {
		g.tell(localCast{msg})
		return
	}
	g.cfg.Logger.Warn("dropped a cast", slog.String("reason", "a member without a replica has no local instance: use LeaderCast"))
}

// stopped is ErrStopped, with the reason if the group has failed.
func (g *Group) stopped() error {
	if reason := g.Err(); reason != nil {
		return fmt.Errorf("%w: %v", ErrStopped, reason) //nolint:errorlint // the reason's sentinel would be taken for the outcome of this call
	}
	return ErrStopped
}
