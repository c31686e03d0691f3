package agent

import (
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// lagStep is a change of a lag that matters to nobody.
const lagStep = 100 * time.Millisecond

// lagged keeps how far a standby is behind, and tells it if that makes a difference to the leader. So a standby is reported at most
// once for each of its checks, and not at all while it keeps up or stays about as far behind.
func (a *agent) lagged(i *instance, lag time.Duration) {
	if !matters(i.lag, lag, i.place.unit.MaxLag.Std()) {
		return
	}
	i.lag = lag
	if r := i.slot.report; r != nil && r.Phase == record.Running && r.Role == app.Standby && i.alive {
		changed := *r
		changed.Lag = lag
		a.say(i, &changed)
	}
}

// matters says whether a lag is at least twice or at most half of what was told, or on the other side of the limit, if there is one.
func matters(told, lag, limit time.Duration) bool {
	if limit > 0 && (told > limit) != (lag > limit) {
		return true
	}
	return lag >= 2*told && lag-told >= lagStep || lag <= told/2 && told-lag >= lagStep
}
