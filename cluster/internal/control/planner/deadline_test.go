package planner_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/model"
)

func TestAnOrderMayWaitBehindThoseOfAllUnits(t *testing.T) {
	for copies, limit := range map[int]time.Duration{10: 20 * time.Second, 3000: 26 * time.Second} {
		s := mustParse(fmt.Sprintf("cluster: c\nmembers: {a1: {}, b1: {}}\napplications: {web: {}}\ngroups: [{name: g, run: [web], copies: %d}]", copies))
		p := planner.New(s, s.Units())
		p.Members(planner.Facts{Members: []planner.MemberFacts{
			{Member: model.Member{Name: "a1", Incarnation: 1}, State: model.Up}, {Member: model.Member{Name: "b1", Incarnation: 1}, State: model.Up},
		}})
		released := func(after time.Duration) (n int) {
			plan := p.Plan(start.Add(after))
			for _, c := range plan.Changes {
				p.Order(c.Order)
			}
			for _, step := range plan.Steps {
				if strings.HasPrefix(step.What, "release") {
					n++
				}
			}
			return n
		}
		if early := released(0) + released(limit-time.Second); early != 0 {
			t.Errorf("%d units: %d are taken back before %v", copies, early, limit)
		}
		if n := released(limit); n != copies {
			t.Errorf("%d units: %d are taken back after %v without an answer", copies, n, limit)
		}
	}
}
