package adminserver

import (
	"context"
	"time"

	"connectrpc.com/connect/v2"

	"github.com/gendac/gendac/cluster/admin"
)

// recheckEvery is how often the credentials of an open stream are checked, whether or not it has something to send.
const recheckEvery = time.Second

// identityOf is who has sent the request of ctx. Outside of a request it has no access.
func identityOf(ctx context.Context) identity {
	who, _ := ctx.Value(identityKey{}).(identity)
	return who
}

// revocable is an identity that may end while its request is being answered.
func revocable(quick bool, check func() identity) identity {
	who := check()
	who.again, who.quick = check, quick
	return who
}

// revoked returns an error if the caller's token has been revoked or has expired. Call it after reading what is to be sent.
func (who identity) revoked() error {
	if !who.quick {
		return nil
	}
	return who.again().err
}

// watch ends a stream whose token or certificate is no longer valid.
func (who identity) watch(stream context.Context, end context.CancelCauseFunc) {
	if who.again == nil {
		return
	}
	tick := time.NewTicker(recheckEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			if err := who.again().err; err != nil {
				end(err)
			}
		case <-stream.Done():
			return
		}
	}
}

// rechecking sends nothing to a revoked caller, on a stream or after a long wait. The result of an order that was accepted is still told.
func rechecking(next connect.ServerFunc) connect.ServerFunc {
	return func(ctx context.Context, spec connect.Spec, stream connect.ServerStream) error {
		unary := spec.StreamType == connect.StreamTypeUnary
		if unary && spec.IdempotencyLevel != connect.IdempotencyNoSideEffects {
			return next(ctx, spec, stream)
		}
		return next(ctx, spec, &rechecked{stream, func() error {
			if cause := context.Cause(ctx); !unary && cause != nil && admin.IsForbidden(cause) {
				return cause // lists and exports do not look at their context
			}
			return identityOf(ctx).revoked()
		}})
	}
}

type rechecked struct {
	connect.ServerStream
	check func() error
}

// Send implements connect.ServerStream.
func (s *rechecked) Send(msg any) error {
	if err := s.check(); err != nil {
		return err
	}
	return s.ServerStream.Send(msg)
}
