package assembly

import (
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/actors/plumbing/drain"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/spec"
)

// secondsIn returns the least number of seconds that a pattern finds in a supplied file.
func secondsIn(t *testing.T, file, pattern string) time.Duration {
	t.Helper()
	text, err := os.ReadFile("../../" + file)
	found := regexp.MustCompile(pattern).FindAllSubmatch(text, -1)
	if len(found) == 0 {
		t.Fatalf("%s has no %s: %v", file, pattern, err)
	}
	least := time.Hour
	for _, match := range found {
		d, _ := time.ParseDuration(string(match[1]) + "s")
		least = min(least, d)
	}
	return least
}

func TestTheDefaultsAreInOrderForBothTimings(t *testing.T) {
	for manifest, timing := range map[string]spec.Timing{"gendac.yaml": spec.DefaultTiming(), "program.yaml": spec.LenientTiming()} {
		w, lease := Waits(&spec.Spec{Timing: timing}), timing.Lease.Std()
		for _, c := range []struct {
			order           string
			shorter, longer time.Duration
		}{
			{"start_after, a failover", timing.StartAfter.Std(), w.Failover},
			{"a failover and a second, a call", w.Failover + time.Second, w.Call},
			{"a call and five seconds, a hang", w.Call + 5*time.Second, w.Hang},
			{"a call and five seconds, a start", w.Call + 5*time.Second, w.Start},
			{"a call, the longest call over HTTP", w.Call, admin.MaxCallTimeout},
			{"a call, the drain of a planned stop", w.Call, drain.DefaultTimeout},
			{"a hang and a failover, the wait in a router", w.Hang*7/5 + w.Failover, doors.LongestMove},
			{"the lease, systemd's watchdog", lease, secondsIn(t, "systemd/units/gendac.service", `(?m)^WatchdogSec=(\d+)s`)},
			{"the lease, a liveness probe", lease, secondsIn(t, "packaging/kubernetes/"+manifest, `livenessProbe.*timeoutSeconds: (\d+)`)},
		} {
			if c.shorter > c.longer {
				t.Errorf("lease %v: %s: %v is longer than %v", lease, c.order, c.shorter, c.longer)
			}
		}
	}
}

func TestTheWaitsOfATiming(t *testing.T) {
	const s = time.Second
	hangsAfter := func(limit time.Duration, command ...string) map[string]spec.Application {
		return map[string]spec.Application{"a": {Command: command, Check: &spec.Check{Interval: spec.Duration(limit * 2 / 5), Timeout: spec.Duration(limit / 5)}}}
	}
	for name, c := range map[string]struct {
		of         spec.Spec
		call, hang time.Duration
	}{
		"short":                    {spec.Spec{Timing: spec.DefaultTiming()}, 5 * s, 12 * s},
		"shorter":                  {spec.Spec{}, 5 * s, 12 * s},
		"lenient":                  {spec.Spec{Timing: spec.LenientTiming()}, 25 * s, 32 * s},
		"suggested by cpu-starved": {spec.Spec{Timing: fitness.LenientTimings()[1]}, 47 * s, 54 * s},
		"a short hang limit":       {spec.Spec{Timing: spec.LenientTiming(), Applications: hangsAfter(8 * s)}, 5 * s, 32 * s},
		"a short start timeout":    {spec.Spec{Timing: spec.LenientTiming(), Applications: map[string]spec.Application{"a": {StartTimeout: spec.Duration(15 * s)}}}, 8 * s, 32 * s},
		"a longer hang limit":      {spec.Spec{Timing: spec.LenientTiming(), Applications: hangsAfter(20 * s)}, 13 * s, 32 * s},
		"one above the default":    {spec.Spec{Timing: spec.LenientTiming(), Applications: hangsAfter(60 * s)}, 25 * s, 32 * s},
		"the check of a process":   {spec.Spec{Timing: spec.LenientTiming(), Applications: hangsAfter(8*s, "httpd")}, 25 * s, 32 * s},
	} {
		if w := Waits(&c.of); w.Call != c.call || w.Hang != c.hang {
			t.Errorf("%s: %+v", name, w)
		}
	}
}
