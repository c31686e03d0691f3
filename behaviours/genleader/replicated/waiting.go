package replicated

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
)

// ErrGaveUp ends a call that was left waiting, and has not taken an answer. The request for Entry.Wait has been applied, or will be.
var ErrGaveUp = errors.New("replicated: the call has given up waiting")

const (
	graceAfter = time.Second            // how long a call that may wait goes on after its context, to learn its outcome
	retryPause = 100 * time.Millisecond // after a failed attempt to reach the leader
)

// withGrace returns a context that ends graceAfter later than another.
func withGrace(ctx context.Context) (context.Context, context.CancelFunc) {
	later, cancel := context.WithCancelCause(ledger.Outlasting(ctx))
	stop := context.AfterFunc(ctx, func() {
		pause(later, graceAfter)
		cancel(context.Cause(ctx))
	})
	return later, func() {
		stop()
		cancel(nil)
	}
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}

// callWithGrace is LeaderCall for a call that may be left waiting. A caller that does not learn of its waiter cannot give up at once.
func callWithGrace(ctx context.Context, g *genleader.Group, msg []byte) ([]byte, error) {
	if ctx.Err() != nil {
		return g.LeaderCall(ctx, msg)
	}
	var bounds genleader.Bounds
	if deadline, has := ctx.Deadline(); has {
		bounds.Until = deadline.Add(graceAfter)
	}
	later, cancel := withGrace(ctx)
	defer cancel()
	return g.LeaderCallWithin(later, bounds, msg)
}

// A wait is the caller's side of a waiter.
type wait struct {
	index uint64
	group func(context.Context) (*genleader.Group, error) // finds the replica anew, which may be restarted meanwhile

	mayHaveCollected bool // the group may take the answer for collected
	isGone           bool // the group no longer has the waiter
}

// result waits until ctx ends, and then gives up.
func (w *wait) result(ctx context.Context) ([]byte, error) {
	later, cancel := withGrace(ctx)
	defer cancel()
	for ; later.Err() == nil; pause(later, retryPause) {
		g, err := w.group(later)
		if err != nil {
			return nil, w.failure(err)
		}
		isOver, err := w.attend(ctx, g)
		v := collectVerb
		switch {
		case ctx.Err() != nil:
			v = leaveVerb
		case errors.Is(err, genleader.ErrDiverged) || (err != nil && g.Stuck() != nil):
			return nil, w.failure(err)
		case !isOver:
			continue
		}
		result, err := g.LeaderCall(later, unstamped(confirmingCall, command(v, w.index)))
		switch _, waits := parseWait(result); {
		case err != nil:
			w.mayHaveCollected = w.mayHaveCollected || errors.Is(err, genleader.ErrUncertain)
		case bytes.Equal(result, []byte{noWaiterTag}):
			w.isGone = true
			return nil, w.failure(cmp.Or(context.Cause(ctx), errors.New("the leader has not heard from this caller for too long, or the version was undone")))
		case !waits:
			w.mayHaveCollected = true
			return result, nil
		}
	}
	return nil, w.failure(context.Cause(ctx))
}

// settle tells the group in the background whether the caller has got an answer.
func (w *wait) settle(g ledger.Group, isDelivered bool) {
	id := confirmingCall
	if w.mayHaveCollected && !isDelivered {
		id = undeliveredCall
	}
	if !w.isGone {
		g.Insist(unstamped(id, command(dismissVerb, w.index)))
	}
}

// attend asks the leader until the wait is over, or asking fails.
func (w *wait) attend(ctx context.Context, g *genleader.Group) (isOver bool, err error) {
	for !isOver && err == nil {
		bounded, cancel := context.WithTimeout(ctx, 2*attendFor)
		var answer []byte
		answer, err = g.Consult(bounded, binary.BigEndian.AppendUint64([]byte{attendTopic}, w.index))
		cancel()
		isOver = len(answer) > 0
	}
	return isOver, err
}

func (w *wait) failure(cause error) error {
	if w.mayHaveCollected {
		return fmt.Errorf("%w (%w)", genleader.ErrUncertain, cause)
	}
	return fmt.Errorf("%w (%w)", ErrGaveUp, cause)
}

// await is the leader's side of wait.attend. Its answer is empty while the wait goes on.
func (a *attendance) await(ctx context.Context, g *genleader.Group, index uint64) []byte {
	over := []byte{1}
	answered := a.attend(index)
	if answered == nil {
		return over
	}
	select {
	case <-answered:
		return over
	case <-time.After(attendFor):
	case <-ctx.Done():
	case <-g.Done():
	}
	return nil
}
