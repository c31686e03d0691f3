package pacing

import "github.com/gendac/gendac/cluster/model"

// The cluster answers the loss of many members with a pause, which is a wish like that of an operator: so it outlives the leader, says
// why, and can be withdrawn.

// Losses are how many members are missing, and how many may be.
type Losses struct {
	Lost        int // cannot act any more, and have not left in order
	Silent      int // may soon be lost
	MaxLost     int // 0: any number may be
	ResumeBelow int
}

// A Response is the verdict on losses.
type Response uint8

// The responses.
const (
	Stay    Response = iota // nothing changes
	Watch                   // the cluster pauses if the silent members are lost, too
	Pause                   // the cluster pauses itself
	Unpause                 // its pause ends
)

// Respond reports what becomes of the cluster's own pause, given the latest that is known of it.
func Respond(l Losses, pause model.Wish) Response {
	// A pause that has ended by itself has an end. One that an operator has withdrawn has none, and is not made again before the members are back.
	inForce := pause.What == model.Pause && (pause.Holds() || pause.Until.IsZero())
	switch {
	case inForce && (l.MaxLost == 0 || l.Lost+l.Silent < l.ResumeBelow):
		return Unpause
	case inForce, l.MaxLost == 0:
		return Stay
	case l.Lost > l.MaxLost:
		return Pause
	case l.Lost+l.Silent > l.MaxLost:
		return Watch
	default:
		return Stay
	}
}
