package agent

import (
	"github.com/gendac/gendac/actors/health"
	"github.com/gendac/gendac/cluster/spec"
)

// checksOf says how the instances of each application are checked. All share one schedule.
func checksOf(s *spec.Spec) map[string]*health.Check {
	schedule, checks := &health.Schedule{}, make(map[string]*health.Check, len(s.Applications))
	for name, a := range s.Applications {
		rules := health.Rules{}
		if c := a.Expanded().Check; c != nil {
			rules = health.Rules{Interval: c.Interval.Std(), Timeout: c.Timeout.Std(), Failures: c.Failures, Grace: c.Grace.Std(), Always: !a.Guarded()}
		}
		checks[name] = schedule.Check(rules)
	}
	return checks
}
