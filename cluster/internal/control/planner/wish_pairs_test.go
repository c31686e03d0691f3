package planner_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// pairSpec has two units on a1, and b1 has come later.
var pairSpec = mustParse(`
cluster: demo
members: {a1: {}, b1: {}, c1: {witness: true}}
applications: {web: {}}
groups: [{name: app, on: [[a1, b1]], copies: 2, run: [web]}]
modes: {night: []}
`)

// pairWishes are about the same units and the member that they are on. A Move goes to the other one.
var pairWishes = []model.Wish{
	{What: model.Block, Member: "a1"},
	{What: model.Drain, Member: "a1"},
	{What: model.Bar, Member: "a1", Unit: model.Unit{Group: "app"}},
	{What: model.Pause, Unit: model.Unit{Group: "app"}},
	{What: model.Lock, Unit: model.Unit{Group: "app"}},
	{What: model.Halt, Unit: model.Unit{Group: "app"}},
	{What: model.Mode, Mode: "night"},
	{What: model.Move, Member: "b1", Unit: model.Unit{Group: "app"}},
	{What: model.Restart, Unit: model.Unit{Group: "app"}},
	{What: model.Rebalance, Unit: model.Unit{Group: "app"}},
	{What: model.Clear, Unit: model.Unit{Group: "app"}},
}

// TestTwoWishesEndAsTheGuideSays: for each pair, asked one right after the other, the table of the guide says which are done.
func TestTwoWishesEndAsTheGuideSays(t *testing.T) {
	long.Test(t)
	var table strings.Builder
	table.WriteString("| first, then |")
	for _, later := range pairWishes {
		fmt.Fprintf(&table, " %v |", later.What)
	}
	table.WriteString("\n|---" + strings.Repeat("|---", len(pairWishes)) + "|\n")
	for _, earlier := range pairWishes {
		fmt.Fprintf(&table, "| **%v** |", earlier.What)
		for _, later := range pairWishes {
			fmt.Fprintf(&table, " %s |", whichIsDone(t, earlier, later))
		}
		table.WriteString("\n")
	}
	guide, err := os.ReadFile("../../../../docs/internals/planner.md")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(guide), table.String()) {
		t.Errorf("docs/internals/planner.md does not have\n%s", table.String())
	}
}

func whichIsDone(t *testing.T, earlier, later model.Wish) string {
	t.Helper()
	w := &world{spec: pairSpec, now: start, orders: map[model.Unit]record.Order{}}
	join := func(name string) {
		w.members = append(w.members, planner.MemberFacts{Member: model.Member{Name: name, Incarnation: 1}, State: model.Up})
	}
	rest := func() {
		for range 12 {
			w.plan(t)
			w.carryOut(nil, "")
		}
	}
	join("a1")
	w.plan(t)
	w.now = start.Add(3 * time.Second)
	rest()
	join("b1")
	rest()
	earlier.ID, later.ID = 1, 2
	w.wishes = []model.Wish{earlier, later}
	rest()
	done := func(id int) bool { return w.wishes[id].State == model.Done }
	if slices.ContainsFunc(w.wishes, func(w model.Wish) bool { return w.State == model.Open }) {
		t.Errorf("%v and then %v: %+v", earlier.What, later.What, w.wishes)
	}
	switch {
	case done(0) && done(1):
		return "both"
	case done(0):
		return "first"
	case done(1):
		return "second"
	default:
		return "neither"
	}
}
