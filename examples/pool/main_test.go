package main

import (
	"testing"

	"github.com/gendac/gendac/examples/internal/stage"
)

func TestAPoolIsCompleteWhenEachUnitHasALivingMemberOfItsOwn(t *testing.T) {
	for _, c := range []struct {
		name    string
		members []string // of crew/1, crew/2 and so on
		want    string
	}{
		{"complete", []string{"m1", "m2", "m3", "m4"}, ""},
		{"not started", []string{"m1", "m2"}, "only 2 of 4 units work"},
		{"on a lost member", []string{"m1", "m2", "m6", "m4"}, "crew/3 was on m6, which is lost"},
		{"two on one member", []string{"m1", "m2", "m3", "m1"}, "m1 works for both crew/1 and crew/4"},
	} {
		acting := map[string]stage.Acting{}
		for i, member := range c.members {
			acting["crew/"+string(rune('1'+i))] = stage.Acting{Member: member}
		}
		if got := missing(acting, "m6"); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}
