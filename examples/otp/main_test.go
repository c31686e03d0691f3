package main

import (
	"testing"

	"github.com/gendac/gendac/examples/internal/stage"
)

func TestBillingRunsWhereAndForTheReasonThatIsExpected(t *testing.T) {
	now := stage.Acting{Member: "cp2", Start: "failover(cp1)"}
	for _, c := range []struct {
		member, start string
		met           bool
	}{
		{"cp2", "failover(cp1)", true},
		{"cp", "failover(cp", true}, // either of the two
		{"cp1", "failover(cp1)", false},
		{"cp2", "takeover(cp1)", false},
	} {
		if got := missing(now, c.member, c.start); (got == "") != c.met {
			t.Errorf("%s with %s: %q", c.member, c.start, got)
		}
	}
	if got, want := missing(stage.Acting{}, "cp1", "normal"), `billing does not run on cp1 with normal, but on "" with ""`; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
