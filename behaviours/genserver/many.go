package genserver

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/gendac/gendac/behaviours/internal/gen"
	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/behaviours/process"
)

// A MultiReply is one server's answer to a MultiCall.
type MultiReply[R any] struct {
	Who   *actor.PID
	Reply R     // if Err is nil
	Err   error // as from Call
}

// MultiCall sends req to many servers at once and waits for all replies, at most until the deadline of ctx, or for
// process.DefaultTimeout if it has none. The replies are in the order of to, and Err says why a call failed. All servers
// get the same req and must not change it. Do not call it from a callback.
func MultiCall[R any](ctx context.Context, system *actor.ActorSystem, to []*actor.PID, req any) []MultiReply[R] {
	ctx, cancel := waits.Bound(ctx, system)
	defer cancel()
	replies := make([]MultiReply[R], len(to))
	var all sync.WaitGroup
	for i, pid := range to {
		all.Go(func() {
			reply, err := Call[R](ctx, system, pid, req)
			replies[i] = MultiReply[R]{Who: pid, Reply: reply, Err: err}
		})
	}
	all.Wait()
	return replies
}

// Abcast is Cast to many servers. All get the same msg and must not change it.
func Abcast[M any](from actor.SenderContext, to []*actor.PID, msg M) {
	var cast any = gen.Cast[M]{Msg: msg} // one for all
	for _, pid := range to {
		from.Send(pid, cast)
	}
}

// A Response is the result of a SendRequest. HandleInfo receives it.
type Response[R any] struct {
	Tag   any
	Reply R     // if Err is nil
	Err   error // as from Call
}

// SendRequest is Call for callbacks: it does not wait. The request keeps its order among the server's other messages to
// that process, and the reply among the messages from there. HandleInfo receives the reply, or the error, as a
// Response[R] with tag, at the latest after timeout. If this incarnation of the server has ended by then, the response is
// dropped. Use different tags to tell requests apart.
func SendRequest[R any](ctx actor.Context, to *actor.PID, req any, timeout time.Duration, tag any) {
	process.Ask(ctx, to, req, timeout, func(reply R, err error) any {
		return Response[R]{Tag: tag, Reply: reply, Err: err}
	})
}

// IgnoreDeadLetterLogging keeps protoactor from logging the message when the server has ended.
func (Response[R]) IgnoreDeadLetterLogging() {}

// StopWait ends a server, or a genstatem, with reason (nil means process.ErrNormal) after the messages that are queued.
// It waits until the server is gone and its names are free, at most until the deadline of ctx, or for
// process.DefaultTimeout. The error is process.ErrNoProc if there was no such server, process.ErrTimeout at the deadline
// (the server still ends), and process.ErrUnsupported for a server on another member. If the server ended for another
// reason, the error wraps that. Do not call it from a callback.
func StopWait(ctx context.Context, system *actor.ActorSystem, server *actor.PID, reason error) error {
	if err := gen.StopWait(ctx, system, server, reason); err != nil {
		return fmt.Errorf("genserver: %w", err)
	}
	return nil
}
