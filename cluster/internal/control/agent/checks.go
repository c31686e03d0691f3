package agent

import (
	"github.com/gendac/gendac/actors/plumbing/health"
	"github.com/gendac/gendac/cluster/spec"
)

// checksOf says how the instances of each application are checked. All share one schedule.
func checksOf(s *spec.Spec) map[string]*health.Check {
	schedule, checks := &health.Schedule{}, make(map[string]*health.Check, len(s.Applications))
	for name, a := range s.Applications {
		checks[name] = schedule.Check(rulesOf(a))
	}
	return checks
}

func rulesOf(a spec.Application) health.Rules {
	c := a.Expanded().Check
	if c == nil {
		return health.Rules{}
	}
	return health.Rules{Interval: c.Interval.Std(), Timeout: c.Timeout.Std(), Failures: c.Failures, Grace: c.Grace.Std(), Always: !a.Guarded()}
}

// checkOf is the check of an instance that starts by a definition. That of an OCF agent may have the agent's own timeout.
func (h *shell) checkOf(name string, a spec.Application) *health.Check {
	if a.Check != nil && a.Check.Timeout > a.Check.Interval {
		return new(health.Schedule).Check(rulesOf(a))
	}
	return h.checks[name]
}
