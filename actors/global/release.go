package global

import (
	"context"
	"errors"
	"sync"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/behaviours/process"
)

// awaitRelease returns when a holder has lost its name, or has shown that it is alive, at the latest after process.DefaultTimeout. The
// dictionary erases a name a moment after its actor or its lease has ended, and a successor may start within that moment.
func (n *Names) awaitRelease(ctx context.Context, name string, has holder) {
	var probe sync.WaitGroup
	defer probe.Wait()
	ctx, cancel := context.WithTimeout(ctx, waits.Of(n.system).Call)
	defer cancel()
	watch := n.dict.Watch(n.place.Prefix + name)
	defer watch.Close()
	probe.Go(func() {
		if n.answers(ctx, has) {
			cancel()
		}
	})
	for {
		select {
		case _, open := <-watch.Events():
			if now, _ := n.holder(name); !open || now != has {
				return
			}
		case <-ctx.Done():
			return
		}
	}
}

// answers says whether a holder is known to be alive.
func (n *Names) answers(ctx context.Context, has holder) bool {
	if has.Member == n.place.Member {
		return has.Process == n.place.Process && n.lives(n.system.NewLocalPID(has.Actor))
	}
	address, linked := n.place.Locate(has.Member, has.Process)
	if !linked {
		return false
	}
	_, err := process.Inspect(ctx, n.system, actor.NewPID(address, has.Actor))
	return err == nil || errors.Is(err, process.ErrUnsupported) // the answer of a plain actor
}
