package planner

import (
	"fmt"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/ranking"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/placement"
)

// askFunction asks the group's placement function. If that has no usable answer, the unit remembers why for an alarm.
func (t *turn) askFunction(request placement.Request) (names []string, usable bool) {
	f := t.functions[t.rules.Placement]
	if f == nil {
		t.strayed = fmt.Errorf("this leader's program has no placement function %s", t.rules.Placement)
		return nil, false
	}
	names, err := ranking.Ask(f, request)
	if err != nil {
		t.strayed = fmt.Errorf("the placement function %s has failed: %s", t.rules.Placement, record.OneLine(err.Error()))
	}
	return names, err == nil
}

// keepStrayed remembers until the next epoch that the function was of no use.
func (t *turn) keepStrayed() {
	stage := Stage{What: Strayed, Epoch: t.order.Epoch, Since: t.clock}
	i := slices.IndexFunc(t.stages, stage.is)
	if i >= 0 {
		stage = t.stages[i]
	}
	if t.strayed != nil {
		stage.Why = t.strayed.Error()
	}
	if i >= 0 || t.strayed != nil {
		t.current = append(t.current, stage)
	}
}

// alarmPlacement says, for as long as the unit has the epoch in which that happened, that its own function did not place it.
func (t *turn) alarmPlacement() {
	for _, stage := range t.current {
		if stage.What == Strayed {
			t.raise(Misplaced, stage.Why+", so the planner has placed it by its own rules")
		}
	}
}
