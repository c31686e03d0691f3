package planner_test

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// phaseOf says where a unit is, as planner.md defines it.
func phaseOf(o record.Order, members []planner.MemberFacts) string {
	up := func(m model.Member) bool {
		return slices.ContainsFunc(members, func(f planner.MemberFacts) bool { return f.Member == m && f.State == model.Up })
	}
	switch {
	case o.Active != nil && !up(o.Active.Member):
		return "lost"
	case o.Active != nil && o.Quiesce:
		return "handing-over"
	case o.Active != nil:
		return "held"
	case o.Previous != nil:
		return "ending"
	default:
		return "vacant"
	}
}

// documented reads the table of phases of planner.md. The transitions that it names must exist.
func documented(t *testing.T) map[string]bool {
	t.Helper()
	steps, source := map[string]bool{}, textOf(t, "phase.go")
	row := regexp.MustCompile("(?m)^\\| ([a-z-]+) \\|[^|]+\\| `(.+)` \\| (.+) \\|$")
	for _, cells := range row.FindAllStringSubmatch(textOf(t, "../../../../docs/internals/planner.md"), -1) {
		for name := range strings.SplitSeq(cells[2], "`, `") {
			if !strings.Contains(source, "func "+name+"(") {
				t.Errorf("phase.go has no transition %s", name)
			}
		}
		for next := range strings.SplitSeq(cells[3], ", ") {
			steps[cells[1]+" -> "+next] = true
		}
	}
	return steps
}

func textOf(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestOnlyTransitionsWriteThePhase(t *testing.T) {
	assignment := regexp.MustCompile(`(\bo|\bby|[oO]rder)\.(Active|Previous|Quiesce|Target|LostAt)(, [\w.]+)* = `)
	own, _ := filepath.Glob("*.go")
	below, _ := filepath.Glob("internal/*/*.go")
	var writers []string
	for _, path := range slices.Concat(own, below) {
		if !strings.HasSuffix(path, "_test.go") && assignment.MatchString(textOf(t, path)) {
			writers = append(writers, path)
		}
	}
	if !slices.Equal(writers, []string{"phase.go"}) {
		t.Errorf("the fields of the phase are written in %v", writers)
	}
}

// seen are the steps from phase to phase, from one plan to the next.
type seen map[string]bool

// note adds those of a plan, and remembers where the units are after it.
func (s seen) note(phases map[model.Unit]string, p planner.Whole, members []planner.MemberFacts) {
	for _, o := range p.Orders {
		was, now := phases[o.Unit], phaseOf(o, members)
		if phases[o.Unit] = now; was == "" {
			was = "vacant"
		}
		s[was+" -> "+now] = true
	}
}

// holdsTo fails unless the steps seen are exactly those of the documentation.
func (s seen) holdsTo(t *testing.T) {
	t.Helper()
	table := documented(t)
	if !maps.Equal(s, table) {
		t.Errorf("planner.md has the steps\n%q\nand the plans took\n%q", slices.Sorted(maps.Keys(table)), slices.Sorted(maps.Keys(s)))
	}
}
