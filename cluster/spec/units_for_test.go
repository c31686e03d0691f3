package spec

import (
	"reflect"
	"testing"
)

func TestOnlyAChangeOfCandidatesCopiesTheUnits(t *testing.T) {
	s, err := Parse([]byte(`
cluster: shop
member_types: {worker: {open: true}, backup: {open: true}, web: {open: true}}
applications: {till: {}}
groups: [{name: tills, types: [worker], standby_on: [backup], standby: 1, copies: 3, run: [till]}]`))
	if err != nil {
		t.Fatal(err)
	}
	was := s.With(map[string]Member{"w1": {Type: "worker"}}).Units()
	for openType, copies := range map[string]bool{"worker": true, "backup": true, "web": false} {
		next := s.With(map[string]Member{"w1": {Type: "worker", Addr: "moved:1"}, "new": {Type: openType}})
		if got := was.For(next); (got != was) != copies || !reflect.DeepEqual(got, next.Units()) {
			t.Errorf("after a %s has come, the units are a copy: %v: %+v", openType, got != was, got.Groups()[0])
		}
	}
}
