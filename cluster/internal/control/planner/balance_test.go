package planner_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// A farm is up to five members with one group. One member at a time obeys, so that a stop can overtake a start.
type farm struct {
	*world
	t      *testing.T
	broken string // a member on which every start fails

	fewest      int // running copies of any unit at any moment, since watch
	mostMoving  int // units with an extra standby or a quiescing active
	activations int
}

var farmNames = []string{"m0", "m1", "m2", "m3", "m4"}

func farmSpec(group string) string {
	return `
cluster: farm
move_budget: 3
members: {m0: {labels: {zone: x}}, m1: {labels: {zone: y}}, m2: {labels: {zone: x}}, m3: {labels: {zone: x}}, m4: {labels: {zone: y}}}
applications: {web: {failover: fast}}
groups: [{name: g, run: [web], min_healthy: 0s, ` + group + `}]`
}

// newFarm starts the group on m0, m1 and m2.
func newFarm(t *testing.T, group string) *farm {
	f := &farm{t: t, world: &world{spec: mustParse(farmSpec(group)), now: start, orders: map[model.Unit]record.Order{}}}
	f.set("m0/1", "m1/1", "m2/1")
	f.pass(5 * time.Second)
	f.pass(5 * time.Second)
	f.watch()
	return f
}

func (f *farm) watch() { f.fewest, f.mostMoving, f.activations = len(farmNames), 0, 0 }

func (f *farm) set(members ...string) {
	for _, m := range members {
		f.member(f.t, strings.Fields(m))
	}
	f.pass(0)
}

func (f *farm) ask(wishes ...string) model.Wish {
	for _, w := range wishes {
		f.wish(f.t, strings.Fields(w))
	}
	f.pass(0)
	return f.wishes[len(f.wishes)-1]
}

func (f *farm) pass(d time.Duration) {
	f.now = f.now.Add(d)
	for round, quiet := 0, 0; quiet < len(farmNames); round++ {
		if round > 1000 {
			f.t.Fatal("the plans do not come to rest")
		}
		if quiet++; f.round(farmNames[round%len(farmNames)]) {
			quiet = 0
		}
	}
}

// round plans, lets one member obey, and reports whether anything has changed.
func (f *farm) round(name string) bool {
	p := planner.Make(f.spec, f.view(), f.now)
	f.stages, f.wishes = p.Stages, progressed(f.wishes, p.Wishes)
	moving := 0
	for _, o := range p.Orders {
		if o.Epoch != f.orders[o.Unit].Epoch {
			f.activations++
		}
		if f.orders[o.Unit] = o; o.Quiesce || len(o.Standby) > f.spec.Groups[0].Standby {
			moving++
		}
	}
	news := f.carryOut([]string{name}, "")
	copies := map[model.Unit]int{}
	for i, r := range f.reports {
		up := slices.ContainsFunc(f.members, func(m planner.MemberFacts) bool { return m.Member == r.Member && m.State == model.Up })
		if r.Phase == record.Running && r.Member.Name == f.broken {
			f.reports[i].Phase = record.Failed
		} else if r.Phase == record.Running && up {
			copies[r.Instance.Unit]++
		}
	}
	for unit := range f.orders {
		f.fewest = min(f.fewest, copies[unit])
	}
	f.mostMoving = max(f.mostMoving, moving)
	return news != "" || len(p.Steps)+len(p.Wishes) > 0
}

// running counts by member what the instances report.
func (f *farm) running(role app.Role) []int {
	counts := make([]int, len(farmNames))
	for _, m := range f.members {
		for _, r := range f.reports {
			if m.State == model.Up && r.Member == m.Member && r.Phase == record.Running && r.Role == role {
				counts[slices.Index(farmNames, r.Member.Name)]++
			}
		}
	}
	return counts
}

func (f *farm) holders() (names []string) {
	for i, name := range farmNames {
		if f.running(app.Active)[i]+f.running(app.Standby)[i] > 0 {
			names = append(names, name)
		}
	}
	return names
}

func (f *farm) wantEven() {
	f.t.Helper()
	for _, role := range []app.Role{app.Active, app.Standby} {
		if counts := slices.Sorted(slices.Values(f.running(role))); !slices.Equal(counts, []int{12, 13, 13, 13, 13}) {
			f.t.Errorf("%v: %v", role, f.running(role))
		}
	}
}

func TestRebalanceSpreadsStandbys(t *testing.T) {
	long.Test(t)
	f := newFarm(t, "copies: 64, standby: 1")
	f.set("m1/1 left")
	f.set("m1/2", "m3/1", "m4/1")
	if w := f.ask("rebalance"); w.State != model.Done || w.Moved != 38 {
		t.Errorf("%+v", w)
	}
	f.wantEven()
	if w := f.ask("rebalance"); w.Begun {
		t.Errorf("a second rebalance moves something: %+v", w)
	}
	f.set("m0/1 dead")
	if actives := f.running(app.Active); slices.Max(actives) > 18 {
		t.Errorf("the units of a lost member are not shared: %v", actives)
	}
}

func TestRebalanceStartsAStandbyBeforeItStopsOne(t *testing.T) {
	for broken, want := range map[string]model.WishState{"": model.Done, "m3": model.Refused} {
		f := newFarm(t, "copies: 12, on: [m0], standby: 1, standby_on: [[m1, m2, m3, m4]]")
		f.broken = broken
		f.set("m3/1", "m4/1")
		w := f.ask("rebalance")
		if standbys := f.running(app.Standby); w.State != want || f.fewest != 2 || f.mostMoving > 3 || f.activations > 0 || standbys[4] < 3 {
			t.Errorf("broken %q: %v (%s), standbys %v, fewest copies %d, %d at once", broken, w.State, w.Reason, standbys, f.fewest, f.mostMoving)
		}
	}
}

func TestRebalanceKeepsTheRulesOfStandbys(t *testing.T) {
	for rules, want := range map[string]string{
		"standby_on: [[m1, m2, m3, m4]], spread: zone": "[0 4 0 0 4]",
		"standby_on: [[m1, m2], [m3, m4]]":             "[0 4 4 0 0]",
		"standby_on: [[m1, m2, m3, m4]], spares: 2":    "[0 4 4 0 0]",
	} {
		f := newFarm(t, "copies: 8, on: [m0], standby: 1, "+rules)
		f.set("m3/1", "m4/1")
		f.ask("rebalance")
		if got := fmt.Sprint(f.running(app.Standby)); got != want {
			t.Errorf("%s: standbys %s, want %s", rules, got, want)
		}
	}
}

func TestAGroupRebalancesItselfAfterARollingRestart(t *testing.T) {
	long.Test(t)
	f := newFarm(t, "copies: 64, standby: 1, rebalance_after: 1m")
	f.set("m3/1", "m4/1")
	for _, name := range farmNames {
		f.set(name + "/1 left")
		f.set(name + "/2")
	}
	f.watch()
	if f.pass(59 * time.Second); f.mostMoving > 0 || f.running(app.Active)[4] > 0 {
		t.Errorf("units move early: %v", f.running(app.Active))
	}
	if f.pass(time.Second); f.mostMoving > 3 {
		t.Errorf("%d units move at once", f.mostMoving)
	}
	f.wantEven()
	f.watch()
	if f.pass(time.Hour); f.mostMoving > 0 {
		t.Error("a balanced group moves")
	}
}

func TestAnAutomaticRebalanceHoldsBack(t *testing.T) {
	for name, c := range map[string]struct {
		do          func(*farm)
		activations int
	}{
		"locked":   {do: func(f *farm) { f.ask("lock g") }},
		"paused":   {do: func(f *farm) { f.ask("pause") }},
		"flapping": {do: func(f *farm) { f.set("m3/1 suspect"); f.set("m3/1") }},
		"failing":  {do: func(f *farm) { f.broken = "m3" }, activations: 2 * 3}, // one budget of units goes there and back
	} {
		f := newFarm(t, "copies: 24, rebalance_after: 1m")
		f.set("m3/1")
		f.pass(30 * time.Second)
		c.do(f)
		if f.pass(30 * time.Second); f.activations > c.activations || fmt.Sprint(f.running(app.Active)) != "[8 8 8 0 0]" {
			t.Errorf("%s: %d activations, actives %v", name, f.activations, f.running(app.Active))
		}
	}
}

func TestReplacementsStartFirst(t *testing.T) {
	const group = "standby: 2, floor: 2, on: "
	change := func(f *farm) { f.follow(mustParse(farmSpec(group + "[m2, m3, m4]"))); f.pass(0) }
	for name, c := range map[string]struct {
		on   string
		do   func(*farm)
		want string
	}{
		"on changes":          {"[m0, m1, m2]", change, "[m2 m3 m4]"},
		"the active stays":    {"[m2, m1, m0]", change, "[m2 m3 m4]"},
		"a replacement fails": {"[m0, m1, m2]", func(f *farm) { f.broken = "m3"; change(f) }, "[m2 m4]"},
		"none is there":       {"[m0, m1, m2]", func(f *farm) { f.set("m3/1 left", "m4/1 left"); change(f) }, "[m0 m2]"},
		"they come late":      {"[m2, m1, m0]", func(f *farm) { f.set("m3/1 left", "m4/1 left"); change(f); f.set("m3/2", "m4/2") }, "[m2 m3 m4]"},
		"standbys drain":      {"[m0, m1, m2, m3, m4]", func(f *farm) { f.ask("drain member=m1", "drain member=m2") }, "[m0 m3 m4]"},
		"all three drain":     {"[m0, m1, m2, m3, m4]", func(f *farm) { f.ask("drain member=m0", "block member=m1", "bar g member=m2") }, "[m3 m4]"},
	} {
		f := newFarm(t, group+c.on)
		f.set("m3/1", "m4/1")
		if c.do(f); f.fewest < 2 || fmt.Sprint(f.holders()) != c.want {
			t.Errorf("%s: it fell to %d copies and ends on %v, want %s", name, f.fewest, f.holders(), c.want)
		}
	}
}

func TestADrainWithoutAReplacementEnds(t *testing.T) {
	f := newFarm(t, "standby: 2, floor: 2")
	if w := f.ask("drain member=m0", "drain member=m1"); w.State != model.Done || fmt.Sprint(f.holders()) != "[m2]" {
		t.Errorf("%+v, on %v", w, f.holders())
	}
}
