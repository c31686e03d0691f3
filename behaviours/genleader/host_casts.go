package genleader

import (
	"context"
	"errors"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// The casts of a member without a replica outlast a change of leader. The relay makes each a call in its own term, so the log shows which
// were not done. Those are the last ones, and their sender gives them to the next leader. A cast whose outcome is unknown is not repeated.

const (
	// wantsConfirmation is Relay.Has of such casts. The answer's Index then counts those to send again. Release 0.8 leaves both zero.
	wantsConfirmation = 1
	// castsAtOnce is how many casts are confirmed together.
	castsAtOnce = 512
	// confirmWithin bounds the relay's wait for a slow behaviour, whose casts then stay in its queue. It is shorter than findWithin, so that a
	// member that leaves has time to send its other casts.
	confirmWithin = 800 * time.Millisecond
)

// wantsAnswer is false for a cast that nobody confirms.
func (e *ask) wantsAnswer() bool { return !e.cast || e.from != From{} }

// sendSomeCasts sends the first casts, and returns those that are still to be sent. Without a leader all are lost.
func (r *remote) sendSomeCasts(casts [][]byte) (rest [][]byte) {
	ctx, cancel := context.WithTimeout(r.host.life, patience)
	defer cancel()
	count, has := min(len(casts), castsAtOnce), uint64(wantsConfirmation)
	if r.isLeaving.Load() {
		count, has = len(casts), 0
	}
	answer, err := r.send(ctx, wire.Relay_CAST, has, casts[:count]...)
	if answer == nil && !errors.Is(err, ErrUncertain) {
		return nil
	}
	if answer.GetIndex() > 0 { // that member leads no more, and may be about to end
		r.leader.Store(nil)
	}
	return casts[count-int(min(answer.GetIndex(), uint64(count))):]
}

// confirmCasts has this leader handle casts in their order, and returns how many of the last ones were not done because its term has ended.
func (g *Group) confirmCasts(ctx context.Context, caller Member, term uint64, casts [][]byte) (undone int) {
	deadline, _ := ctx.Deadline()
	var calls []chan outcome
	for _, request := range casts {
		if g.admits(request) != nil {
			g.castFor(caller, request) // logs why it is dropped
			continue
		}
		answer := make(chan outcome, 1)
		if !g.arrive(arrival{called{seq: g.seq.Add(1), only: term, request: request, deadline: deadline, isConfirmedCast: true}, answer, caller}) {
			answer <- outcome{err: ErrStopped}
		}
		calls = append(calls, answer)
	}
	slow := time.NewTicker(confirmWithin)
	defer slow.Stop()
	for i := 0; i < len(calls); {
		select {
		case out := <-calls[i]:
			i++
			undone++
			if isUndone := errors.Is(out.err, ErrNoLeader) || errors.Is(out.err, ErrStopped); !isUndone || errors.Is(out.err, ErrUncertain) {
				undone = 0
			}
		case <-slow.C:
			if view := g.View(); view.Phase == Leading && view.Term == term {
				return 0
			}
		case <-ctx.Done():
			return 0
		}
	}
	return undone
}
