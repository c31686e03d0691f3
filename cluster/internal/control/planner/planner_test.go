package planner_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// TestBackoffDoublesUpToFiveMinutes lets the only candidate of a group fail again and again, each time as soon as it is tried.
func TestBackoffDoublesUpToFiveMinutes(t *testing.T) {
	for _, application := range []string{"{command: [x]}", "{on_failure: stop_member}"} {
		wantDoublingBackoff(t, application)
	}
}

func wantDoublingBackoff(t *testing.T, application string) {
	t.Helper()
	s := mustParse(`
cluster: demo
members: {a1: {}}
applications: {x: ` + application + `}
groups: [{name: solo, on: [a1], run: [x]}]
`)
	member := model.Member{Name: "a1", Incarnation: 7}
	w := &world{spec: s, now: start, orders: map[model.Unit]record.Order{}, members: []planner.MemberFacts{{Member: member, State: model.Up}}}
	for i, want := range []time.Duration{30, 60, 120, 240, 300, 300, 300} {
		w.plan(t)
		epoch := uint64(i + 1)
		if a := w.orders[model.Unit{Group: "solo"}].Active; a == nil || a.Epoch != epoch {
			t.Fatalf("try %d: active is %v", i, a)
		}
		w.report(record.Report{Member: member, Instance: model.Instance{Unit: model.Unit{Group: "solo"}, App: "x"}, Phase: record.Failed, Role: app.Active, Epoch: epoch, Err: "no"})
		p := w.plan(t)
		if p.Orders[0].Active != nil || len(p.Alarms) != 1 || p.Alarms[0].Name != planner.NoCandidate {
			t.Fatalf("failure %d: %+v", i, p)
		}
		if wait := p.Wake.Sub(w.now); wait != want*time.Second {
			t.Errorf("failure %d: tried again after %v, want %v", i, wait, want*time.Second)
		}
		w.now = p.Wake
	}
}

// TestMakeChangesNothingItIsGiven: a view can be shared.
func TestMakeChangesNothingItIsGiven(t *testing.T) {
	member := model.Member{Name: "b1", Incarnation: 2}
	order := func() record.Order {
		return record.Order{
			Unit: model.Unit{Group: "fast"}, Epoch: 3,
			Active:  &record.Activation{Member: model.Member{Name: "a1", Incarnation: 1}, Epoch: 3},
			Standby: []model.Member{{Name: "b1", Incarnation: 1}, member},
			Failures: []record.Failure{
				{Member: model.Member{Name: "a1", Incarnation: 1}, Epoch: 2, Until: start},
				{Member: member, Epoch: 1, Until: start.Add(-time.Hour)},
			},
		}
	}
	v := planner.View{
		Facts: planner.Facts{Members: []planner.MemberFacts{
			{Member: member, State: model.Up}, {Member: model.Member{Name: "a1", Incarnation: 1}, State: model.Dead},
		}},
		Orders: []record.Order{order()},
	}
	p := planner.Make(modelSpec, v, start)
	if a := p.Orders[0].Active; a == nil || a.Member != member || a.Epoch != 4 {
		t.Errorf("active is %v, want %v under epoch 4", a, member)
	}
	if !reflect.DeepEqual(v.Orders[0], order()) {
		t.Errorf("the view's order has become %+v", v.Orders[0])
	}
}

// TestAnErasedBlockHoldsNobody: who was away while the wish was withdrawn and erased hears only that its number is gone.
func TestAnErasedBlockHoldsNobody(t *testing.T) {
	p := planner.New(modelSpec, modelSpec.Units())
	p.Members(planner.Facts{Members: []planner.MemberFacts{{Member: model.Member{Name: "a1", Incarnation: 1}, State: model.Up}}})
	p.Wish(model.Wish{ID: 7, What: model.Block, Member: "a1"})
	if plan := p.Plan(start); len(plan.Changes) > 0 {
		t.Fatalf("a blocked member gets %+v", plan.Changes)
	}
	p.Wish(model.Wish{ID: 7, State: model.Withdrawn})
	if plan := p.Plan(start); len(plan.Changes) == 0 {
		t.Error("a member that is not blocked any more gets nothing")
	}
}

// TestIncarnationsThatAreGoneAreForgotten: a member may start again any number of times while one leads.
func TestIncarnationsThatAreGoneAreForgotten(t *testing.T) {
	p := planner.New(modelSpec, modelSpec.Units())
	for i := range 100 {
		p.Members(planner.Facts{Members: []planner.MemberFacts{{Member: model.Member{Name: "a1", Incarnation: uint64(i + 1)}, State: model.Up}}, UnknownSafeAt: start})
		for range 3 {
			for _, c := range p.Plan(start.Add(time.Duration(i) * time.Hour)).Changes {
				p.Order(c.Order)
			}
		}
	}
	if n := p.Loads(); n > 2 {
		t.Errorf("the planner keeps what %d incarnations hold", n)
	}
}

func TestManyFailingUnitsAreRetriedAtABoundedRate(t *testing.T) {
	s := mustParse("cluster: demo\nmembers: {a1: {}}\napplications: {x: {}}\ngroups: [{name: g, copies: 200, run: [x]}]")
	p, member := planner.New(s, s.Units()), model.Member{Name: "a1", Incarnation: 1}
	p.Members(planner.Facts{Members: []planner.MemberFacts{{Member: member, State: model.Up}}})
	retries, retried := 0, map[model.Unit]bool{}
	for now := start; now.Sub(start) < 13*time.Second; now = now.Add(10 * time.Millisecond) {
		for _, c := range p.Plan(now).Changes {
			p.Order(c.Order)
			if c.Order.Active == nil {
				continue
			}
			p.Report(record.Report{Member: member, Instance: model.Instance{Unit: c.Order.Unit, App: "x"}, Phase: record.Failed, Role: app.Active, Epoch: c.Order.Epoch})
			if c.Order.Epoch > 1 {
				retries++
				retried[c.Order.Unit] = true
			}
		}
	}
	if retries > 64+10*20 || len(retried) != 200 {
		t.Errorf("%d retries of %d units in ten seconds", retries, len(retried))
	}
}
