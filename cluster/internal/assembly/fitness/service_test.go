package fitness

import (
	"testing"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

func TestWhoIsNeededWhileAnotherMemberFails(t *testing.T) {
	s, err := spec.Parse([]byte(`cluster: shop
members: {old: {}, older: {}, new: {}, twin: {}, server: {}}
applications: {till: {}}
groups: [{name: till, run: [till], on: [old, older, new, twin]}]
`))
	if err != nil {
		t.Fatal(err)
	}
	specification := &store.Specification{Spec: s, Units: s.Units()}
	for name, revision := range map[string]string{"old": "v1", "older": "v1", "new": "v2", "twin": "v2"} {
		s.Members[name] = spec.Member{Type: "worker", Labels: map[string]string{model.RevisionLabel: revision}}
	}
	canary := admin.Alarm{Name: model.AlarmTrialFailed, Unit: "till", Member: "new"}
	leader := admin.Alarm{Name: model.AlarmTrialFailed, Unit: "locks", Member: "new"}
	calls := admin.Alarm{Name: model.AlarmCallsFailing, Unit: "till", Member: "older"}
	types := admin.Alarm{Name: model.AlarmTypeChanged, Unit: "till", Member: "new"}
	for name, c := range map[string]struct {
		alarm               admin.Alarm
		stops, approved     string
		blameless, isNeeded bool
	}{
		"a canary has failed":           {alarm: canary, stops: "old", isNeeded: true},
		"that member itself":            {alarm: canary, stops: "new"},
		"its idle twin":                 {alarm: canary, stops: "twin"},
		"no candidate":                  {alarm: canary, stops: "server"},
		"it is approved":                {alarm: canary, stops: "old", approved: "v2"},
		"the approval is mistyped":      {alarm: canary, stops: "old", approved: "v22", isNeeded: true},
		"no approval covers a type":     {alarm: types, stops: "old", approved: "v2", isNeeded: true},
		"a leader behaviour has failed": {alarm: leader, stops: "old", isNeeded: true},
		"on another type of member":     {alarm: leader, stops: "server"},
		"calls fail before a rollout":   {alarm: calls, stops: "old", isNeeded: true},
		"their hotfix is approved":      {alarm: calls, stops: "old", approved: "v3"},
		"they wait for a provider":      {alarm: calls, stops: "old", blameless: true},
	} {
		losses := Service{
			Specification: specification, Groups: []admin.Group{{Name: "till", Active: "old"}}, Alarms: []admin.Alarm{c.alarm}, Approved: c.approved,
			Signs: []outcome.Sign{{Member: c.alarm.Member, Group: "till", Blameless: c.blameless}},
		}.LostWith(c.stops)
		if (len(losses) > 0) != c.isNeeded {
			t.Errorf("%s: %v", name, losses)
		}
	}
}
