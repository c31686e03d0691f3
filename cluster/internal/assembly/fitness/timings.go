package fitness

import (
	"fmt"

	"github.com/gendac/gendac/cluster/internal/deep"
	"github.com/gendac/gendac/cluster/spec"
)

// LenientTimings returns spec.LenientTiming, and then the longer timings that cpu-starved suggests for delays of up to 20 s.
func LenientTimings() []spec.Timing {
	all := []spec.Timing{spec.LenientTiming()}
	for i := range 4 {
		all = append(all, doubled(all[i]))
	}
	return all
}

func doubled(t spec.Timing) spec.Timing {
	t.Election, t.Lease, t.StartAfter, t.ClockMargin = 2*t.Election, 2*t.Lease, 2*t.StartAfter, 2*t.ClockMargin
	return t
}

// WithLenientTimings returns a copy of a specification for each of LenientTimings that fits it.
func WithLenientTimings(s *spec.Spec) (all []*spec.Spec) {
	for _, timing := range LenientTimings() {
		lenient := deep.Copy(s)
		lenient.Timing = timing
		lenient.Timing.Heartbeat, lenient.Timing.Settle = s.Timing.Heartbeat, s.Timing.Settle
		if lenient.Validate() != nil { // another field, such as forget_after, relies on a shorter timing
			break
		}
		all = append(all, lenient)
	}
	return all
}

// TimingLine returns the line of a specification file that sets the leases and elections of a timing.
func TimingLine(t spec.Timing) string {
	return fmt.Sprintf("timing: {election: %v, lease: %v, start_after: %v, clock_margin: %v}", t.Election, t.Lease, t.StartAfter, t.ClockMargin)
}
