package spec_test

import (
	"bytes"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/spec"
)

const nameless = `
cluster: shop
member_types: {worker: {open: true, max: 50}, web: {open: true}}
applications: {till: {}, agent: {}}
groups:
  - {name: tills, copies: 4, types: [worker], run: [till], standby: 1, spread: hall, uses: {cpu: 1}}
  - {name: agents, on: [worker], each_member: [agent]}
`

func parseOpen(t *testing.T, text string) *spec.Spec {
	t.Helper()
	s, err := spec.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestAdmittedMembersAreCandidatesAndNoPartOfTheText(t *testing.T) {
	declared := parseOpen(t, nameless)
	if warnings := declared.Lint(); len(warnings) > 0 {
		t.Errorf("warnings: %q", warnings)
	}
	effective := declared.With(map[string]spec.Member{
		"w2": {Type: "worker", Labels: map[string]string{"hall": "a", "zone": "b", "colour": "red"}}, "w1": {Type: "worker"}, "f1": {Type: "web"},
		"closed": {Type: "batch"}, "web": {Type: "worker"},
	})
	if err := effective.Validate(); err != nil {
		t.Fatal(err)
	}
	units := effective.Units().All
	if got := units[0].Tiers; !reflect.DeepEqual(got, []spec.Tier{{"w1", "w2"}}) || !units[0].Open || len(units) != 6 {
		t.Errorf("%d units, with the candidates %q", len(units), got)
	}
	if got := effective.Candidates(); !slices.Equal(got, []string{"w1", "w2"}) {
		t.Errorf("%q may vote", got)
	}
	if got := effective.FailureDomains(); !slices.Equal(got, []string{"zone", "hall"}) {
		t.Errorf("failure domains: %q", got)
	}
	if !effective.FrontEnd("web") || effective.FrontEnd("worker") {
		t.Error("only web is a front end")
	}
	text, err := effective.YAML()
	if err != nil || bytes.Contains(text, []byte("w1")) || effective.Digest() != declared.Digest() || len(spec.Compare(declared, effective)) > 0 {
		t.Errorf("admitted members are in the text (%v):\n%s", err, text)
	}
	if again := parseOpen(t, string(text)); again.Digest() != declared.Digest() || len(declared.Members) > 0 {
		t.Errorf("the specification has changed: %s", again.JSON())
	}
}

func TestBesideNamedMembersNoAdmittedOneVotes(t *testing.T) {
	s := parseOpen(t, nameless+"members: {a1: {}, b1: {type: worker}, c1: {}}")
	s = s.With(map[string]spec.Member{"w1": {Type: "worker"}, "a1": {Type: "worker"}})
	if got := s.Candidates(); !slices.Equal(got, []string{"a1", "b1", "c1"}) || s.Voters() != 3 || s.Members["a1"].Type != "" {
		t.Errorf("%q may vote, and a1 is %+v", got, s.Members["a1"])
	}
}

func TestWhoMayNotAskForAdmission(t *testing.T) {
	s := parseOpen(t, nameless+"members: {a1: {type: big}}")
	for _, c := range []struct {
		name   string
		member spec.Member
		want   string
	}{
		{"W1", spec.Member{Type: "worker"}, `name: "W1": a name may not contain`},
		{"w1", spec.Member{Type: "big"}, `type: "big": is no open type of cluster shop, which has ["web" "worker"]`},
		{"a1", spec.Member{Type: "worker"}, "is the name of a member of the specification"},
		{"big", spec.Member{Type: "worker"}, "is the name of a type"},
		{"w1", spec.Member{Type: "worker", Witness: true}, "only a named member"},
		{"w1", spec.Member{Type: "worker", Capacity: map[string]int{"cpu": -1}}, `capacity.cpu: "-1"`},
	} {
		if err := s.Admits(c.name, c.member); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s %+v: %v, want %s", c.name, c.member, err, c.want)
		}
	}
}
