package assembly

import (
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/agent"
)

// The pauses between two looks at the former processes.
const firstFormersPause, longestFormersPause = 10 * time.Millisecond, 200 * time.Millisecond

// watchFormers has the agent tell the cluster which former processes of this member are proven to have ended. The guard of the last one
// may still be stopping its commands, so watchFormers looks again until that proof would save nothing.
func watchFormers(n *Member) {
	began, told := time.Now(), 0
	for pause := firstFormersPause; ; pause = min(2*pause, longestFormersPause) {
		hasEnded := n.cfg.Formers()
		all := slices.Sorted(maps.Keys(hasEnded))
		isOver := len(all) == 0 || hasEnded[all[len(all)-1]] || time.Since(began) > n.timing().StartAfter
		proven := slices.DeleteFunc(all, func(incarnation uint64) bool { return !hasEnded[incarnation] })
		if len(proven) > told {
			told = len(proven)
			n.tell(&n.agentPID, agent.FormersEnded(proven))
		}
		if isOver {
			return
		}
		select {
		case <-time.After(pause):
		case <-n.ended:
			return
		}
	}
}
