package fitness

import (
	"fmt"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/sched"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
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

// StrainAlarms takes the result of sched.Gate.Strain.
func StrainAlarms(s sched.Strain, counts bool) []admin.Alarm {
	if !counts {
		return nil
	}
	t := spec.LenientTiming()
	for t.Lease.Std() < s.SafeLease() {
		t = doubled(t)
	}
	return []admin.Alarm{admin.Alarm{
		Name: model.AlarmCPUStarved, Since: s.Since,
		Text: fmt.Sprintf("%s: goroutines have waited %v for a processor, which can cost the lease and the leader", model.AlarmCPUStarved, s.Delay.Round(10*time.Millisecond)),
		Remedy: fmt.Sprintf("bound the program's concurrent work, or add processors; or run gendac spec show > cluster.yaml, "+
			"set timing: {election: %v, lease: %v, start_after: %v, clock_margin: %v} there, and run gendac apply -f cluster.yaml "+
			"(if that times out, hold the clients off the servers for a few seconds); "+
			"if the program's Edit or file sets a timing, change that too", t.Election, t.Lease, t.StartAfter, t.ClockMargin),
	}.Declared()}
}
