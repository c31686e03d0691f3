package assembly

import (
	"context"
	"iter"

	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/cluster/internal/control/agent"
	"github.com/gendac/gendac/cluster/model"
)

// Journal implements node.Node.Journal.
func (n *Member) Journal(ctx context.Context, instances ...model.Instance) iter.Seq2[appctrl.Entry, error] {
	pid := n.agentPID.Load()
	if pid == nil {
		return func(func(appctrl.Entry, error) bool) {} // nothing has run yet
	}
	return agent.Journal(ctx, n.cfg.System, pid, instances...)
}
