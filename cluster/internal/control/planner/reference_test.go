package planner_test

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// referenceExamples are the specifications of docs/reference/spec.md: the whole ones, the groups, and the example of each field of a group.
func referenceExamples(t *testing.T) (examples []string) {
	t.Helper()
	text, err := os.ReadFile("../../../../docs/reference/spec.md")
	if err != nil {
		t.Fatal(err)
	}
	blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(string(text), -1)
	head, groups, _ := strings.Cut(blocks[0][1], "groups:\n")
	for _, block := range blocks {
		example := block[1]
		if strings.HasPrefix(example, "- ") {
			example = head + "groups:\n" + example
		}
		examples = append(examples, example)
		if strings.Contains(example, "one_role: true}") {
			examples = append(examples, strings.Replace(example, "one_role: true}", "one_role: true, exclusive: true}", 1))
		}
	}
	for _, pair := range regexp.MustCompile(`(?m)^    - \{name: pair.*$`).FindAllString(string(text), -1) {
		examples = append(examples, completed("applications: {daemon: {}}\ngroups:\n"+pair))
	}
	_, table, _ := strings.Cut(string(text), "\n## `groups`\n")
	table, _, _ = strings.Cut(table, "```")
	for _, row := range regexp.MustCompile("(?m)\\| `([^|]*)` \\|$").FindAllStringSubmatch(table, -1) {
		var all []map[string]any
		if err := yaml.Unmarshal([]byte(groups+"  - {"+row[1]+"}"), &all); err != nil {
			t.Fatal(err)
		}
		maps.Copy(all[0], all[len(all)-1])
		merged, err := yaml.Dump(all[:len(all)-1])
		if err != nil {
			t.Fatal(err)
		}
		examples = append(examples, head+"groups:\n"+string(merged))
	}
	return examples
}

// TestEveryExampleOfTheReferenceLosesAMember, each member in turn. Its units go to their standbys, or else elsewhere, and other actives stay.
// When the member has returned, every unit runs with as many standbys as before, and no alarm is left of the loss.
func TestEveryExampleOfTheReferenceLosesAMember(t *testing.T) {
	long.Test(t)
	examples := referenceExamples(t)
	if len(examples) < 50 {
		t.Fatalf("only %d examples were found", len(examples))
	}
	for _, example := range examples {
		s := mustParse(strings.Replace(example, "copies: 1000", "copies: 20", 1))
		workers := map[string]spec.Member{}
		for _, open := range s.OpenTypes() {
			for _, n := range []string{"-1", "-2", "-3"} {
				workers[open+n] = spec.Member{Type: open, Capacity: map[string]int{"cpu": 64}}
			}
		}
		s = s.With(workers)
		names := slices.Sorted(maps.Keys(s.Members))
		for _, lost := range names {
			w := &world{spec: s, now: start, orders: map[model.Unit]record.Order{}}
			for _, name := range names {
				w.member(t, []string{name + "/1"})
			}
			w.rest()
			w.now = start.Add(pacing.Arrivals)
			w.rest()
			before, alarms := maps.Clone(w.orders), w.alarms()
			w.member(t, []string{lost + "/1", "dead", "safe=1s", "fenced=" + s.Groups[0].Name})
			w.rest()
			w.now = start.Add(10 * time.Second)
			w.rest()
			for _, u := range s.Units().All {
				if wrong := afterLoss(s, u, lost, before[u.Name], w.orders[u.Name]); wrong != "" {
					t.Errorf("%s is lost, and %s:\n%s%s%s", lost, wrong, show(before[u.Name]), show(w.orders[u.Name]), example)
				}
			}
			w.member(t, []string{lost + "/2"})
			for range 3 { // return_after and its like
				w.rest()
				w.now = w.now.Add(time.Hour)
			}
			w.rest()
			for _, u := range s.Units().All {
				was, is := before[u.Name], w.orders[u.Name]
				runs := is.Active != nil && is.Active.Member != model.Member{Name: lost, Incarnation: 1}
				if u.AtSpares == "" && (!runs || len(is.Standby) < len(was.Standby)) {
					t.Errorf("%s is back, and the unit is worse off than before:\n%s%s%s", lost, show(was), show(is), example)
				}
			}
			if left := w.alarms(); len(left) > len(alarms) {
				t.Errorf("%s is back, and alarms are left: %v\n%s", lost, left, example)
			}
		}
	}
}

func (w *world) alarms() []model.Alarm { return planner.Make(w.spec, w.view(), w.now).Alarms }

// afterLoss says what is wrong with a unit after the loss of a member.
func afterLoss(s *spec.Spec, u spec.Unit, lost string, was, is record.Order) string {
	g, _ := s.Group(u.Group)
	waits := g.Pinned || u.Manual || u.Exclusive && g.Copies == len(s.Members)
	switch {
	case u.AtSpares != "": // it runs only while its member is a spare
	case was.Active == nil || is.Active == nil:
		return "the unit has no active"
	case was.Active.Member.Name != lost || waits:
		if is.Epoch != was.Epoch && u.AtStandby == "" {
			return "the unit was started anew"
		}
	case is.Active.Member.Name == lost:
		return "the unit runs nowhere"
	case u.Standbys > 0 && !slices.Contains(was.Standby, is.Active.Member):
		return "the unit did not go to its standby"
	}
	return ""
}

// rest plans, and lets everybody obey, until nothing changes.
func (w *world) rest() {
	for range settleWithin {
		p := planner.Make(w.spec, w.view(), w.now)
		for _, o := range p.Orders {
			w.orders[o.Unit] = o
		}
		if w.stages = p.Stages; w.carryOut(nil, "") == "" && len(p.Steps) == 0 {
			return
		}
	}
}
