package rig

import (
	"testing"
	"time"
)

// Patience is how long a test waits for something, and how often it looks.
type Patience struct{ Within, Every time.Duration }

// Await returns when look reports ok. If it never does, the test fails with what look has seen last.
func (p Patience) Await(t testing.TB, what string, look func() (seen any, ok bool)) {
	t.Helper()
	for deadline := time.Now().Add(p.Within); ; time.Sleep(p.Every) {
		seen, ok := look()
		if ok {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("not within %v: %s\n%+v", p.Within, what, seen)
		}
	}
}

// Until is [Patience.Await] for a condition that has nothing to show.
func (p Patience) Until(t testing.TB, what string, holds func() bool) {
	t.Helper()
	p.Await(t, what, func() (any, bool) { return "", holds() })
}

// Succeeds is [Patience.Await] for an attempt that may fail.
func (p Patience) Succeeds(t testing.TB, what string, try func() error) {
	t.Helper()
	p.Await(t, what, func() (any, bool) {
		err := try()
		return err, err == nil
	})
}

// Receive returns the next value of a channel. The test fails if there is none in time.
func Receive[T any](t testing.TB, from <-chan T, within time.Duration, what string) (v T) {
	t.Helper()
	select {
	case v = <-from:
	case <-time.After(within):
		t.Fatalf("not within %v: %s", within, what)
	}
	return v
}
