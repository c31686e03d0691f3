package program

import (
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/spec"
)

func TestTheSpecificationOf07IsReplaced(t *testing.T) {
	current, err := spec.Parse([]byte(`cluster: switch
member_types: {server: {open: true, votes: true}, worker: {open: true, thin: true}}
applications: {a: {stop_timeout: 30s, start_timeout: 1m}, b: {stop_timeout: 15s, check: {}}, c: {stop_timeout: 30s}}
groups: [{name: a, run: [a, b, c], standby: 1, rebalance_after: never}]`))
	if err != nil {
		t.Fatal(err)
	}
	p := withGroups(Pair("a", idle).StartTimeout(time.Minute).With(App("b", func() app.App { return nil }), App("c", idle).HangAfter(Never)))
	if err := p.mayReplace(current); err != nil {
		t.Error(err)
	}
}

func TestAnEditedSpecificationOf07IsReplaced(t *testing.T) {
	plain := func() app.App { return nil }
	p := withGroups(Pair("changed", plain).With(App("untouched", plain)))
	p.Edit = func(s *spec.Spec) {
		a := s.Applications["changed"]
		a.Check = &spec.Check{Failures: 9}
		s.Applications["changed"] = a
	}
	former, err := parse(render(p.Cluster, asOf07(p.layouts())), p.Edit)
	if err != nil {
		t.Fatal(err)
	}
	if err := p.mayReplace(former); err != nil {
		t.Error(err)
	}
}
