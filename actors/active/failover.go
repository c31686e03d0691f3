package active

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// watchAfter is for how long a call waits before it looks out for a failover.
const watchAfter = 100 * time.Millisecond

var errFailedOver = fmt.Errorf("%w: the instance has failed over", process.ErrNodeDown)

// callDoor is process.Call, and gives up when the activation is lost. A lost machine closes no connection, so its callers would
// otherwise wait for their deadlines while the successor runs.
func callDoor[R any](ctx context.Context, system *actor.ActorSystem, source Source, door *locatedDoor, req any) (R, error) {
	cluster, knows := source.(ClusterFacts)
	if !knows || process.IsLocal(system, door.pid) {
		return process.Call[R](ctx, system, door.pid, req)
	}
	watched, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	watch := time.AfterFunc(watchAfter, func() {
		for changed := source.Changed(); !cluster.IsLost(door.at.epoch); changed = source.Changed() {
			select {
			case <-changed:
			case <-watched.Done():
				return
			}
		}
		cancel(errFailedOver)
	})
	defer watch.Stop()
	reply, err := process.Call[R](watched, system, door.pid, req)
	if errors.Is(err, context.Canceled) && errors.Is(context.Cause(watched), errFailedOver) {
		err = errFailedOver
	}
	return reply, err
}
