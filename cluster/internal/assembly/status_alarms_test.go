package assembly

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/leader"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/planner"
)

// TestEveryAlarmHasItsUrgency and none is listed that there is not.
func TestEveryAlarmHasItsUrgency(t *testing.T) {
	names := append(alarmNames(t), leader.TimingDiffers, leader.FenceFailed, planner.StopFailed, planner.FenceRequired,
		planner.NotPromotable, planner.ActiveElsewhere, planner.Unguarded)
	if !slices.Contains(names, planner.FewSpares) {
		t.Fatalf("the planner's alarms are not found: %q", names)
	}
	for _, name := range names {
		if advice[name].severity == "" {
			t.Errorf("alarm %s is neither critical, a warning nor a notice", name)
		}
	}
	if len(names) != len(advice) {
		t.Errorf("%d alarms have advice, and there are %d", len(advice), len(names))
	}
}

// alarmNames are the constants that the planner declares together with RedundancyLost.
func alarmNames(t *testing.T) (names []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "../../planner/types.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range file.Decls {
		var of []string
		ast.Inspect(d, func(n ast.Node) bool {
			if v, is := n.(*ast.BasicLit); is && v.Kind == token.STRING {
				text, _ := strconv.Unquote(v.Value)
				of = append(of, text)
			}
			return true
		})
		if g, is := d.(*ast.GenDecl); is && g.Tok == token.CONST && slices.Contains(of, planner.RedundancyLost) {
			names = append(names, of...)
		}
	}
	return names
}

func TestAnAlarmSaysWhatToDo(t *testing.T) {
	k := aPair(t)
	k.records.Membership.Alarms = append(k.records.Membership.Alarms, model.Alarm{Unit: pair, Name: planner.NoCandidate, Why: "b1 is dead"})
	began := time.Unix(1e9, 0)
	k.alarmed = map[model.Alarm]time.Time{{Unit: pair, Name: planner.RedundancyLost}: began}
	o, err := k.look().overview(admin.Selection{Group: "pair"})
	want := []admin.Alarm{
		{
			Severity: admin.Critical, Name: planner.NoCandidate, Unit: "pair", Text: "pair: no-candidate: b1 is dead",
			Remedy: "start a member that may run it, or correct what has failed and then: gendac clear pair",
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
