package bootstrap

import (
	"testing"
	"time"
)

// foundsAt plays one round a second, and returns the second in which the process founds; -1 if it does not.
func foundsAt(round func(second int, facts *Facts) Outcome) int {
	var f Founder
	for second := range 30 {
		facts := Facts{Now: time.Unix(1000+int64(second), 0), Arbiter: true, Discovery: true}
		outcome := round(second, &facts)
		var v Verdict
		if f, v = f.Judge(facts); v.Step == Claim {
			f, v = f.Claimed(facts, outcome, "no")
		}
		if v.Step == Found {
			return second
		}
	}
	return -1
}

func TestWhenAProcessFounds(t *testing.T) {
	until := func(end int, outcome Outcome, change func(*Facts)) func(int, *Facts) Outcome {
		return func(second int, f *Facts) Outcome {
			if second >= end {
				return Won
			}
			change(f)
			return outcome
		}
	}
	const ever = 100
	for name, c := range map[string]struct {
		round func(int, *Facts) Outcome
		want  int
	}{
		"a first start":                  {until(0, Won, nil), 4},
		"discovery comes late":           {until(10, Won, func(f *Facts) { f.Discovery = false }), 14},
		"a listed process is silent":     {until(10, Won, func(f *Facts) { f.Listed = "w1" }), 14},
		"a process has another secret":   {until(ever, Won, func(f *Facts) { f.Refusal, f.Bootstrap = "no", true }), -1},
		"a cluster has answered":         {until(10, Won, func(f *Facts) { f.Cluster = true }), 18},
		"the claim of another vanishes":  {until(10, Refused, func(*Facts) {}), 14},
		"the arbiter has failed":         {until(5, Failed, func(*Facts) {}), 9},
		"a type that does not found":     {until(ever, Won, func(f *Facts) { f.Ineligible = "no" }), -1},
		"neither arbiter nor bootstrap":  {until(ever, Won, func(f *Facts) { f.Arbiter = false }), -1},
		"bootstrap":                      {until(ever, Won, func(f *Facts) { f.Arbiter, f.Bootstrap = false, true }), 0},
		"bootstrap without the right":    {until(ever, Failed, func(f *Facts) { f.Bootstrap = true }), 0},
		"bootstrap against a claim":      {until(ever, Refused, func(f *Facts) { f.Bootstrap = true }), -1},
		"bootstrap with a silent --join": {until(ever, Won, func(f *Facts) { f.Bootstrap, f.Join = true, "a:1" }), -1},
		"bootstrap beside a rival":       {until(ever, Won, func(f *Facts) { f.Bootstrap, f.Rival = true, "a:1" }), -1},
		"members return within the time": {func(second int, f *Facts) Outcome { f.Cluster = second >= 3; return Won }, -1},
	} {
		if got := foundsAt(c.round); got != c.want {
			t.Errorf("%s: it founds in second %d, want %d", name, got, c.want)
		}
	}
}
