package feature

// Features that are neither a field nor a kind of wish. A name has no spaces, and never changes once it is released.
const (
	// LiveTiming is changing the timing of leases and elections with a new version of the specification.
	LiveTiming = "live-timing"
)

// named are those that this program announces.
var named = []string{LiveTiming}
