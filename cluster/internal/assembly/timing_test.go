package assembly

import (
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/spec"
)

func TestTimingAdvice(t *testing.T) {
	const ms = time.Millisecond
	for d, want := range map[genleader.Delays]string{
		{RoundTrip: ms, Write: 20 * ms, Stall: 300 * ms}:     "",
		{RoundTrip: 80 * ms, Write: 10 * ms, Stall: 50 * ms}: "",
		{RoundTrip: 150 * ms}:                                "timing: {election: 600ms, lease: 2.2s, start_after: 2.8s, clock_margin: 500ms}",
		{Write: 200 * ms}:                                    "timing: {election: 500ms, lease: 2s, start_after: 2.5s, clock_margin: 400ms}",
		{Stall: time.Second}:                                 "timing: {election: 1.6s, lease: 2.7s, start_after: 3.4s, clock_margin: 600ms}",
	} {
		_, advice := AdviseTiming(spec.DefaultTiming(), d)
		if _, got, _ := strings.Cut(advice, "needs "); got != want {
			t.Errorf("%+v: %q, want %q", d, advice, want)
		}
		s, err := spec.Parse([]byte("cluster: c\nmembers: {a: {}}\n" + want))
		if err != nil {
			t.Fatal(err)
		}
		if _, again := AdviseTiming(s.Timing, d); again != "" {
			t.Errorf("%+v: after following the advice: %s", d, again)
		}
	}
}
