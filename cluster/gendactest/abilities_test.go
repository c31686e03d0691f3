package gendactest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/placement"
)

// replay plays a script once. Every application of the specification is a till.
func replay(t *testing.T, text, lines string, options ...Option) outcome {
	t.Helper()
	s, apps := parse(t, text), app.Registry{}
	for name := range s.Applications {
		apps[name] = newTill
	}
	c := defaults(append([]Option{Replay("seed 1\n" + lines), Within(time.Second)}, options...))
	scripts, err := c.scripts(s, apps)
	if err != nil {
		t.Fatal(err)
	}
	return play(t, c, s, apps, scripts[0])
}

// passes is replay for a script that must show no problem.
func passes(t *testing.T, text, lines string, options ...Option) outcome {
	t.Helper()
	out := replay(t, text, lines, options...)
	if len(out.problems) > 0 {
		t.Fatalf("%v\n%s", out.problems, out.timeline())
	}
	return out
}

// atRest runs a function once, when all is well after the faults.
func atRest(do func(*Cluster) error) Option {
	return Invariant("at rest", func(c *Cluster) error {
		if !c.Rest {
			return nil
		}
		return do(c)
	})
}

// pairWith adds fields to the group of the pair.
func pairWith(fields string) string {
	return strings.Replace(pair, "name: till,", "name: till, "+fields+",", 1)
}

func TestSixMembersInMemoryAreKilled(t *testing.T) {
	six := strings.Replace(pair, "m3: {}", "m3: {}, m4: {}, m5: {}, m6: {}", 1)
	out := passes(t, six, "0s kill m1 for 1s\n0s kill m6 for 1s", InMemory())
	if got := out.tally.String(); got != "struck: 2 kill; not struck: none" {
		t.Error(got)
	}
}

func TestAScriptedFaultThatIsNotStruckFailsTheRun(t *testing.T) {
	for script, want := range map[string]string{
		"0s kill m3 for 2s\n1s pause m3 for 1s":    "m3 is down",
		"0s kill m2 for 2s\n1s crash standby:till": "nobody is standby:till",
		"0s stall-disk m1 for 1s":                  "m1 has no disk",
	} {
		out := replay(t, pair, script, InMemory())
		if len(out.problems) != 1 || out.problems[0].kind != missed || !strings.Contains(out.problems[0].text, want) {
			t.Errorf("%q: %v, want %q", script, out.problems, want)
		}
	}
}

func TestAProofOrAFenceSavesTheLease(t *testing.T) {
	long.Test(t)
	fenced := pairWith("fence: [off]")
	for _, c := range []struct {
		spec, script string
		saves        bool
	}{
		{pair, "1s kill m1 for 3s", false},
		{pair, "1s kill-proven m1 for 3s", true},
		{pair, "0.9s isolate m1 for 3s\n1s kill-proven m1 for 3s", false},
		{fenced, "1s kill m1 for 3s", true},
		{fenced, "0s break-fence for 4s\n1s kill m1 for 3s", false},
	} {
		outage, _ := passes(t, c.spec, c.script).after(t, "m1 is killed", "till/till starts as active on m2")
		if (outage < 900*time.Millisecond) != c.saves {
			t.Errorf("%q: the outage is %v", c.script, outage)
		}
	}
}

func TestAWitnessDoesNotKeepTheLead(t *testing.T) {
	passes(t, strings.Replace(pair, "m3: {}", "a0: {witness: true}", 1), "", atRest(func(c *Cluster) error {
		if c.run.leader().Name() == "a0" {
			return errors.New("the witness leads")
		}
		return nil
	}))
}

func TestAPlacementFunctionPlaces(t *testing.T) {
	last := Placement(map[string]placement.Func{"last": func(r placement.Request) []string {
		return []string{r.Candidates[len(r.Candidates)-1].Name}
	}})
	placed := strings.Replace(pair, "members: [m1, m2], pair: {active: [till]}", "on: [m1, m2, m3], run: [till], packed: true, placement: last", 1)
	passes(t, placed, "0s kill m1 for 3s", last).after(t, "m1 begins", "till/till starts as active on m3")
}

func TestLinksHaveLatencyAndBandwidth(t *testing.T) {
	const ms = time.Millisecond
	for want, option := range map[time.Duration]Option{0: Latency(0), 80 * ms: Latency(40 * ms), 100 * ms: Bandwidth(8_000_000)} {
		passes(t, pair, "", option, atRest(func(c *Cluster) error {
			ctx, cancel := context.WithTimeout(context.Background(), callTime)
			defer cancel()
			began := time.Now()
			_, err := c.run.leader().Dict().Store(ctx, "k", make([]byte, 100_000))
			if took := time.Since(began); err == nil && (took < want || took > want+10*ms) {
				return fmt.Errorf("a write takes %v, want %v", took, want)
			}
			return err
		}))
	}
}

func TestFaultsOfLinksAndDisksHoldUpWrites(t *testing.T) {
	long.Test(t)
	for _, line := range []string{"drop-in %s for 2s", "drop-out %s for 2s", "stall-disk %s for 2s", "latency %s for 2s by 1s", "throttle %s for 2s by 1s"} {
		var writes []error // in the fault, and after it
		passes(t, pair, fmt.Sprintf("0.9s "+line+"\n0.9s "+line, "m2", "m3"), Invariant("writes", func(c *Cluster) error {
			if len(writes) == 0 || c.Rest {
				ctx, cancel := context.WithTimeout(context.Background(), 500*time.Millisecond)
				defer cancel()
				_, err := c.Members()[0].Dict().Store(ctx, "k", make([]byte, 1000))
				writes = append(writes, err)
			}
			return nil
		}))
		if len(writes) != 2 || writes[0] == nil || writes[1] != nil {
			t.Errorf("%s: %v", line, writes)
		}
	}
}
