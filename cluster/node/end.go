package node

import (
	"context"
	"log/slog"
	"sync"
)

// watchPort ends a member that has lost its port, because members that dial it take this process for dead.
func (n *Node) watchPort() {
	select {
	case <-n.remoting.Lost():
		n.core.Fail(n.remoting.Err())
	case <-n.Done():
	}
}

// closeServices implements assembly.Hooks.Closing.
func (n *Node) closeServices(ctx context.Context) (finish func()) {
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
	return func() {
		catalogues.Wait()
		n.telemetry.Close()
	}
}

// closeLinks implements assembly.Hooks.Closed.
func (n *Node) closeLinks(ctx context.Context, stopped bool) {
	if n.remoting != nil {
		if err := n.remoting.Stop(ctx); err != nil {
			n.cfg.Logger.Warn("closing connections", slog.Any("err", err))
		}
	}
	if n.cfg.System == nil {
		n.system.Shutdown()
	}
	n.dismissGuard(stopped)
}
