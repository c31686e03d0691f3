package osproc

import (
	"testing"
	"time"

	"github.com/gendac/gendac/actors/plumbing/procguard"
)

// TestNoDeadlineIsToldUnderALeaseFromBeforeASuspend: the deadline is one of a clock that goes on, and what is left of such
// a lease by the other clock would move it.
func TestNoDeadlineIsToldUnderALeaseFromBeforeASuspend(t *testing.T) {
	end := time.Now().Add(time.Minute)
	if _, ok := deadline(procguard.Around{}, func() {}, func() time.Time { return end }, 0); !ok {
		t.Error("no deadline under a lease that runs")
	}
	if line, ok := deadline(procguard.Around{}, func() { end = time.Time{} }, func() time.Time { return end }, 0); ok {
		t.Errorf("told %q", line)
	}
}
