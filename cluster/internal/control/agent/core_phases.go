package agent

import (
	"math"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// allSteps is how many steps an instance has done that waits for nobody and that nobody waits for.
const allSteps = math.MaxInt

// pace lets the instances of a unit go on with their starts once all of them here have done as many steps. What an instance says
// of an earlier goal does not count. One that starts again alone finds the others ahead, and waits for none.
func (a *agent) pace(i *instance, ev reported) {
	phases := i.place.unit.Phases
	if len(phases) == 0 || !i.told || ev.report.Epoch != i.goal.Epoch || ev.report.Role != roleOf(i.goal) {
		return
	}
	i.steps, i.try = ev.steps, ev.attempt // zero unless it waits
	if ev.report.Phase == record.Running || ev.report.Phase == record.Completed {
		i.steps = allSteps
	}
	least := allSteps
	for _, other := range i.place.apps {
		if other.starts() {
			least = min(least, other.steps)
		}
	}
	for _, other := range i.place.apps {
		if other.try != 0 && other.steps <= least {
			a.do(proceed{other.name, other.try, other.steps})
			other.try = 0
		}
	}
}

// starts says whether an instance has a role to start in.
func (i *instance) starts() bool {
	return i.told && (i.goal.Want == appctrl.Active || i.goal.Want == appctrl.Standby)
}

func roleOf(g appctrl.Goal) app.Role {
	if g.Want == appctrl.Active {
		return app.Active
	}
	return app.Standby
}
