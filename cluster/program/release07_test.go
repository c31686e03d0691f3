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

func TestEditFindsTheCheckOf07(t *testing.T) {
	plain := func() app.App { return nil }
	p := withGroups(Pair("changed", plain).With(App("replaced", plain), App("untouched", plain)))
	p.Edit = func(s *spec.Spec) {
		s.Applications["changed"].Check.Failures *= 3
		a := s.Applications["replaced"]
		a.Check = &spec.Check{}
		s.Applications["replaced"] = a
	}
	member, err := p.Config(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if got := member.Spec.Applications; got["changed"].Check.Failures != 9 || got["replaced"].Check == nil || got["untouched"].Check != nil {
		t.Errorf("the applications are %+v", got)
	}
	former, err := parse(render(p.Cluster, asOf07(p.layouts())), p.Edit)
	if err != nil {
		t.Fatal(err)
	}
	if err := p.mayReplace(former); err != nil {
		t.Error(err)
	}
}
