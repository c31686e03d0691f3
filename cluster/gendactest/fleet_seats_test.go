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
	"github.com/gendac/gendac/cluster/spec"
)

const pods = slowTiming + `
cluster: shop
member_types: {worker: {open: true}}
applications: {till: {}}
groups: [{name: till, run: [till]}]
`

// passesWith plays a script to a cluster that begins with so many workers.
func passesWith(t *testing.T, workers int, lines string, options ...Option) outcome {
	t.Helper()
	s, fleet := parse(t, pods), map[string]spec.Member{}
	for i := range workers {
		fleet[fmt.Sprint("worker", i+1)] = described(s, "worker", i)
	}
	apps := app.Registry{"till": newTill}
	c := defaults(append([]Option{Replay("seed 1\n" + lines), Within(time.Second), Operations()}, options...))
	scripts, err := c.scripts(s.With(fleet), apps)
	if err != nil {
		t.Fatal(err)
	}
	out := play(t, c, s.With(fleet), apps, scripts[0])
	if len(out.problems) > 0 {
		t.Fatalf("%d workers, %q: %v\n%s", workers, lines, out.problems, out.timeline())
	}
	return out
}

// led is an invariant: in a period of the script, some member leads.
func led(from, to time.Duration) Option {
	return Invariant("leader", func(c *Cluster) error {
		since := c.Now() - c.run.opened
		if c.run.opened > 0 && since >= from && since <= to && c.run.leader() == nil {
			return errors.New("there is no leader")
		}
		return nil
	})
}

func TestARolloutThatCrashesLeavesTheMajority(t *testing.T) {
	long.Test(t)
	for _, c := range []struct {
		workers int
		script  string
	}{
		{1, "10s crash-rollout joined1 for 1s"},
		{1, "10s crash-rollout joined1 for 9s"}, // after its probation
		{1, "10s crash-rollout joined1 for 3s\n10s crash-rollout joined2 for 3s"},
		{2, "10s crash-rollout joined1 for 3s"},
		{3, "10s crash-rollout joined1 for 3s\n10s crash-rollout joined2 for 3s\n10s crash-rollout joined3 for 3s"},
	} {
		out := passesWith(t, c.workers, c.script, led(0, time.Minute))
		if got, want := strings.Count(out.timeline(), "crashes, and is rolled back"), strings.Count(c.script, crashRollout); got != want {
			t.Errorf("%d workers, %q: %d of the newcomers had no vote:\n%s", c.workers, c.script, got, out.timeline())
		}
	}
}

func TestTheOnlyVoterWaitsForTheProbationOfItsHeir(t *testing.T) {
	for _, options := range [][]Option{nil, {InMemory()}} {
		stops := Invariant("stop", func(c *Cluster) error {
			old, heir, since := c.run.members["worker1"], c.run.members["joined1"], c.Now()-c.run.opened
			switch {
			case heir == nil:
			case since < 14*time.Second && (c.run.votes(heir) || heir.core.Ready(context.Background()) == nil):
				return errors.New("the newcomer votes, or is ready")
			case since < 14*time.Second:
				old.leave()
			case since > 22*time.Second && (old.before == nil || c.run.leader() != heir):
				return errors.New("the vote has not been passed on")
			}
			return nil
		})
		passesWith(t, 1, "10s join joined1\n25s hide joined1 for 1s", append(options, stops)...)
	}
}

func TestMembersThatAreLostOneAfterAnotherLeaveAMajority(t *testing.T) {
	long.Test(t)
	for workers := 4; workers <= 6; workers++ {
		for _, first := range []int{0, 2} {
			var script string
			for i := range workers - 2 {
				script += fmt.Sprintf("%ds isolate worker%d for %ds\n", 1+12*i, 1+first+i, 12*(workers-1-i))
			}
			last := time.Duration(12*(workers-2)) * time.Second
			passesWith(t, workers, script, led(last, last+10*time.Second))
		}
	}
}

func TestMembersThatStopTogetherKeepTheirVotes(t *testing.T) {
	long.Test(t)
	for _, workers := range []int{3, 5} {
		for late := 1; late <= workers; late += 2 {
			var script string
			for i := 1; i <= workers; i++ {
				script += fmt.Sprintf("%dms leave worker%d for %s\n", 1000+200*i, i, map[bool]string{true: "35s", false: "8s"}[i == late])
			}
			passesWith(t, workers, script, led(20*time.Second, 35*time.Second))
		}
	}
}

func TestAProcessFoundsNothingAfterDiscoveryHasForgotten(t *testing.T) {
	for _, also := range []string{"", "\n1s kill leader: for 20s", "\n1s kill worker1 for 20s\n1s kill worker2 for 20s"} {
		passesWith(t, 3, "1s forget-discovery joined1 for 15s"+also)
	}
}
