package clustertime

import "time"

const (
	// Tolerance is by how much two clocks may differ and still agree.
	Tolerance = time.Second
	// loneFor is how long a member waits before it believes its own wall clock alone.
	loneFor = 30 * time.Second
)

func agree(a, b time.Duration) bool { return (a - b).Abs() < Tolerance }

// A poll is what a member has heard in one round. Each clock is given by how far it is ahead of the member's cluster time.
type poll struct {
	walls            []time.Duration // the member's own wall clock comes first
	guide            time.Duration   // the cluster time of the peer to follow if no two clocks agree
	hasGuide         bool
	isGuideConfirmed bool
	isCutOff         bool // the member has peers, and none has answered
}

// A ground says what a verdict rests on.
type ground uint8

const (
	twoClocks  ground = iota // at least two wall clocks agree
	guidesTime               // the guide's cluster time
	unchanged                // one wall clock supports the present time, or no peer could be asked
	ownClock                 // the member's own wall clock, and nothing else
)

// judge returns by how much to set the cluster time. Of equally large sets of agreeing clocks, the one nearest to the present time wins.
func (p poll) judge() (step time.Duration, on ground) {
	most := 0
	for _, wall := range p.walls {
		votes := 0
		for _, other := range p.walls {
			if agree(wall, other) {
				votes++
			}
		}
		if votes > most || (votes == most && wall.Abs() < step.Abs() && !agree(wall, step)) {
			step, most = wall, votes
		}
	}
	switch {
	case most > 1:
		return step, twoClocks
	case p.hasGuide:
		return p.guide, guidesTime
	case agree(step, 0) || p.isCutOff:
		return 0, unchanged
	}
	return p.walls[0], ownClock
}
