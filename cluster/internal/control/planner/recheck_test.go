package planner

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// withoutMembers returns a planner of some units, whose only member has yet to come.
func withoutMembers(t *testing.T, units int) *Planner {
	t.Helper()
	s, err := spec.Parse(fmt.Appendf(nil, "cluster: demo\nmembers: {a1: {}}\napplications: {x: {}}\ngroups: [{name: g, copies: %d, run: [x]}]", units))
	if err != nil {
		t.Fatal(err)
	}
	return New(s, s.Units())
}

func TestAMissedWakeUpCostsASecond(t *testing.T) {
	for isOn, want := range map[bool][]int{false: {0, 0, 0, 0}, true: {0, recheckAtOnce, 0, 7}} {
		p, now := withoutMembers(t, recheckAtOnce+7), time.Unix(1e9, 0)
		p.Recheck(isOn)
		if wake := p.Plan(now).Wake; (wake == time.Second) != isOn {
			t.Errorf("rechecks: %v, and the planner wakes after %v", isOn, wake)
		}
		member := model.Member{Name: "a1", Incarnation: 1}
		p.Members(Facts{Members: []MemberFacts{{Member: member, State: model.Up}}})
		clear(p.touched) // the mistake
		var found []int
		for range want {
			now = now.Add(time.Second / 2)
			plan := p.Plan(now)
			found = append(found, len(plan.Overlooked))
			for _, c := range plan.Changes {
				p.Order(c.Order)
				p.pretend(p.named[c.Order.Unit])
			}
		}
		if !slices.Equal(found, want) {
			t.Errorf("rechecks: %v, and each half second has found %v units, want %v", isOn, found, want)
		}
		if wake := p.Plan(now).Wake; wake != 0 {
			t.Errorf("rechecks: %v, and a planner at rest wakes after %v", isOn, wake)
		}
	}
}

func TestAPlanEndsAlthoughAUnitIsTouchedForEver(t *testing.T) {
	p := withoutMembers(t, 1)
	p.plan, p.clock = &Plan{}, time.Unix(1e9, 0)
	isComplete := p.rounds(func() {
		p.round()
		p.touchAll()
	})
	p.scheduleRecheck()
	if isComplete || len(p.plan.Overlooked) != 1 || p.rechecks.next.Sub(p.clock) != time.Second {
		t.Errorf("complete: %v, overlooked: %v, next plan at %v", isComplete, p.plan.Overlooked, p.rechecks.next)
	}
}
