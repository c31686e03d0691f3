package spec_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "github.com/gendac/gendac/bench/seeded"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

const grounds = `cluster: demo
members:
  m1: {type: worker, labels: {zone: a}, capacity: {cpu: 8}}
  m2: {type: worker, labels: {zone: b}, capacity: {cpu: 8}}
  m3: {type: edge, labels: {zone: b}}
  m4: {}
  w1: {witness: true}
applications: {x: {}, y: {failover: fast}, z: {failover: fast}}
roles: {both: [x, y]}
groups:
`

// TestAnyGroupIsTheSameInItsGeneralForm: whichever fields a group has, its general form means the same, is written and read as
// it is, and has units that can run.
func TestAnyGroupIsTheSameInItsGeneralForm(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := grounds
		for i := range rapid.IntRange(1, 3).Draw(t, "groups") {
			text += fmt.Sprintf("- {name: g%d, %s}\n", i, anyGroup(t))
		}
		s, err := spec.Parse([]byte(text))
		if err != nil {
			t.Fatalf("%v in\n%s", err, text)
		}
		general := written(t, s)
		for _, short := range []string{"types:", "members: [", "pair:", "singleton:", "pool:", "each_member:"} {
			if strings.Contains(general, short) {
				t.Fatalf("%s is left in\n%s", short, general)
			}
		}
		back, err := spec.Parse([]byte(general))
		if err != nil || !reflect.DeepEqual(back, s) || back.Digest() != s.Digest() {
			t.Fatalf("%v: it came back as\n%+v\nnot\n%+v\nfrom\n%s", err, back, s, general)
		}
		if err := s.Validate(); err != nil || !reflect.DeepEqual(back, s) {
			t.Fatalf("validated twice: %v\n%+v\nnot\n%+v", err, s, back)
		}
		s.Lint()
		checkUnits(t, s)
	})
}

// What may stand beside a form of a group. Of fields that are separated by a bar there is one at most.
const (
	anywhere   = "priority: -3;uses: {cpu: 3};"
	candidates = "on: [m2, [m4, m1]]|on: [m1, worker, edge]|types: [edge, worker]|types: [worker], on: [[m2, m1]];"
	three      = "on: [m2, [m4, m1]]|on: [m1, worker, edge]|types: [edge, worker];"
	movable    = "packed: true|packed: false|placement: mine;return_after: 1m;exclusive: true;spread: zone;failover_delay: 5s|failover_delay: never;"
	counted    = "copies: 1|copies: 12;spares: 1|spares: {min: 1, max: 3};"
	standing   = "standby_on: [m4, edge];one_role: true;"
)

var forms = []struct{ form, beside string }{
	{"run: [x]", anywhere + candidates + movable + counted},
	{"run: [both, z], standby: 1, standby_run: [z, x]", anywhere + three + movable + counted + standing},
	{"run: [x], standby: 2", anywhere + three + movable + counted + standing},
	{"pair: {active: [y, z]}", anywhere + movable + counted + standing},
	{"members: [m1, m3], pair: {active: [both], standby: [y]}", anywhere + movable + counted + standing},
	{"singleton: [y]", anywhere + three + movable},
	{"pool: {active: 3, spare: 1, run: [both]}", anywhere + three + movable},
	{"each_member: [z, y]", anywhere + three},
	{"pinned: true, run: [z]", anywhere + three},
}

func anyGroup(t *rapid.T) string {
	of := rapid.SampledFrom(forms).Draw(t, "form")
	fields := []string{of.form}
	for choices := range strings.SplitSeq(strings.TrimSuffix(of.beside, ";"), ";") {
		if rapid.Bool().Draw(t, "more") {
			fields = append(fields, rapid.SampledFrom(strings.Split(choices, "|")).Draw(t, "beside"))
		}
	}
	return strings.Join(fields, ", ")
}

func checkUnits(t *rapid.T, s *spec.Spec) {
	units := s.Units()
	seen := map[model.Unit]bool{}
	for _, u := range units.All {
		found, ok := units.Find(u.Name)
		if !ok || found != u || seen[u.Name] || u.Group != u.Name.Group {
			t.Fatalf("%v is found as %+v", u.Name, found)
		}
		seen[u.Name] = true
		members := slices.Concat(u.Tiers...)
		slices.Sort(members)
		if len(members) <= u.Standbys || slices.Contains(members, "w1") || len(slices.Compact(members)) != len(slices.Concat(u.Tiers...)) {
			t.Fatalf("%v with %d standbys may run on %v", u.Name, u.Standbys, u.Tiers)
		}
		if len(u.Run) == 0 || (u.Standbys > 0) != (len(u.Standby) > 0) || slices.ContainsFunc(u.Standby, func(app string) bool { return !slices.Contains(u.Run, app) }) {
			t.Fatalf("%v runs %v and stands by with %v", u.Name, u.Run, u.Standby)
		}
	}
	if _, ok := units.Find(model.Unit{Group: "g0", Copy: "0"}); ok {
		t.Fatal("there is a copy 0")
	}
}

// A specification can have many groups, or one with many copies. Neither may cost more than time in their number.
func BenchmarkManyGroups(b *testing.B) {
	for _, groups := range []int{1000, 10_000} {
		s := many(groups, "on: [[m1, m2, m3], m4], run: [x], standby: 1")
		b.Run(fmt.Sprintf("validate/%d", groups), func(b *testing.B) {
			for b.Loop() {
				again := s
				if err := again.Validate(); err != nil {
					b.Fatal(err)
				}
			}
		})
		b.Run(fmt.Sprintf("units/%d", groups), func(b *testing.B) { listUnits(b, s, groups) })
		text := written(b, &s)
		b.Run(fmt.Sprintf("parse/%d", groups), func(b *testing.B) {
			for b.Loop() {
				if _, err := spec.Parse([]byte(text)); err != nil {
					b.Fatal(err)
				}
			}
		})
		b.Run(fmt.Sprintf("lint/%d", groups), func(b *testing.B) {
			for b.Loop() {
				s.Lint()
			}
		})
	}
	for _, copies := range []int{1000, 10_000} {
		b.Run(fmt.Sprintf("copies/%d", copies), func(b *testing.B) { listUnits(b, many(1, fmt.Sprintf("copies: %d, run: [x]", copies)), copies) })
	}
}

func listUnits(b *testing.B, s spec.Spec, want int) {
	for b.Loop() {
		if got := len(s.Units().All); got != want {
			b.Fatalf("%d units, want %d", got, want)
		}
	}
}

func many(groups int, like string) spec.Spec {
	var text strings.Builder
	text.WriteString(grounds)
	for i := range groups {
		fmt.Fprintf(&text, "- {name: g%d, %s}\n", i, like)
	}
	s, err := spec.Parse([]byte(text.String()))
	if err != nil {
		panic(err)
	}
	return *s
}
