package unit

import (
	"fmt"
	"testing"
	"time"
)

func TestADaemonThatTheTimeoutEndsHasHung(t *testing.T) {
	const left = time.Hour
	for _, c := range []struct {
		timeout, result string
		ended           time.Duration // after ActiveExit
		hung            bool
	}{
		{"1s", "timeout", 1100 * time.Millisecond, true},
		{"1s", "timeout", 950 * time.Millisecond, true}, // ExecStop= was slow to start
		{"1s", "timeout", 20 * time.Millisecond, false},
		{"1s", "exit-code", 950 * time.Millisecond, false},
		{"1min 30s", "timeout", 89500 * time.Millisecond, true},
		{"1min 30s", "timeout", 80 * time.Second, false},
		{"infinity", "timeout", time.Hour, false},
	} {
		s := status{
			"TimeoutStopUSec": c.timeout, "Result": c.result, "ExecMainCode": "2", "ExecMainStatus": "15",
			"ActiveExitTimestampMonotonic":   fmt.Sprint(left.Microseconds()),
			"ExecMainExitTimestampMonotonic": fmt.Sprint((left + c.ended).Microseconds()),
		}
		if got := s.hasHung(); got != c.hung {
			t.Errorf("%+v: hung is %t", c, got)
		}
	}
}
