package spec

import (
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/cluster/model"
)

// StartWithin returns how long an application may take to start. For Go code with the default StartTimeout that follows the timing, so that
// the start outlasts a call without a deadline.
func (s *Spec) StartWithin(a Application) time.Duration {
	if a.Guarded() || a.StartTimeout != defaultStartTimeout {
		return a.StartTimeout.Std()
	}
	return waits.For(s.Timing.Election.Std(), s.Timing.StartAfter.Std()).Start
}

// Advised returns an application with the timeouts that its OCF agent advertises, where those are longer and the application has the
// defaults. The specification itself cannot have them: it is the same on all members, whatever agents they have installed.
func (a Application) Advised(advice model.Timeouts) Application {
	if a.OCF == "" {
		return a
	}
	if a.StartTimeout == defaultServiceTimeout {
		a.StartTimeout = max(a.StartTimeout, Duration(advice.Start))
	}
	if a.StopTimeout == defaultServiceTimeout {
		a.StopTimeout = max(a.StopTimeout, Duration(advice.Stop))
	}
	if a.Check != nil && a.Check.Interval == defaultMonitorInterval && a.Check.Timeout == a.Check.Interval {
		check := *a.Check
		check.Timeout = max(check.Timeout, Duration(advice.Monitor))
		a.Check = &check
	}
	return a
}

// ExpandedWith is Expanded with the timeouts of Advised. The environment stays as without advice, so that a detached resource is adopted.
func (a Application) ExpandedWith(advice model.Timeouts) Application {
	if a.OCF == "" || advice == (model.Timeouts{}) {
		return a
	}
	expanded := a.Advised(advice).Expanded()
	expanded.Env = a.Expanded().Env
	return expanded
}
