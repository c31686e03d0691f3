package program

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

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
  billing: {stop_timeout: 1m7s}
  clock: {stop_timeout: 1m7s}
  lines: {stop_timeout: 1m7s}
groups:
  - {name: billing, types: [bill, worker], run: [billing], standby: 1, rebalance_after: never}
  - {name: clock, types: [server], run: [clock], standby: 1, rebalance_after: never}
  - {name: lines, placement: ssd, pool: {active: 3, spare: 1, run: [lines]}}
`
	p := withGroups(Pool("lines", 3, 1, idle).PlacedBy("ssd"), Pair("billing", idle).On("worker", "bill", "bill"), Pair("clock", app.Props("", idle)).On("server"))
	p.Setup = func(context.Context, *node.Config) error { return errors.New("printing needs no setup") }
	for args, want := range map[string]string{
		"--print-spec":                   production,
		"--print-spec --discovery local": strings.Replace(production, "types: [bill, worker]", "on: [[bill, worker], server]", 1),
	} {
		if status, text, stderr := p.try(t, strings.Fields(args)...); status != 0 || text != want+lenientLine {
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

func TestTheOptionsOfGroupsAreDerived(t *testing.T) {
	meter := App("meter", idle).HangAfter(time.Minute)
	p := withGroups(Pair("a", idle).With(meter).StartTimeout(time.Minute).Warm(), Pair("b", idle).With(meter).Hold().Balanced(),
		Singleton("c", idle).HangAfter(Never), EachMember("d", idle).On("worker"))
	const want = `applications:
  a: {stop_timeout: 1m7s, start_timeout: 1m0s}
  b: {on_stop_failure: hold}
  c: {stop_timeout: 1m10s}
  d: {stop_timeout: 1m7s}
  meter: {stop_timeout: 2m30s, check: {interval: 24s, timeout: 12s}}
groups:
  - {name: a, run: [a, meter], standby: 1, rebalance_after: never}
  - {name: b, run: [b, meter], standby: 1}
  - {name: c, run: [c], rebalance_after: never}
  - {name: d, types: [worker], each_member: [d]}
`
	if _, text, stderr := p.try(t, "--print-spec"); !strings.HasSuffix(text, want+lenientLine) {
		t.Errorf("%s%s", stderr, text)
	}
	if status, _, stderr := p.try(t, "--print-spec", "--discovery", "local"); status != 0 {
		t.Errorf("in development: %s", stderr)
	}
}

func TestEditChangesTheDerivedSpecification(t *testing.T) {
	plain := withGroups(Pair("billing", idle))
	p := plain
	p.Edit = func(s *spec.Spec) {
		s.Timing.Settle = spec.Duration(time.Minute)
		s.Groups[0].Failover = spec.Manual
	}
	edited, err := p.Spec()
	if err != nil {
		t.Fatal(err)
	}
	founded := *edited
	founded.Timing = spec.LenientTiming()
	founded.Timing.Settle = spec.Duration(time.Minute)
	_, text, _ := p.try(t, "--print-spec")
	if printed, err := spec.Parse([]byte(text)); err != nil || printed.Digest() != founded.Digest() || !strings.Contains(text, "failover: manual") {
		t.Errorf("%v\n%s", err, text)
	}
	unedited, _ := plain.Spec()
	p.Groups = append(p.Groups, Pair("radio", idle).On("mast"))
	if err := errors.Join(p.mayReplace(unedited), p.mayReplace(edited)); err != nil || plain.mayReplace(edited) == nil {
		t.Errorf("a release may add an Edit or a group, and drop no Edit: %v", err)
	}
	p.Edit = func(s *spec.Spec) { s.Groups[0].Standby = -1 }
	if status, _, stderr := p.try(t, "--print-spec"); status != 2 || !strings.Contains(stderr, "after Edit") {
		t.Errorf("%d %s", status, stderr)
	}
}

func TestTheSpecificationOf06IsReplacedOrKept(t *testing.T) {
	current, err := spec.Parse([]byte(`cluster: switch
member_types: {server: {open: true, votes: true}, worker: {open: true, thin: true}}
applications: {billing: {on_stop_failure: hold}, lines: {on_stop_failure: hold}}
groups: [{name: billing, run: [billing], standby: 1}, {name: lines, pool: {active: 3, spare: 1, run: [lines]}}]`))
	if err != nil {
		t.Fatal(err)
	}
	pair, pool := Pair("billing", idle), Pool("lines", 3, 1, idle)
	if err := withGroups(pair.HangAfter(time.Minute), pool.Hold()).mayReplace(current); err != nil {
		t.Error(err)
	}
	if kept, err := withGroups(pair.Hold().Balanced(), pool.Hold().Balanced()).Spec(); err != nil || kept.Digest() != current.Digest() {
		t.Errorf("Hold and Balanced do not keep it: %v", err)
	}
}
