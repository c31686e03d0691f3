package fitness

import (
	"fmt"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/sched"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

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
			"set %s there, and run gendac apply -f cluster.yaml "+
			"(if that times out, hold the clients off the servers for a few seconds); "+
			"if the program's Edit or file sets a timing, change that too", TimingLine(t)),
	}.Declared()}
}
