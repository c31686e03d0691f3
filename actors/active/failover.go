package active

import (
	"context"
	"errors"
	"fmt"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

var errFailedOver = fmt.Errorf("%w: the instance has failed over", process.ErrNodeDown)

// A watchedCall is the context of a call that process.Call gives up when the activation is lost.
type watchedCall struct {
	context.Context
	door *locatedDoor
}

// Abandon returns the function that tells the call, every 100 ms, whether to give up.
func (c *watchedCall) Abandon() func() bool { return c.door.isLost }

// callDoor is process.Call, and gives up when the activation is lost. A lost machine closes no connection, so its callers would
// otherwise wait for their deadlines while the successor runs.
func callDoor[R any](ctx context.Context, system *actor.ActorSystem, door *locatedDoor, req any) (R, error) {
	if door.isLost == nil {
		return process.Call[R](ctx, system, door.pid, req)
	}
	reply, err := process.Call[R](&watchedCall{ctx, door}, system, door.pid, req)
	if errors.Is(err, context.Canceled) && ctx.Err() == nil && door.isLost() {
		err = errFailedOver
	}
	return reply, err
}
