package planner_test

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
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
			o := record.Order{Unit: u.Name, Epoch: 1, Active: &record.Activation{Member: active, Epoch: 1, Definition: u.Definition}}
			runs := record.Report{Member: active, Instance: model.Instance{Unit: u.Name, App: "x"}, Phase: record.Running, Role: app.Active, Epoch: 1, Definition: u.Definition}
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

func TestASwapWaitsForAGroupWhoseOrderIsBeingStoredAtAFollow(t *testing.T) {
	version := func(g, h int) *spec.Spec {
		return mustParse(fmt.Sprintf(`
cluster: demo
members: {a1: {}, b1: {}, c1: {}}
applications: {g: {vip: {address: 192.0.2.%d}}, h: {vip: {address: 192.0.2.%d}}}
groups: [{name: g, on: [a1], run: [g]}, {name: h, on: [b1, c1], run: [h], standby: 1}]
`, g, h))
	}
	former, next := version(1, 2), version(2, 1)
	p, facts := planner.New(former, former.Units()), planner.Facts{Version: 1}
	for _, name := range []string{"a1", "b1", "c1"} {
		facts.Members = append(facts.Members, planner.MemberFacts{Member: model.Member{Name: name, Incarnation: 1}, State: model.Up})
	}
	p.Members(facts)
	for range 5 {
		for _, c := range p.Plan(start).Changes {
			o := c.Order
			u, _ := former.Units().Find(o.Unit)
			p.Order(o)
			runs := record.Report{Instance: model.Instance{Unit: o.Unit, App: o.Unit.Group}, Phase: record.Running, Role: app.Standby, Epoch: o.Epoch, Definition: u.Definition}
			for _, runs.Member = range o.Standby {
				p.Report(runs)
			}
			if o.Active != nil {
				runs.Member, runs.Role = o.Active.Member, app.Active
				p.Report(runs)
			}
		}
	}
	facts.Version++
	p.Members(facts)
	p.Follow(next, next.Units())
	if first := p.Plan(start).Changes; len(first) != 1 || first[0].Order.Renewal.Member.Name != "c1" {
		t.Fatalf("the swap begins with %+v", first)
	}
	p.Follow(next, next.Units())
	if steps := p.Plan(start).Steps; len(steps) > 0 {
		t.Errorf("before h has tried its standby, the swap goes on with %v", steps)
	}
}

func TestAUnitKeepsItsAlarmsAtAFollowWhileItsOrderIsBeingStored(t *testing.T) {
	s := mustParse(`
cluster: demo
members: {a1: {}, b1: {}, c1: {}}
applications: {x: {}}
groups: [{name: g, on: [a1, b1, c1], run: [x], standby: 2}]
`)
	p, later := planner.New(s, s.Units()), start.Add(time.Hour)
	u, active := s.Units().All[0], model.Member{Name: "a1", Incarnation: 1}
	up := []planner.MemberFacts{{Member: active, State: model.Up}, {Member: model.Member{Name: "b1", Incarnation: 1}, State: model.Up}}
	p.Members(planner.Facts{Version: 1, Members: up[:1]})
	p.Order(record.Order{Unit: u.Name, Epoch: 1, Active: &record.Activation{Member: active, Epoch: 1, Definition: u.Definition}})
	p.Report(record.Report{Member: active, Instance: model.Instance{Unit: u.Name, App: "x"}, Phase: record.Running, Role: app.Active, Epoch: 1, Definition: u.Definition})
	p.Plan(start)
	p.Plan(later)
	p.Members(planner.Facts{Version: 1, Members: up})
	changes, before := p.Plan(later).Changes, p.CountAlarms()
	p.Follow(s, s.Units())
	p.Plan(later)
	if after := p.CountAlarms(); len(changes) != 1 || len(before) == 0 || !maps.Equal(before, after) {
		t.Errorf("with %d orders on their way, the alarms %v have become %v", len(changes), before, after)
	}
}
