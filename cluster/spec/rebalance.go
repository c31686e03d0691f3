package spec

import "time"

// openRebalanceAfter is the RebalanceAfter of a group on an open type that gives none.
const openRebalanceAfter = Duration(500 * time.Millisecond)

// rebalanceAfter resolves the default, and returns 0 for a group that rebalances only on request. A group on an open type rebalances by
// itself unless it has a field that does not go with that.
func (g *Group) rebalanceAfter(open bool) Duration {
	stays := g.Pinned || g.Placement != "" || g.Failover == Manual || g.AtStandby != "" || g.AtSpares != ""
	switch {
	case g.RebalanceAfter == Never:
		return 0
	case g.RebalanceAfter == 0 && open && !stays:
		return openRebalanceAfter
	default:
		return g.RebalanceAfter
	}
}
