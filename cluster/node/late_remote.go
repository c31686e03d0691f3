package node

import (
	"fmt"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// watchForRemote reports a remote of Proto.Actor that is started after the member. Such a remote adds a resolver, and then replaces the
// system's address. If that was the address among members, the member cannot go on.
func (n *Node) watchForRemote(address string, resolvers int) {
	look := time.NewTicker(time.Second)
	defer look.Stop()
	for resolversOf(n.system) == resolvers || addressOf(n.system) == address {
		select {
		case <-look.C:
		case <-n.Done():
			return
		}
	}
	err := fmt.Errorf("node: Proto.Actor's remote was started at %s after the member: start it first, and give its system as Config.System", addressOf(n.system))
	if n.cfg.System == nil {
		n.core.Fail(err)
		return
	}
	n.cfg.Logger.Error("other processes cannot answer the actors that are older than the remote", slog.Any("err", err))
}

// resolversOf and addressOf read what Proto.Actor writes without a lock.
//
//go:norace
func resolversOf(system *actor.ActorSystem) int { return len(system.ProcessRegistry.RemoteHandlers) }

//go:norace
func addressOf(system *actor.ActorSystem) string { return system.ProcessRegistry.Address }
