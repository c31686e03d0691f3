package planner_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/model"
)

// difference lists the lines that only one of two plans has.
func difference(a, b planner.Whole) string {
	lines := func(p planner.Whole) (all []string) {
		for _, o := range p.Orders {
			all = append(all, fmt.Sprintf("%+v", o))
		}
		for _, s := range p.Steps {
			all = append(all, s.String())
		}
		for _, alarm := range p.Alarms {
			all = append(all, fmt.Sprintf("%+v", alarm))
		}
		for _, name := range slices.SortedFunc(maps.Keys(p.Stages), model.Unit.Compare) {
			all = append(all, fmt.Sprintf("%v: %+v", name, p.Stages[name]))
		}
		return append(all, fmt.Sprintf("wake %v, withdraw %v, wishes %+v", p.Wake, p.Withdraw, p.Wishes))
	}
	var out strings.Builder
	was, is := lines(a), lines(b)
	for _, line := range was {
		if !slices.Contains(is, line) {
			out.WriteString("- " + line + "\n")
		}
	}
	for _, line := range is {
		if !slices.Contains(was, line) {
			out.WriteString("+ " + line + "\n")
		}
	}
	if out.Len() == 0 {
		fmt.Fprintf(&out, "in their order: %v and %v", a.Steps, b.Steps)
	}
	return out.String()
}
