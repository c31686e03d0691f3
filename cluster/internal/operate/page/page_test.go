package page

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/model"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestTheGraphIsTheControllersTable(t *testing.T) {
	want, got := map[string]bool{}, map[string]bool{}
	for _, e := range appctrl.Edges() {
		want[e.From.String()], want[e.To.String()], want[e.From.String()+"_"+e.To.String()] = true, true, true
	}
	for _, id := range regexp.MustCompile(`id="phase-(\w+)" class="`).FindAllStringSubmatch(phases, -1) {
		got[id[1]] = true
	}
	if !maps.Equal(got, want) {
		t.Errorf("phases.svg has %v, want %v: run go generate ./cluster/internal/operate/page", got, want)
	}
}

func TestOurScriptIsShort(t *testing.T) {
	script, err := files.ReadFile("static/page.js")
	if n := strings.Count(string(script), "\n"); err != nil || n > 50 {
		t.Errorf("page.js has %d lines (%v), want at most 50", n, err)
	}
}

func TestStagesCompareNoClocks(t *testing.T) {
	steps := func(member string, clock int64, goal appctrl.Goal, took int64, to appctrl.Phase) journal {
		text, _ := json.Marshal(goal)
		return journal{Member: member, Entries: []appctrl.Entry{
			{Time: time.UnixMilli(clock), Input: appctrl.Input{Kind: "Goal", Event: text}}, {Time: time.UnixMilli(clock + took), To: to},
		}}
	}
	journals := []journal{
		steps("a1", 3_600_000, appctrl.Goal{Want: appctrl.Quiesce, Epoch: 4}, 20, appctrl.Quiesced),
		steps("b1", 0, appctrl.Goal{Want: appctrl.Active, Epoch: 5}, 70, appctrl.Running),
	}
	outages := []outage{{Event: model.Event{Kind: app.Takeover, From: model.Member{Name: "a1"}, Leader: model.Member{Name: "w1"}, Longest: 100 * time.Millisecond}}}
	for _, c := range []struct {
		start string
		epoch uint64
		want  string
	}{
		{"takeover(a1)", 5, "a1 20ms w1 as leader 10ms b1 70ms "},
		{"failover(a1)", 5, ""}, // the history is of another move
		{"takeover(a1)", 7, ""}, // the journals are
	} {
		got := ""
		for _, s := range stagesOf(admin.Group{Active: "b1", Phase: "running", Start: c.start, Epoch: c.epoch}, outages, journals) {
			got += fmt.Sprintf("%s %v ", s.Member, s.Took)
		}
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestAForecastBeginsWithWhatWouldNotRun(t *testing.T) {
	db := model.Unit{Group: "db"}
	f := summarize(admin.Outlook{
		Rest: true, Moved: make([]model.Moved, admin.MostForeseen), MoreMoved: 5,
		Alarms: []model.Alarm{{Unit: db, Name: planner.NoCandidate}, {Unit: db, Name: planner.NotActive}},
	})
	if f.Tone != "bad" || f.Summary != "1 unit would have no active member. 1005 units move." || len(f.Moved) != pageRows || f.MoreMoved != 1005-pageRows {
		t.Errorf("%s: %s, %d listed, %d more", f.Tone, f.Summary, len(f.Moved), f.MoreMoved)
	}
}

func TestAForecastSaysWhenUnitsHaveMoved(t *testing.T) {
	a1, b1, web, db := model.Member{Name: "a1"}, model.Member{Name: "b1"}, model.Unit{Group: "web"}, model.Unit{Group: "db"}
	there, back := model.Moved{Unit: web, From: a1, To: b1}, model.Moved{Unit: web, From: b1, To: a1, Later: 40 * time.Second, Lasted: 2 * time.Second}
	for want, moved := range map[string][]model.Moved{
		"web moves from a1 to b1 at once.":                                    {there},
		"web moves from b1 to a1 after " + span(42*time.Second) + ".":         {back},
		"web moves 2 times, and is on a1 after " + span(42*time.Second) + ".": {there, back},
		"2 units move at once.":                                               {there, {Unit: db, From: a1, To: b1}},
	} {
		if got := moves(admin.Outlook{Moved: moved}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAnIdleUnitWithACriticalAlarmIsDown(t *testing.T) {
	v := &visit{Alarms: []admin.Alarm{{Unit: "mail", Severity: admin.Critical}, {Unit: "night", Severity: admin.Notice}}}
	for name, want := range map[string]string{"mail": "down", "night": "idle"} {
		if got := v.UnitState(admin.Group{Name: name, Phase: "idle"}); got != want {
			t.Errorf("%s is %s, want %s", name, got, want)
		}
	}
}

func TestAnOutageIsNotCalledTheLastIfALaterEventNamesTooFewUnits(t *testing.T) {
	db := model.Unit{Group: "db"}
	own, many := model.Event{Units: []model.Unit{db}, Count: 1}, model.Event{Count: 100}
	_, later := outagesOf(db, []model.Event{own, many})
	_, earlier := outagesOf(db, []model.Event{many, own})
	if !later || earlier {
		t.Errorf("unsure with a later event: %t, with an earlier one: %t", later, earlier)
	}
}

func TestASparklineEndsWithTheLatestOutage(t *testing.T) {
	pair := []model.Unit{{Group: "pair"}}
	outages, _ := outagesOf(pair[0], []model.Event{{Units: pair, Longest: 10}, {Units: pair, Longest: 5}, {Units: pair, Longest: 2}})
	if got := sparkline(outages); got != "100,80 50,50 0,0 " || sparkline(outages[:1]) != "" {
		t.Errorf("points %q", got)
	}
}
