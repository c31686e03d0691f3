package gendactest

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/model"
)

func TestAFaultJustOutsideADatabasesExcuseIsFound(t *testing.T) {
	long.Test(t)
	for name, c := range map[string]struct{ script, planted, kind, text string }{
		"only the witness is away":       {"0s kill w1 for 40s", "3s halt db for 1h", "outage", ""},
		"the copy that was away is back": {"0s kill b1 for 1s", "10s halt db for 1h", "outage", ""},
		"the lost primary has a standby": {"8s kill a1 for 60s", "9s unpermit db b1 for 1h", "outage", "was in step"},
		"no operator has forced":         {"2s kill b1 for 8s\n9s kill a1 for 30s", "18s force db b1", "lost", "b1 is promoted without"},
	} {
		t.Run(name, func(t *testing.T) {
			out, _ := (&database{}).play(t, "", c.script, plant(t, c.planted))
			if len(out.problems) == 0 || out.problems[0].kind != c.kind || !strings.Contains(out.problems[0].text, c.text) {
				t.Errorf("%v, want %s %s\n%s", out.problems, c.kind, c.text, out.timeline())
			}
		})
	}
}

// A halt releases a synchronous standby from its duty to take over: see audit.stops. Nothing near that does.
func TestAStandbyThatIsNotHaltedWhileSynchronousHasToTakeOver(t *testing.T) {
	long.Test(t)
	for name, c := range map[string]struct {
		synchronous     bool
		script, planted string
	}{
		"the halt is over before the stop": {true, "1s halt db for 1s\n9s kill a1 for 60s", "10s halt db for 1h"},
		"it stops for another command":     {true, "9s kill a1 for 60s\n10s block b1 for 2s", "10s halt db for 1h"},
		"it is asynchronous":               {false, "9s kill a1 for 60s\n10s halt db for 2s", "11s unpermit db b1 for 1h"},
	} {
		t.Run(name, func(t *testing.T) {
			out, _ := (&database{synchronous: c.synchronous}).play(t, "", c.script, plant(t, c.planted))
			if len(out.problems) == 0 || !strings.Contains(out.problems[0].text, "b1 was in step") {
				t.Errorf("%v, want an outage for b1\n%s", out.problems, out.timeline())
			}
		})
	}
}

func TestAnAlarmMayStayOnlyForWhatAChangedSpecificationCannotHave(t *testing.T) {
	for _, c := range []struct {
		fields, alarm    string
		mutated, mayStay bool
	}{
		{", uses: {cpu: 2}", planner.NoCandidate, true, true},
		{", uses: {cpu: 2}", planner.NoCandidate, false, false},
		{", uses: {cpu: 2}", planner.StopFailed, true, false},
		{"", planner.NoCandidate, true, false},
		{"", planner.NotActive, true, false},
		{", standby: 1", planner.RedundancyLost, true, false},
		{", standby: 1, uses: {cpu: 2}", planner.RedundancyLost, true, true},
	} {
		r := &run{}
		r.units = parse(t, shopOf(tillGroup+c.fields)).Units()
		r.mutated.Store(c.mutated)
		if got := r.mayLack(model.Alarm{Unit: model.Unit{Group: "till"}, Name: c.alarm}); got != c.mayStay {
			t.Errorf("%+v: %t", c, got)
		}
	}
}
