package assembly

import (
	"context"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/agent"
)

// lookForMajorityEvery is also how long a member's list of voters may lag behind the goodbye of one that has passed its vote on.
const lookForMajorityEvery = 200 * time.Millisecond

// untilMajorityIsGone returns a context for the writes of a stop. It ends when so many voters have stopped that nothing can be stored.
// The agent then stops its instances, since no leader can name their successors.
func untilMajorityIsGone(ctx context.Context, n *Member) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	if n.cfg.isThin() { // the servers may only be restarting, and a worker is in no hurry
		return ctx, cancel
	}
	go func() {
		defer cancel()
		for wasGone := false; ; {
			in, err := n.group.Inspect(ctx)
			isGone := err == nil && isMajorityGone(in)
			if isGone && wasGone {
				n.tell(&n.agentPID, agent.MajorityGone{})
				return
			}
			wasGone = isGone
			select {
			case <-time.After(lookForMajorityEvery):
			case <-ctx.Done():
				return
			}
		}
	}()
	return ctx, cancel
}

// isMajorityGone reports whether voters are being stopped, and those that are still linked are no majority. Voters that have crashed or are
// silent may be back in time for a handover.
func isMajorityGone(in genleader.Inspection) bool {
	hasOneLeft, absent := false, 0
	for _, peer := range in.Peers {
		if slices.Contains(in.Voters, peer.Member) && (peer.HasLeft || !peer.Linked) {
			hasOneLeft = hasOneLeft || peer.HasLeft
			absent++
		}
	}
	return hasOneLeft && 2*absent >= len(in.Voters)
}
