package assembly

import (
	"context"
	"slices"

	"github.com/gendac/gendac/behaviours/plumbing/clustertime"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// keepTime gives the member's actors the cluster's time, and keeps that set until the member ends.
func keepTime(n *Member) {
	detach := n.clock.Attach(n.cfg.System)
	go func() {
		defer detach()
		ctx, cancel := n.lifetime()
		defer cancel()
		n.clock.Run(ctx, func() []clustertime.Peer { return timekeepers(n) })
	}()
}

// timekeepers returns whom a member asks for the time: the leader, the other voters, and then the rest.
func timekeepers(n *Member) []clustertime.Peer {
	by, can := n.transport.(Surveyor)
	if !can {
		return nil
	}
	view := n.group.View()
	var leader, voters, rest []clustertime.Peer
	for _, m := range n.Found().Members {
		peer := clustertime.Peer{Leads: m.Name == view.Leader.Name, Ask: func(ctx context.Context) (clustertime.Reading, error) {
			theirs, err := origin{}.exchange(ctx, by, m.Name, m.Addr)
			return theirs.Time, err
		}}
		switch {
		case m.Name == n.cfg.Name || !n.IsMember(m.Name):
		case peer.Leads:
			leader = append(leader, peer)
		case named(view.Voters, m.Name):
			voters = append(voters, peer)
		default:
			rest = append(rest, peer)
		}
	}
	return slices.Concat(leader, voters, rest)
}

// Clock returns the cluster's time as this member knows it.
func (n *Member) Clock() *clustertime.Clock { return n.clock }

// byOwnClock returns copies of reports whose times can be compared with time.Now.
func byOwnClock(reports []*record.Report, clock *clustertime.Clock) []*record.Report {
	converted := make([]*record.Report, len(reports))
	for i, r := range reports {
		converted[i] = new(*r)
		converted[i].Since = clock.ToLocal(r.Since)
	}
	return converted
}
