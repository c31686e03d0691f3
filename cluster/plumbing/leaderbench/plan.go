package leaderbench

import (
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A table is a planner by itself, and members that do at once what it plans.
type table struct {
	*planner.Planner
	now     time.Time
	facts   planner.Facts
	orders  map[model.Unit]record.Order
	reports map[model.Unit][]record.Report
}

// PlanTimes says how many milliseconds the planner takes for everything, and for what one event changes.
type PlanTimes struct {
	PlanAll    float64 `json:"plan_all_ms"`    // the plan for the first start
	PlanNew    float64 `json:"plan_new_ms"`    // the plan of a new leader, when all is well
	PlanLost   float64 `json:"plan_lost_ms"`   // the plan after the loss of a member
	PlanReport float64 `json:"plan_report_ms"` // the plan after one report
}

// TimePlans measures the planner with a specification.
func TimePlans(s *spec.Spec) PlanTimes {
	var p PlanTimes
	units := s.Units()
	t := &table{Planner: planner.New(s, units), now: time.Now(), orders: map[model.Unit]record.Order{}, reports: map[model.Unit][]record.Report{}}
	for _, name := range s.Candidates() {
		t.facts.Members = append(t.facts.Members, planner.MemberFacts{Member: model.Member{Name: name, Incarnation: 1}, State: model.Up})
	}
	t.Members(t.facts)
	p.PlanAll = t.plan()
	t.settle()

	view := planner.View{Facts: t.facts, Orders: slices.Collect(maps.Values(t.orders))}
	for _, of := range t.reports {
		view.Reports = append(view.Reports, of...)
	}
	anew := *t
	anew.Planner = planner.New(s, units)
	anew.Look(view)
	p.PlanNew = anew.plan()

	r := t.reports[units.All[0].Name][0]
	r.Err = "something to tell"
	t.Report(r)
	p.PlanReport = t.plan()

	t.facts.Members = slices.Clone(t.facts.Members)
	t.facts.Members[len(t.facts.Members)-1].State = model.Dead
	t.Members(t.facts)
	p.PlanLost = t.plan()
	return p
}

// plan returns how long a plan takes, in milliseconds, and has it carried out.
func (t *table) plan() float64 {
	began := time.Now()
	plan := t.Plan(t.now)
	took := time.Since(began)
	t.obey(plan)
	return float64(took.Microseconds()) / 1000
}

func (t *table) settle() {
	for plan := t.Plan(t.now); len(plan.Changes) > 0; plan = t.Plan(t.now) {
		t.obey(plan)
	}
}

func (t *table) obey(plan planner.Plan) {
	for _, c := range plan.Changes {
		t.Order(c.Order)
		t.orders[c.Order.Unit] = c.Order
		t.reports[c.Order.Unit] = nil
		say := func(member model.Member, role app.Role) {
			instance := model.Instance{Unit: c.Order.Unit, App: c.Order.Unit.Group} // the application is named as its group
			r := record.Report{Member: member, Instance: instance, Phase: record.Running, Role: role, Epoch: c.Order.Epoch}
			t.Report(r)
			t.reports[c.Order.Unit] = append(t.reports[c.Order.Unit], r)
		}
		if a := c.Order.Active; a != nil {
			say(a.Member, app.Active)
		}
		for _, member := range c.Order.Standby {
			say(member, app.Standby)
		}
	}
}
