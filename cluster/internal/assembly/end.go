package assembly

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process"
)

// Fail begins to end a member that cannot go on, unless it is stopping already.
func (n *Member) Fail(reason error) {
	if n.stopping.CompareAndSwap(false, true) {
		go n.fail(reason)
	}
}

// Abort ends the member without a handover or a goodbye, however far it was assembled. Err returns reason afterwards.
func (n *Member) Abort(reason error) {
	n.stopping.Store(true) // what ends now does not end by itself
	n.end(reason)
}

func (n *Member) watchGroup() {
	<-n.group.Done()
	if !n.stopping.Load() {
		n.fail(n.group.Err())
	}
}

func (n *Member) agentEnded(reason error) {
	n.agentErr = reason
	close(n.agentDone)
	if !n.stopping.Load() {
		go n.fail(reason)
	}
}

// fail ends a member that cannot go on.
func (n *Member) fail(reason error) {
	n.stopping.Store(true)
	reason = n.crashed.cause(reason)
	n.cfg.Logger.Error("member failed", slog.Any("err", reason))
	n.end(fmt.Errorf("%w: %w", ErrFailed, reason))
}

// end takes everything down, once, and publishes why.
func (n *Member) end(reason error) {
	if n.ending.CompareAndSwap(false, true) { // not a sync.Once: waiting for its mutex would stop virtual time
		n.teardown()
		n.err = reason
		close(n.ended)
	}
	<-n.ended
}

// teardown ends everything that was started, from the outside inwards, and waits at most endTimeout for each part.
func (n *Member) teardown() {
	ctx, cancel := context.WithTimeout(context.Background(), endTimeout)
	defer cancel()
	n.roles.Close()
	finish := n.cfg.Hooks.Closing(ctx)
	var groupTree *actor.PID
	if n.Groups != nil {
		n.Groups.Close()
		groupTree = n.Groups.Tree()
	}
	for _, tree := range []*actor.PID{groupTree, n.tree} {
		if tree == nil {
			continue
		}
		if err := n.cfg.System.Root.StopFuture(tree).Wait(); err != nil {
			n.cfg.Logger.Warn("stopping the actors", slog.Any("err", err))
		}
	}
	finish()
	n.routers.Close()
	if n.records != nil {
		n.records.Close()
	}
	n.closeNames()
	n.closeStorage(ctx)
	if n.hub != nil {
		n.hub.Close()
	}
	n.cfg.Hooks.Closed(ctx, n.instancesStopped())
	doors.RemoveClosed(n.cfg.System) // closed doors send messages back for as long as there are links
}

// instancesStopped reports whether it is certain that no instance runs here.
func (n *Member) instancesStopped() bool {
	select {
	case <-n.agentDone:
		return n.tree == nil || errors.Is(n.agentErr, process.ErrNormal)
	default:
		return n.tree == nil
	}
}

// closeStorage waits until the program's groups and the cluster's have closed their storages. If the cluster's group never started or is
// thin, closeStorage closes that storage itself.
func (n *Member) closeStorage(ctx context.Context) {
	closing := map[string]*genleader.Group{}
	if n.Groups != nil {
		closing = n.Groups.Running()
	}
	switch {
	case n.store == nil:
	case n.tree == nil || n.thin != nil:
		_ = n.store.Log().Close() // nothing was written
	default:
		closing[ClusterGroup] = n.group
	}
	for _, group := range closing {
		select {
		case <-group.Done():
		case <-ctx.Done():
			n.cfg.Logger.Warn("the storage is not closed yet")
			return
		}
	}
}
