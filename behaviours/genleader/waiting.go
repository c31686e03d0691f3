package genleader

import (
	"context"
	"errors"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/farerror"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// To its callers, an idle job queue looks like a behaviour that never replies. So the queue says that it means the wait: it returns Wait.
// The log carries that to the caller's member, which then counts no failure if the call ends without an answer. After NoReply, such a
// call is a failure only if a former release has answered such calls: see outcome.Board.ExpectReplies.

// A leftWaitingError is ErrUncertain for a call to which the leader has returned Wait.
type leftWaitingError struct{}

func (leftWaitingError) Error() string { return ErrUncertain.Error() }
func (leftWaitingError) Unwrap() error { return ErrUncertain }

// A noReplyError is ErrUncertain for a call that the leader has handled without a reply and without Wait.
type noReplyError struct{}

func (noReplyError) Error() string { return ErrUncertain.Error() }
func (noReplyError) Unwrap() error { return ErrUncertain }

// errNoReply is the reason that alarms give for such calls.
var errNoReply = errors.New("the leader has handled the call, and has not replied; if callers are meant to wait, return genleader.Wait()")

// An overdueError is ErrUncertain for a thin member's call whose deadline has passed. The leader knows why the call had no answer, but
// says so only at that deadline.
type overdueError struct {
	late <-chan relayResult
}

func (overdueError) Error() string { return ErrUncertain.Error() }
func (overdueError) Unwrap() error { return ErrUncertain }

// reason waits, for relayOvertime at most, for the error with which the call has ended at the leader.
func (e overdueError) reason() error {
	answer := (<-e.late).answer
	if err := farerror.Unpack(answer.GetFailure()); errors.Is(err, ErrUncertain) {
		return err
	}
	return withCause(ErrUncertain, context.DeadlineExceeded)
}

type relayResult struct {
	answer *wire.Relayed
	err    error
}

// relayOvertime is how long after a call's deadline a thin member still listens for the leader's reason.
const relayOvertime = 500 * time.Millisecond

// askWithOvertime returns the result of ask, or an overdueError at the deadline of ctx. Then ask goes on in the background.
func askWithOvertime(ctx context.Context, ask func(context.Context) (*wire.Relayed, error)) (*wire.Relayed, error) {
	deadline, _ := ctx.Deadline()
	later, cancel := context.WithDeadline(context.WithoutCancel(ctx), deadline.Add(relayOvertime))
	result := make(chan relayResult, 1)
	go func() {
		defer cancel()
		answer, err := ask(later)
		result <- relayResult{answer, err}
	}()
	select {
	case r := <-result:
		return r.answer, r.err
	case <-ctx.Done():
	}
	if !time.Now().Before(deadline) {
		return nil, overdueError{late: result}
	}
	cancel()
	r := <-result
	return r.answer, r.err
}
