package selection_test

import (
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/placement"
	"github.com/gendac/gendac/cluster/spec"
)

var now = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func up(name string) model.Member { return model.Member{Name: name, Incarnation: 1} }

func activeOn(name string) *record.Order {
	return &record.Order{Epoch: 1, Active: &record.Activation{Member: up(name), Epoch: 1}}
}

// newUnit returns a vacant unit whose candidates are a, b and c, all in contact with 2 cpu each. d is no candidate.
func newUnit(rules spec.Rules) *selection.Unit {
	member := spec.Member{Capacity: map[string]int{"cpu": 2}}
	roster := selection.NewRoster(map[string]spec.Member{"a": member, "b": member, "c": member, "d": member}, nil)
	roster.States = map[model.Member]model.MemberState{}
	for i := range roster.Seats {
		s := &roster.Seats[i]
		roster.States[up(s.Name)] = model.Up
		roster.Meet(s, up(s.Name))
	}
	rules.Run, rules.Tiers = []string{"web"}, []spec.Tier{{"a", "b", "c"}}
	pool := roster.Pool(&rules)
	return &selection.Unit{Pool: &pool, Roster: roster, Order: &record.Order{}, Now: now}
}

func names(members []model.Member) (all string) {
	for _, m := range members {
		all += m.Name
	}
	return all
}

// Whatever keeps a member from a place also keeps it from a failover and from a rebalance.
func TestEveryMoveIsJudgedByOneFunction(t *testing.T) {
	type unit = selection.Unit
	for code, change := range map[selection.Code]func(u *unit){
		selection.Fit:          func(*unit) {},
		selection.NotCandidate: func(u *unit) { u.Pool.ForActive.Set([][]int{{0, 2}}) },
		selection.OutOfContact: func(u *unit) { u.Roster.Meet(u.Roster.Seat("b"), model.Member{}) },
		selection.Halted:       func(u *unit) { u.Halted = true },
		selection.Leaving:      func(u *unit) { u.Roster.Seat("b").Leaving = true },
		selection.Barred:       func(u *unit) { u.Bars = []*model.Wish{{Member: "b"}} },
		selection.Blocked:      func(u *unit) { u.Roster.Seat("b").Blocked = true },
		selection.Pinned:       func(u *unit) { u.Pinned = "a" },
		selection.Paused:       func(u *unit) { u.Paused = true },
		selection.Lacks:        func(u *unit) { u.Roster.Seat("b").Missing = []string{"web"} },
		selection.CannotStart: func(u *unit) {
			u.Roster.Seat("b").Program = &record.Program{Unable: map[string]string{"web": "not found"}}
		},
		selection.Failed: func(u *unit) { u.Order.Failures, _ = selection.Count(nil, record.Failure{Member: up("b")}, now) },
		selection.NoRoom: func(u *unit) { u.Roster.Account(u.Pool, activeOn("b"), 1) },
	} {
		u := newUnit(spec.Rules{Uses: map[string]int{"cpu": 2}})
		u.Order = activeOn("a")
		change(u)
		succeeds := slices.Contains(slices.Collect(u.Successors(nil, false)), up("b"))
		got, fit := u.Judge(selection.Active, up("b")).Code, code == selection.Fit
		if goes := u.MayGo(up("b"), true); got != code || succeeds != fit || goes != fit {
			t.Errorf("want code %d: got %d, a successor: %v, a rebalance: %v", code, got, succeeds, goes)
		}
	}
}

func TestSuccessorsAreTheReadyStandbysAndThenTheLeastLoaded(t *testing.T) {
	u := newUnit(spec.Rules{Standbys: 2})
	u.Roster.Account(u.Pool, activeOn("a"), 1)
	if got := names(slices.Collect(u.Successors(nil, false))); got != "bca" {
		t.Errorf("without standbys: %s", got)
	}
	reserves := []selection.Reserve{{Member: up("b")}, {Member: up("c"), Ready: true, Lag: time.Second}, {Member: up("a"), Ready: true}}
	if got := names(slices.Collect(u.Successors(reserves, false))); got[:3] != "acb" {
		t.Errorf("with standbys: %s", got)
	}
}

func TestAFunctionNarrowsTheRankingUnlessItIsOfNoUse(t *testing.T) {
	for usable, want := range map[bool]string{true: "c", false: "abc"} {
		u := newUnit(spec.Rules{Placement: "f"})
		u.Function = func(placement.Request) ([]string, bool) { return []string{"c"}, usable }
		if got := names(slices.Collect(u.Ranking(selection.Active))); got != want {
			t.Errorf("usable %v: %s; want %s", usable, got, want)
		}
	}
}

func TestAnOutgoingStandbyStaysUntilItsReplacementIsUsable(t *testing.T) {
	for usable, want := range map[bool]string{false: "", true: "d"} {
		u := newUnit(spec.Rules{Standbys: 1})
		u.Order = activeOn("a")
		u.Order.Standby = []model.Member{up("d"), up("b")}
		reserves := []selection.Reserve{{Member: up("d"), Ready: true, Usable: true}, {Member: up("b"), Ready: usable, Usable: usable}}
		if got := names(u.Replaced(reserves)); got != want {
			t.Errorf("usable %v: %q is dropped; want %q", usable, got, want)
		}
	}
}

func TestPreemptionStopsAsLittleAsSuffices(t *testing.T) {
	u := newUnit(spec.Rules{Priority: 5, Uses: map[string]int{"cpu": 1}})
	one := map[string]int{"cpu": 1}
	tenants := map[string][]selection.Tenant{
		"a": {{ID: 1, Priority: 5, Uses: one}, {ID: 2, Priority: 5, Uses: one}},
		"b": {{ID: 3, Priority: 2, Uses: one}, {ID: 4, Priority: 1, Uses: one}},
		"c": {{ID: 5, Priority: 3, Uses: one}, {ID: 6, Priority: 0, Uses: one, Arriving: true}},
	}
	best, stop := u.Preempt(func(s *selection.Seat) []selection.Tenant { return tenants[s.Name] })
	if best == nil || best.Name != "b" || len(stop) != 1 || stop[0].ID != 4 {
		t.Errorf("%+v stop at %+v", stop, best)
	}
}

func TestASharedSpareCountsOnce(t *testing.T) {
	u := newUnit(spec.Rules{Spares: spec.Spares{Min: 2, Max: 2}})
	other := u.Roster.Pool(&spec.Rules{Spares: spec.Spares{Min: 2, Max: 2}, Tiers: []spec.Tier{{"a", "b"}}})
	if got := u.Roster.Spares([]*selection.Pool{u.Pool, &other}); !slices.Equal(got, []int{2, 1}) {
		t.Errorf("the groups have %v spares", got)
	}
}

func TestAnAutomaticRebalanceGoesToNoOlderBuild(t *testing.T) {
	build := func(version string, features ...string) *record.Program {
		return &record.Program{Version: version, Features: features}
	}
	for _, c := range []struct {
		from, to *record.Program
		goes     bool
	}{
		{build("v1.9.0"), build("v1.10.0"), true},
		{build("1.10.0"), build("1.9.0"), false},
		{build("v0.0.0-20260102000000-aaaaaaaaaaaa"), build("v0.0.0-20260101000000-bbbbbbbbbbbb"), false},
		{build("blue"), build("green"), false},
		{build("(devel)"), build("(devel)"), true},
		{build("", "x"), build(""), false},
		{build("v1.0.0"), nil, false},
	} {
		u := newUnit(spec.Rules{Standbys: 1})
		u.Order = activeOn("a")
		u.Order.Standby = []model.Member{up("c")}
		u.Roster.Seat("a").Program, u.Roster.Seat("b").Program = c.from, c.to
		if u.MayGo(up("b"), true) != c.goes || u.MayShift(up("c"), up("b"), true) != c.goes || !u.MayGo(up("b"), false) {
			t.Errorf("from %+v to %+v: want %v by itself, and always by command", c.from, c.to, c.goes)
		}
	}
}

func TestAnUnprovenProcessComesLast(t *testing.T) {
	u := newUnit(spec.Rules{Standbys: 1})
	u.Roster.Seat("a").Program = &record.Program{Unproven: true}
	if got := names(slices.Collect(u.Successors(nil, false))); got != "bca" {
		t.Errorf("the successors are %s", got)
	}
	u.Order = activeOn("c")
	first, _ := u.NextStandby(nil)
	second, _ := u.NextStandby([]model.Member{first})
	if first != up("b") || second != up("a") || u.MayGo(up("a"), false) {
		t.Errorf("the standbys are %v and %v, and a rebalance takes a: %t", first, second, u.MayGo(up("a"), false))
	}
}
