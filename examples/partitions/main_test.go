package main

import (
	"testing"
	"time"

	"github.com/gendac/gendac/examples/internal/stage"
)

func TestOnlyThePairsOfTheLostMemberMayMove(t *testing.T) {
	begin := time.Now()
	before := map[string]stage.Acting{"a/1": {Member: "m1"}, "a/2": {Member: "m1"}, "a/3": {Member: "m2"}, "a/4": {Member: "m3"}}
	after := map[string]stage.Acting{
		"a/1": {Member: "m2", Since: begin.Add(2)}, "a/2": {Member: "m3", Since: begin.Add(1)},
		"a/3": {Member: "m2"}, "a/4": {Member: "m2", Since: begin.Add(3)},
	}
	if moved, last, strangers := compare(before, after, "m1"); moved != 2 || !last.Equal(begin.Add(2)) || strangers != 1 {
		t.Errorf("%d moved, the last after %v, and %d others", moved, last.Sub(begin), strangers)
	}
	if got := spread(after); got != "m2 3, m3 1" {
		t.Errorf("spread %q", got)
	}
	if got := missing(before, 4, "m1"); got != "2 pairs are not active" {
		t.Errorf("missing %q", got)
	}
	if got := missing(after, 4, "m1"); got != "" {
		t.Errorf("missing %q", got)
	}
}
