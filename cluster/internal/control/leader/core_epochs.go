package leader

import "github.com/gendac/gendac/behaviours/genleader"

// incarnationsPerMilli converts an incarnation into the start of its process, in milliseconds since 1970.
const incarnationsPerMilli = 1 << 12

// epochFloor is the number that new epochs are above: the group's bootstrap, or the start of the oldest process that is up if that is later.
// When all processes are new, their directories may be old copies that lack the latest epochs. Epochs rise more slowly than the clock.
func epochFloor(view genleader.View) uint64 {
	oldest := view.Leader.Incarnation
	for _, s := range view.Members {
		if s.State == genleader.Up {
			oldest = min(oldest, s.Member.Incarnation)
		}
	}
	return max(uint64(view.Bootstrapped.UnixMilli()), oldest/incarnationsPerMilli)
}
