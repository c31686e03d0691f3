package vacancy

import (
	"time"

	"github.com/gendac/gendac/cluster/model"
)

// StopRetries is how long a member may retry a failed stop before it is fenced.
const StopRetries = 10 * time.Second

// FenceLost reports whether a holder that is out of contact may be fenced, and how long after its loss. A new leader has yet to hear from
// healthy members, so mere silence has to last for the election time.
func FenceLost(h Holder, election time.Duration) (after time.Duration, may bool) {
	lost := h.State != model.Up && h.State != model.Unknown
	if !lost || h.Confirmed || h.Latest != (model.Member{}) || h.SafeAt.IsZero() {
		return 0, false
	}
	if h.State == model.Dead {
		return 0, true
	}
	return election, true
}

// FenceUnstopped reports whether a holder whose stop still fails after StopRetries may be fenced. Its member may be up.
func FenceUnstopped(h Holder) bool {
	replaced := h.Latest != h.Member && h.Latest != (model.Member{})
	return h.StopFailed && h.State != model.Unknown && !replaced
}
