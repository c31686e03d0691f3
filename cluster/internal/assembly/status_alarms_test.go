package assembly

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

func TestAnAlarmSaysWhatToDo(t *testing.T) {
	k := aPair(t)
	k.records.Membership.Alarms = append(k.records.Membership.Alarms, model.Alarm{Unit: pair, Name: planner.NoCandidate, Why: "b1 is dead"})
	began := time.Unix(1e9, 0)
	k.alarmed = map[model.Alarm]time.Time{{Unit: pair, Name: planner.RedundancyLost}: began}
	o, err := k.look().overview(admin.Selection{Group: "pair"})
	want := []admin.Alarm{
		{
			Severity: admin.Critical, Name: planner.NoCandidate, Unit: "pair", Text: "pair: no-candidate: b1 is dead",
			Remedy: "start a candidate, or fix the failure and run: gendac clear pair",
		},
		{
			Severity: admin.Warning, Name: planner.RedundancyLost, Since: began, Unit: "pair", Text: "pair: redundancy-lost: no standby for a1",
			Remedy: "start a member that may stand by; for the reason: gendac why pair",
		},
	}
	if err != nil || !slices.Equal(o.Alarms, want) || o.Listed || len(o.Status.Instances) != 0 {
		t.Errorf("got %+v, %v", o, err)
	}
}

func TestAUnitInMaintenanceIsNotSaidToRecoverByItself(t *testing.T) {
	for member, want := range map[string]string{"a1": "gendac unmaintain", "b1": "if it lasts, run: gendac why pair"} {
		k := aPair(t)
		k.records.Orders[pair].Order.Maintenance = &record.Maintenance{Members: []string{member}}
		if got := k.advised(model.Alarm{Unit: pair, Name: planner.NotActive}).Remedy; !strings.HasSuffix(got, want) {
			t.Errorf("in maintenance on %s: %s", member, got)
		}
	}
}

// TestAnOverviewListsWhatTheStatusDoes for the units that are selected.
func TestAnOverviewListsWhatTheStatusDoes(t *testing.T) {
	k := aPair(t)
	all := statusOf(k)
	for _, what := range []admin.Selection{{List: 1}, {List: 1, Group: "pair"}, {List: 1, Member: "b1", Phase: "running"}} {
		o, err := k.look().overview(what)
		if err != nil || !o.Listed || words(o.Status) != words(all) {
			t.Errorf("%+v: %v, listed %v\n%s", what, err, o.Listed, words(o.Status))
		}
	}
	if o, err := k.look().overview(admin.Selection{List: 1, Phase: "failed"}); err != nil || o.Units != 0 || len(o.Status.Instances) != 0 {
		t.Errorf("nothing has failed, and the overview is %+v, %v", o, err)
	}
}

func TestAProblemLastsSinceItBeganLast(t *testing.T) {
	var began onset
	for second, problem := range []bool{true, false, true, true} {
		began.note(problem, time.Unix(int64(second), 0))
	}
	k := aPair(t)
	k.view.Problem, k.problemSince = "the disk is full", began.since()
	if a := k.alarms()[0]; a.Text != k.view.Problem || a.Since.Unix() != 2 {
		t.Errorf("got %+v", a)
	}
}
