package store

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

// specification is one whose groups have these names.
func specification(t testing.TB, groups ...string) *Specification {
	t.Helper()
	s := &spec.Spec{Cluster: "c", Members: map[string]spec.Member{"a1": {}, "b1": {}}, Applications: map[string]spec.Application{"x": {}}}
	for _, name := range groups {
		s.Groups = append(s.Groups, spec.Group{Name: name, Run: []string{"x"}})
	}
	if err := s.Validate(); err != nil {
		t.Fatal(err)
	}
	made, err := NewSpecification(s)
	if err != nil {
		t.Fatal(err)
	}
	return made
}

// TestVersionsOfTheSpecification: each is the next one after the one that its writer knew, the cache has the latest, feeds tell of it,
// and so many former ones are kept.
func TestVersionsOfTheSpecification(t *testing.T) {
	dict, cache := open(t)
	orders, wishes, only := cache.Feed(OnlyOrders, func() {}), cache.Feed(OnlyWishes, func() {}), cache.Feed(OnlySpecification, func() {})
	if s := cache.Specification(); s != nil {
		t.Fatalf("there is %v", s)
	}
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for n := range MaxFormer + 3 {
		next, was := specification(t, fmt.Sprintf("g%d", n)), cache.Specification()
		written(t, dict, next.Next(was, "ann", "more", at)...)
		if o := Write(t.Context(), dict, next.Next(was, "bob", "", at))[0]; !errors.Is(o.Err, gdict.ErrConflict) {
			t.Fatalf("a second version %d: %+v", n+1, o)
		}
		cache.CatchUp()
		got := cache.Specification()
		if want := (spec.Version{Number: uint64(n + 1), Digest: next.Digest, By: "ann", Why: "more", At: at}); got.Version != want || got.Spec.Digest() != next.Digest || len(got.Units.All) != 1 {
			t.Fatalf("the cache has %+v, want %+v", got, want)
		}
		if a, b, c := orders.Take(), wishes.Take(), only.Take(); a.Specification != got || b.Specification != nil || c.Specification != got {
			t.Fatalf("the feeds have %v, %v and %v", a, b, c)
		}
	}
	written(t, dict, Record{Key: formerKeys + "worker", Value: `{"Revision":"v1"}`}) // a rollout records this under the same prefix
	all := Versions(dict)
	if len(all) != MaxFormer+1 {
		t.Fatalf("%d versions", len(all))
	}
	for i, v := range all {
		n := MaxFormer + 3 - i
		s, known, err := OpenVersion(dict, v.Number)
		if !known || err != nil {
			t.Fatalf("%v: %v, %v", v, known, err)
		}
		if s.Number != uint64(n) || s.Spec.Groups[0].Name != fmt.Sprintf("g%d", n-1) {
			t.Errorf("number %d is %v with %v", i, s.Version, s.Spec.Groups)
		}
	}
}

// TestASpecificationOfManyGroupsFitsIntoItsRecord, and one that does not is refused with a reason.
func TestASpecificationOfManyGroupsFitsIntoItsRecord(t *testing.T) {
	names := make([]string, 10_000)
	for i := range names {
		names[i] = fmt.Sprintf("billing-%d", i)
	}
	for _, r := range specification(t, names...).Next(specification(t, names...), "", "", time.Now()) {
		if len(r.Value) >= gdict.DefaultMaxValue {
			t.Errorf("%s has %d bytes", r.Key, len(r.Value))
		}
	}
	s := specification(t, "g").Spec
	a := s.Applications["x"]
	a.Command, a.Env = []string{"x"}, map[string]string{}
	random := rand.New(rand.NewPCG(1, 2)) // what does not compress
	for i := range 50_000 {
		a.Env[fmt.Sprint("V", i)] = fmt.Sprintf("%x%x", random.Uint64(), random.Uint64())
	}
	s.Applications["x"] = a
	if _, err := NewSpecification(s); !errors.Is(err, ErrSpecificationTooLarge) {
		t.Errorf("error %v", err)
	}
}

// FuzzDecodeSpecification: no bytes of a peer or of a file end the process, and what is read can be written and read again.
func FuzzDecodeSpecification(f *testing.F) {
	next := specification(f, "g").Next(specification(f, "h"), "ann", "more", time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC))
	f.Add([]byte(next[0].Value))
	f.Add([]byte(next[0].Value[:len(next[0].Value)/2]))
	f.Add([]byte(`{"version":1,"spec":""}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		s, err := DecodeSpecification(data)
		if err != nil {
			return
		}
		again, err := DecodeSpecification(s.Encode())
		if err != nil || again.Version != s.Version || again.Spec.Digest() != s.Spec.Digest() {
			t.Fatalf("%v became %v: %v", s.Version, again, err)
		}
	})
}
