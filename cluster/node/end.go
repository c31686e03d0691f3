package node

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// watchPort ends a member that has lost its port, because members that dial it take this process for dead.
func (n *Node) watchPort() {
	select {
	case <-n.remoting.Lost():
		if n.stopping.CompareAndSwap(false, true) {
			n.fail(n.remoting.Err())
		}
	case <-n.ended:
	}
}

func (n *Node) watchGroup() {
	<-n.group.Done()
	if !n.stopping.Load() {
		n.fail(n.group.Err())
	}
}

func (n *Node) agentEnded(reason error) {
	n.agentErr = reason
	close(n.agentDone)
	if !n.stopping.Load() {
		go n.fail(reason)
	}
}

// fail ends a member that cannot go on.
func (n *Node) fail(reason error) {
	n.stopping.Store(true)
	reason = n.crashed.cause(reason)
	n.cfg.Logger.Error("member failed", slog.Any("err", reason))
	n.end(fmt.Errorf("%w: %w", ErrFailed, reason), endTimeout)
}

// end takes everything down, once, and publishes why.
func (n *Node) end(reason error, within time.Duration) {
	n.ending.Do(func() {
		n.teardown(within)
		n.dismissGuard()
		n.err = reason
		close(n.ended)
	})
}

// teardown ends everything that was started, from the outside inwards, and waits at most within for each part.
func (n *Node) teardown(within time.Duration) {
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	n.roles.Close()
	var catalogues sync.WaitGroup // no application may go on because Consul hangs
	catalogues.Go(func() { n.balancers.close(ctx) })
	if n.admin != nil {
		_ = n.admin.Close(ctx)
	}
	if n.session != nil {
		catalogues.Go(func() {
			if err := n.session.Leave(ctx); err != nil {
				n.cfg.Logger.Warn("leaving discovery", slog.Any("err", err))
			}
		})
	}
	for _, tree := range []*actor.PID{n.groupTree, n.tree} {
		if tree == nil {
			continue
		}
		if err := n.system.Root.StopFuture(tree).Wait(); err != nil {
			n.cfg.Logger.Warn("stopping the actors", slog.Any("err", err))
		}
	}
	catalogues.Wait()
	n.telemetry.Close()
	n.routers.Close()
	if n.records != nil {
		n.records.Close()
	}
	n.closeNames()
	n.closeStorage(ctx)
	if n.hub != nil {
		n.hub.Close()
	}
	if n.remoting != nil {
		if err := n.remoting.Stop(ctx); err != nil {
			n.cfg.Logger.Warn("closing connections", slog.Any("err", err))
		}
	}
	if n.system != nil && n.cfg.System == nil {
		n.system.Shutdown()
	}
}
