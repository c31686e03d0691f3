package planner_test

import (
	"fmt"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/planner"
	"github.com/gendac/gendac/cluster/spec"
)

// The planner follows the specification anew whenever a member is admitted or forgotten.
func TestARolloutOutlastsAFollowWhileAnOrderIsBeingStored(t *testing.T) {
	active, standby := model.Member{Name: "a1", Incarnation: 1}, model.Member{Name: "b1", Incarnation: 1}
	for standbys := range 2 {
		version := func(startTimeout string) *spec.Spec {
			return mustParse(fmt.Sprintf(`
cluster: demo
members: {a1: {}, b1: {}}
applications: {x: {start_timeout: %s}}
groups: [{name: lanes, on: [a1, b1], copies: 3, run: [x], standby: %d}]
`, startTimeout, standbys))
		}
		former, next := version("7s"), version("8s")
		p := planner.New(next, next.Units())
		p.Members(planner.Facts{Version: 2, Members: []planner.MemberFacts{{Member: active, State: model.Up}, {Member: standby, State: model.Up}}})
		for _, u := range former.Units().All {
			o := model.Order{Unit: u.Name, Epoch: 1, Active: &model.Activation{Member: active, Epoch: 1, Definition: u.Definition}}
			runs := model.Report{Member: active, Instance: model.Instance{Unit: u.Name, App: "x"}, Phase: model.Running, Role: app.Active, Epoch: 1, Definition: u.Definition}
			p.Report(runs)
			if standbys > 0 {
				o.Standby, runs.Member, runs.Role = []model.Member{standby}, standby, app.Standby
				p.Report(runs)
			}
			p.Order(o)
		}
		first := p.Plan(start).Changes
		if len(first) != 1 {
			t.Fatalf("with %d standbys the rollout begins with %+v", standbys, first)
		}
		p.Follow(next, next.Units())
		during := p.Plan(start).Steps
		p.Order(first[0].Order)
		if after := p.Plan(start).Steps; len(during)+len(after) > 0 {
			t.Errorf("with %d standbys it goes on with %v, and then with %v", standbys, during, after)
		}
		p.Order(*first[0].Was)
		if again := p.Plan(start).Changes; len(again) != 1 {
			t.Errorf("with %d standbys and no unit under way it goes on with %+v", standbys, again)
		}
	}
}
