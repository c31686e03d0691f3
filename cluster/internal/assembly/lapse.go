package assembly

import (
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/agent"
)

// watchLapses returns a hook for genleader.Config.Renewed that calls the next one, which may be nil. When the lease had run out, it has the
// agent say for how long the member went without a renewal: the leader counts that in the outages.
func (n *Member) watchLapses(next func(left time.Duration)) func(time.Duration) {
	var renewed time.Time // the hook runs in the group's turn
	return func(left time.Duration) {
		now := time.Now()
		if left < 0 {
			lasted := -left
			if !renewed.IsZero() {
				lasted = now.Sub(renewed)
			}
			n.tell(&n.agentPID, agent.Lapsed{Until: n.clock.Now().Round(0).UTC(), Lasted: lasted, Led: n.group.View().Phase == genleader.Leading})
		}
		renewed = now
		if next != nil {
			next(left)
		}
	}
}
