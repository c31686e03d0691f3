package spec_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

const thinShop = `
cluster: shop
member_types: {server: {open: true, votes: true}, worker: {open: true, thin: true}}
applications: {till: {}}
groups: [{name: one, run: [till]}, {name: each, each_member: [till]}, {name: some, copies: 3, run: [till]}, {name: last, copies: 2, run: [till]}]
`

func TestAThinTypeNeedsOthersToVote(t *testing.T) {
	if _, err := spec.Parse([]byte(strings.Replace(thinShop, ", votes: true", "", 1))); err == nil || !strings.Contains(err.Error(), "thin members need servers") {
		t.Errorf("without servers: %v", err)
	}
	if s := parseOpen(t, thinShop).With(map[string]spec.Member{"w1": {Type: "worker"}}); slices.Contains(s.Candidates(), "w1") {
		t.Errorf("before the first server, the candidates are %q", s.Candidates())
	}
}

func TestUnitsForOtherMembersEqualThoseMadeAnew(t *testing.T) {
	declared := parseOpen(t, thinShop)
	units := declared.Units()
	for _, names := range [][]string{{"w1", "w2"}, {"w2"}, nil} {
		admitted := map[string]spec.Member{}
		for _, name := range names {
			admitted[name] = spec.Member{Type: "worker"}
		}
		s := declared.With(admitted)
		if units = units.For(s); !reflect.DeepEqual(units.All, s.Units().All) {
			t.Fatalf("with %q: %+v", names, units.All)
		}
		for _, u := range units.All {
			if found, _ := units.Find(u.Name); found != u {
				t.Errorf("with %q, %v is found as %v", names, u.Name, found.Name)
			}
		}
		for _, name := range []model.Unit{
			{},
			{Group: "one", Copy: "1"},
			{Group: "some"},
			{Group: "some", Copy: "0"},
			{Group: "some", Copy: "01"},
			{Group: "some", Copy: "4"},
			{Group: "last", Copy: "3"},
			{Group: "last", Copy: "-9"},
			{Group: "each"},
			{Group: "each", Copy: "w3"},
		} {
			if found, is := units.Find(name); is {
				t.Errorf("with %q, %v is found as %v", names, name, found.Name)
			}
		}
	}
}
