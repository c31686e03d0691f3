package feature

// Features that are neither a field nor a kind of wish. A name has no spaces, and never changes once it is released.
const (
	// GroupSurvey is saying what the member has of the program's Raft groups. A member without it is older than 0.8.
	GroupSurvey = "group-survey"
	// TellsTime is answering a survey with the member's clocks. Release 0.8 was the first to do so, but does not announce it.
	TellsTime = "tells-time"
)

// named are the features that this program announces. A member of 0.8 takes a peer that lacks one of its own for an older one.
var named = []string{"entity-migration", "live-timing", "fence-member", "slow-monitor", "label-prefix", "alarm-reports", GroupSurvey, TellsTime}
