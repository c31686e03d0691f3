package program

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

var idle = actor.PropsFromFunc(func(actor.Context) {})

func withGroups(groups ...Group) Program { return Program{Cluster: "switch", Groups: groups} }

// A change of this text is a new version for every cluster that runs without a file.
func TestTheSpecificationOfPairsAndPoolsIsFrozen(t *testing.T) {
	const production = `cluster: switch
member_types:
  server: {open: true, votes: true}
  bill: {open: true, thin: true}
  worker: {open: true, thin: true}
applications:
  billing: {on_stop_failure: hold}
  clock: {on_stop_failure: hold}
  lines: {on_stop_failure: hold}
groups:
  - {name: billing, types: [bill, worker], run: [billing], standby: 1}
  - {name: clock, types: [server], run: [clock], standby: 1}
  - {name: lines, placement: ssd, pool: {active: 3, spare: 1, run: [lines]}}
`
	p := withGroups(Pool("lines", 3, 1, idle).PlacedBy("ssd"), Pair("billing", idle).On("worker", "bill", "bill"), Pair("clock", app.Props("", idle)).On("server"))
	p.Setup = func(context.Context, *node.Config) error { return errors.New("printing needs no setup") }
	for args, want := range map[string]string{
		"--print-spec":                   production,
		"--print-spec --discovery local": strings.Replace(production, "types: [bill, worker]", "on: [[bill, worker], server]", 1),
	} {
		if status, text, stderr := p.try(t, strings.Fields(args)...); status != 0 || text != want {
			t.Errorf("%s: %d, %s\n%s", args, status, stderr, text)
		}
	}
}

func TestAReleaseAddsGroupsAndResizesNone(t *testing.T) {
	pair, pool := Pair("billing", idle).On("bill"), Pool("lines", 3, 1, idle)
	current, err := spec.Parse(withGroups(pair, pool).derived("switch"))
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range []struct {
		next Program
		want string
	}{
		{withGroups(pool, pair, Pair("radio", idle).On("mast")), "<nil>"},
		{withGroups(pool), "lacks the group billing"},
		{withGroups(pair, Pool("lines", 2, 1, idle)), "--apply-file"},
		{withGroups(pair.On("worker"), pool), "--apply-file"},
		{Program{Groups: []Group{pool}, Apps: app.Registry{"billing": nil}}, "--apply-file"},
	} {
		if got := fmt.Sprint(c.next.mayReplace(current)); !strings.Contains(got, c.want) {
			t.Errorf("release %d: %s, want %q", i, got, c.want)
		}
	}
}

func TestAFailedSetupStartsNothing(t *testing.T) {
	p := withGroups(Pair("billing", idle).PlacedBy("ssd"))
	if status, _, stderr := p.try(t, "--name", "a1", "--memory"); status != 2 || !strings.Contains(stderr, `billing is PlacedBy("ssd")`) {
		t.Errorf("without the placement function: %d %q", status, stderr)
	}
	p.Setup = func(_ context.Context, member *node.Config) error {
		return errors.New("no database for " + member.Name)
	}
	if status, _, stderr := p.try(t, "--name", "a1", "--memory"); status != 1 || stderr != "tally: setup: no database for a1\n" {
		t.Errorf("%d %q", status, stderr)
	}
}
