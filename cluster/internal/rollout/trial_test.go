package rollout

import (
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/cluster/store"
)

func TestWhatARevisionHasToProve(t *testing.T) {
	now := time.Unix(1000, 0)
	for name, c := range map[string]struct {
		on, active, failed string
		ranFor             time.Duration
		oldIsGone          bool
		want               string
	}{
		"the unit is on the old revision":   {on: "[worker]", active: "old", ranFor: time.Hour, want: "move"},
		"it has just started here":          {on: "[worker]", active: "self", ranFor: time.Second, want: "wait"},
		"it has run here":                   {on: "[worker]", active: "self", ranFor: time.Minute},
		"it has run on this revision":       {on: "[worker]", active: "twin", ranFor: time.Minute},
		"it has failed on this revision":    {on: "[worker]", active: "old", failed: "twin", want: "wait"},
		"it has failed on the old revision": {on: "[worker]", failed: "old"},
		"no other revision runs":            {on: "[worker]", failed: "self", oldIsGone: true},
		"this member may not run it":        {on: "[other]", active: "old"},
		"it would go back to a better tier": {on: "[other, worker]", active: "far"},
	} {
		file, err := spec.Parse([]byte("cluster: shop\nmember_types: {worker: {open: true}, other: {open: true}}\napplications: {till: {}}\n" +
			"groups: [{name: till, run: [till], on: " + c.on + "}]"))
		if err != nil {
			t.Fatal(err)
		}
		of := func(openType, revision string) spec.Member {
			return spec.Member{Type: openType, Labels: map[string]string{RevisionLabel: revision}}
		}
		s := file.With(map[string]spec.Member{"old": of("worker", "a"), "far": of("other", "a"), "self": of("worker", "b"), "twin": of("worker", "b")})
		unit, active := s.Units().All[0].Name, model.Member{Name: c.active, Incarnation: 1}
		order := &model.Order{Unit: unit}
		records := store.View{Orders: map[model.Unit]store.Order{unit: {Order: order}}}
		if !c.oldIsGone {
			records.Membership.Members = []model.MemberStatus{{Member: model.Member{Name: "old"}, State: model.Up}}
		}
		if c.active != "" {
			order.Active = &model.Activation{Member: active, Apps: []string{"till"}}
			records.Reports = []*model.Report{{Member: active, Instance: model.Instance{Unit: unit, App: "till"}, Role: app.Active, Phase: model.Running, Since: now.Add(-c.ranFor)}}
		}
		if c.failed != "" {
			order.Failures = []model.Failure{{Member: model.Member{Name: c.failed}, Err: "exit status 1"}}
		}
		got := ""
		for _, d := range (Trial{Self: "self", Now: now, Spec: s, Units: s.Units(), Records: records}).Doubts() {
			got = map[bool]string{true: "move", false: "wait"}[d.Move == unit]
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
