package health

import (
	"fmt"
	"time"
)

// Rules say how often instances are checked, and when one counts as broken.
type Rules struct {
	Interval time.Duration // between two checks; 5 s
	Timeout  time.Duration // for Health to answer; 2 s, or Interval if that is shorter. No check begins while another is within its timeout
	Failures int           // in a row, until the instance is broken; 3, and for a message that takes long as many as outlast a failover
	Grace    time.Duration // for a first success, before failures count; 10 s
	// Always is for instances without Health too. Only their Receive is watched.
	Always bool

	followsTiming bool // Failures is the default
}

// The defaults of Rules.
const (
	DefaultInterval = 5 * time.Second
	DefaultTimeout  = 2 * time.Second
	DefaultFailures = 3
	DefaultGrace    = 10 * time.Second
)

func (r Rules) filled() Rules {
	if r.Interval <= 0 {
		r.Interval = DefaultInterval
	}
	if r.Timeout <= 0 {
		r.Timeout = min(DefaultTimeout, r.Interval)
	}
	if r.Failures <= 0 {
		r.Failures = DefaultFailures
		r.followsTiming = true
	}
	if r.Grace <= 0 {
		r.Grace = DefaultGrace
	}
	return r
}

// HangAfter returns the least time in which the checks find that a message hangs.
func (r Rules) HangAfter() time.Duration {
	r = r.filled()
	return time.Duration(r.Failures-1)*r.Interval + r.Timeout
}

// outlasting returns the rules with enough Failures to let a message take that long.
func (r Rules) outlasting(hang time.Duration) Rules {
	if missing := hang - r.HangAfter(); missing > 0 {
		r.Failures += int((missing + r.Interval - 1) / r.Interval)
	}
	return r
}

// A tally is what the checks of one instance have shown since it entered its role.
type tally struct {
	graceEnds time.Time
	well      bool          // a check has succeeded
	wellFor   time.Duration // from the start to the latest such check
	failed    int           // checks in a row
}

// A BrokenError says that an instance has failed too many checks in a row.
type BrokenError struct {
	Checks  int
	Last    error         // why the last one failed
	WellFor time.Duration // from its start to the last check that succeeded
}

func (e *BrokenError) Error() string {
	if e.Checks == 1 {
		return fmt.Sprintf("not well: %v", e.Last)
	}
	return fmt.Sprintf("not well in %d checks in a row: %v", e.Checks, e.Last)
}

// Unwrap returns why the last check failed.
func (e *BrokenError) Unwrap() error { return e.Last }

// take adds the result of a check that began at a given time. It returns an error once the instance counts as broken.
func (t *tally) take(rules *Rules, began time.Time, result error) error {
	switch {
	case result == nil:
		t.well, t.failed, t.wellFor = true, 0, began.Sub(t.graceEnds)+rules.Grace
		return nil
	case !t.well && began.Before(t.graceEnds):
		return nil
	}
	if t.failed++; t.failed < rules.Failures {
		return nil
	}
	return &BrokenError{Checks: t.failed, Last: result, WellFor: t.wellFor}
}
