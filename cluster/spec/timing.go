package spec

import "time"

// LenientTiming returns the timing for members that share their processes with busy goroutines, such as those of an HTTP server. A new
// cluster of a program.Program has it. A killed process fails over as quickly as with DefaultTiming, and a silent machine after StartAfter.
func LenientTiming() Timing {
	t := DefaultTiming()
	t.Election = Duration(5 * time.Second)
	t.Lease = Duration(10 * time.Second)
	t.ClockMargin = t.Lease / marginShare
	t.StartAfter = t.Lease + t.ClockMargin + Duration(300*time.Millisecond)
	return t
}
