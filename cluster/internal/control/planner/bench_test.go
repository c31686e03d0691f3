package planner_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A fleet is a planner of many pairs over many members, all of which obey at once.
type fleet struct {
	spec    *spec.Spec
	units   *spec.Units
	members []planner.MemberFacts
	planner *planner.Planner
	now     time.Time
	orders  map[model.Unit]record.Order
	reports []record.Report
}

func newFleet(b *testing.B, units, members int) *fleet {
	b.Helper()
	var text strings.Builder
	fmt.Fprintf(&text, "cluster: fleet\nmembers: {")
	names := make([]string, members)
	f := &fleet{now: time.Now()}
	for i := range names {
		names[i] = fmt.Sprintf("m%03d", i)
		fmt.Fprintf(&text, "%s: {}, ", names[i])
		f.members = append(f.members, planner.MemberFacts{Member: model.Member{Name: names[i], Incarnation: 1}, State: model.Up})
	}
	fmt.Fprintf(&text, "}\napplications: {x: {failover: fast}}\n")
	fmt.Fprintf(&text, "groups: [{name: g, copies: %d, on: [[%s]], run: [x], standby: 1}]\n", units, strings.Join(names, ", "))
	f.spec = mustParse(text.String())
	f.units = f.spec.Units()
	return f
}

// boot begins anew with all members up.
func (f *fleet) boot() {
	f.planner, f.orders, f.reports = planner.New(f.spec, f.units), map[model.Unit]record.Order{}, nil
	f.planner.Members(planner.Facts{Members: f.members})
}

// settle stores and obeys until nothing changes.
func (f *fleet) settle() { f.obey(f.planner.Plan(f.now)) }

// obey does the same, beginning with a plan.
func (f *fleet) obey(plan planner.Plan) {
	for ; len(plan.Changes) > 0; plan = f.planner.Plan(f.now) {
		for _, c := range plan.Changes {
			f.planner.Order(c.Order)
			f.orders[c.Order.Unit] = c.Order
			instance := model.Instance{Unit: c.Order.Unit, App: "x"}
			if a := c.Order.Active; a != nil {
				f.report(record.Report{Member: a.Member, Instance: instance, Phase: record.Running, Role: app.Active, Epoch: a.Epoch})
			}
			for _, member := range c.Order.Standby {
				f.report(record.Report{Member: member, Instance: instance, Phase: record.Running, Epoch: c.Order.Epoch})
			}
		}
	}
}

// actives is how many units a member is active for.
func (f *fleet) actives(member model.Member) (n int) {
	for _, o := range f.orders {
		if o.Active != nil && o.Active.Member == member {
			n++
		}
	}
	return n
}

func (f *fleet) report(r record.Report) {
	f.planner.Report(r)
	f.reports = append(f.reports, r)
}

// BenchmarkPlanFull10000x100 plans the first start of 10,000 pairs on 100 members.
func BenchmarkPlanFull10000x100(b *testing.B) {
	f := newFleet(b, 10000, 100)
	for b.Loop() {
		b.StopTimer()
		f.boot()
		b.StartTimer()
		if plan := f.planner.Plan(f.now); len(plan.Changes) != 10000 {
			b.Fatalf("%d of 10000 units are activated", len(plan.Changes))
		}
	}
}

// BenchmarkPlanMemberLost10000x100 plans what follows when one of 100 members is lost, and its actives with it. Their number is a metric.
func BenchmarkPlanMemberLost10000x100(b *testing.B) {
	f := newFleet(b, 10000, 100)
	lost, all := 0, 0
	defer func() { b.ReportMetric(float64(all)/float64(b.N), "actives/op") }()
	for b.Loop() {
		b.StopTimer()
		if lost == 0 { // who returns has nothing, and the others have more each time
			f.boot()
			f.settle()
		}
		f.members[lost].State = model.Dead
		held := f.actives(f.members[lost].Member)
		all += held
		f.planner.Members(planner.Facts{Members: f.members})
		b.StartTimer()
		plan := f.planner.Plan(f.now)
		if b.StopTimer(); held == 0 || len(plan.Changes) < held {
			b.Fatalf("%d units have changed, and %d had their active there", len(plan.Changes), held)
		}
		f.obey(plan)
		f.members[lost].State, f.members[lost].Member.Incarnation = model.Up, f.members[lost].Member.Incarnation+1
		f.planner.Members(planner.Facts{Members: f.members})
		f.settle()
		lost = (lost + 1) % len(f.members)
		b.StartTimer()
	}
}

// BenchmarkPlanNewLeader10000x100 is the first plan of a leader that has only followed until now, of a cluster that is well.
func BenchmarkPlanNewLeader10000x100(b *testing.B) {
	f := newFleet(b, 10000, 100)
	f.boot()
	f.settle()
	view := planner.View{Facts: planner.Facts{Members: f.members}, Reports: f.reports, Orders: slices.Collect(maps.Values(f.orders))}
	for b.Loop() {
		b.StopTimer()
		p := planner.New(f.spec, f.units)
		p.Look(view)
		b.StartTimer()
		if plan := p.Plan(f.now); len(plan.Changes) != 0 {
			b.Fatalf("%d units of a cluster that is well have changed, the first by %v", len(plan.Changes), plan.Steps[0])
		}
	}
}
