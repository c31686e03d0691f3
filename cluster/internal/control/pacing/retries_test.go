package pacing

import (
	"testing"
	"time"
)

func TestRetriesBeyondABurstTakeTurns(t *testing.T) {
	var r Retries
	for _, now := range []time.Time{time.Unix(0, 0), time.Unix(3600, 0)} {
		for n := 1; n <= 1000; n++ {
			if got, want := r.Reserve(now).Sub(now), time.Duration(max(0, n-64))*50*time.Millisecond; got != want {
				t.Fatalf("unit %d waits %v, want %v", n, got, want)
			}
		}
	}
}
