package gendactest

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
)

// unscripted does something a second after the script has begun. The judge knows no cause for it.
func unscripted(do func(leader *Member)) Option {
	var once sync.Once
	return Invariant("unscripted", func(c *Cluster) error {
		once.Do(func() { do(c.run.leader()) })
		return nil
	})
}

func unscriptedWish(what model.Asked) Option {
	return unscripted(func(m *Member) {
		ctx, cancel := context.WithTimeout(context.Background(), callTime)
		defer cancel()
		_, _ = m.core.Control().Ask(ctx, model.Wish{What: what, Unit: model.Unit{Group: "till"}}) // if it fails, so does the test
	})
}

func TestTheJudgeOfLivenessFindsWhatHasNoCause(t *testing.T) {
	for kind, c := range map[string]struct {
		spec string
		wish model.Asked
	}{
		"needless stop": {pair, model.Restart},
		"outage":        {pair, model.Halt},
		"manual":        {pairWith("failover: manual"), model.Move},
	} {
		out := replay(t, c.spec, "0s kill m3 for 2s", Operations(), unscriptedWish(c.wish))
		if len(out.problems) == 0 || out.problems[0].kind != kind {
			t.Errorf("%v, want %q", out.problems, kind)
		}
	}
}

func TestAnApplicationThatFailsHasACauseOfItsOwn(t *testing.T) {
	for _, rules := range []string{"", "restarts: 0", "restart: temporary"} {
		fail := unscripted(func(m *Member) { m.run.place("active:till").ctx.Fail(errCrash) })
		text := strings.Replace(pair, "till: {}", "till: {"+rules+"}", 1)
		passes(t, text, "", Operations(), Within(2*time.Second), fail).after(t, "all is well", "till/till has stopped as active")
	}
}

const twoAddresses = `
cluster: shop
timing: {lease: 4s, start_after: 5s}
members: {m1: {}, m2: {}, m3: {}}
applications: {web: {vip: {address: 192.0.2.1}}, mail: {vip: {address: 192.0.2.2}}, db: {}}
groups:
  - {name: front, on: [m2, m1], run: [web]}
  - {name: store, on: [m2, m1], run: [db]}
  - {name: back, on: [m3], run: [mail]}
`

// TestResourcesAreFollowedAcrossVersions applies a version while the holder's lease runs on. The successor waits for it, unless the leader
// is given a false proof of the holder's end: then the judge has to object.
func TestResourcesAreFollowedAcrossVersions(t *testing.T) {
	for line, resource := range map[string]string{
		"0.1s drop-group front\n0.2s rename-app db":                             "the unit store",
		"0.1s drop-group front\n0.2s rename-group store":                        "the application db",
		"0.1s drop-group front\n0.2s move-app db back":                          "the application db",
		"0.1s drop-group store\n0.2s move-app web back":                         "the address 192.0.2.1",
		"0.1s drop-group store\n0.2s swap-vips web mail\n0.3s drop-group front": "the address 192.0.2.1",
	} {
		script := "0s kill m2 for 6s\n" + line
		passes(t, twoAddresses, script, Operations())
		out := replay(t, twoAddresses, script, unscripted(func(m *Member) { m.core.Hub().ProvenEnd(m.run.members["m2"].self) }))
		if len(out.problems) == 0 || !strings.Contains(out.problems[0].text, "holds "+resource) {
			t.Errorf("%q: %v, want two holders of %s", line, out.problems, resource)
		}
	}
}

func TestTheApplicationsOfAnActivationShareTheOriginOfItsStandby(t *testing.T) {
	standby := &stay{began: time.Second}
	standby.origin = standby
	for _, formerStays := range [][]*stay{{standby, nil}, {nil, standby}} {
		h := history{activations: map[model.Unit][]*stay{}}
		for _, before := range append(formerStays, nil) {
			s := &stay{began: time.Minute, start: app.Start{Role: app.Active, Epoch: 1}}
			if len(h.roles) == len(formerStays) { // the next activation
				s.start.Epoch++
			}
			s.origin = h.originOf(s, before)
			h.record(s)
		}
		for i, s := range h.roles {
			if (s.origin == standby) != (s.start.Epoch == 1) {
				t.Errorf("start %d, in epoch %d, has its origin at %v", i+1, s.start.Epoch, s.origin.began)
			}
		}
	}
}

// TestScriptedOperations has inputs that once gave two actives or an outage.
func TestScriptedOperations(t *testing.T) {
	const decisions, grows = 2, 3
	for name, c := range map[string]struct{ spec, script, shows string }{
		"a renamed group keeps its epoch": {pair, "0s switchover till\n1s switchover till\n2s rename-group till", "till.renamed/till starts as active"},
		"a budget is a change":            {pair, "0s budget", "the operator restores"},
		"the founder with its first file": {sites[grows], "0s add b1\n1s add c1\n5s reinstall a1 for 1s", "a1 gets a file with 1 members"},
		"a file with a longer lease":      {pair, "0s wrong-lease m2 for 1s\n3s switchover till\n4s pause m2 for 3s", "till/till starts as active on m1: failover(m2)"},
		"halt and start of a manual unit": {pairWith("failover: manual"), "0s switchover till\n16s halt till for 1s", "till/till starts as active on m2: normal"},
		"the delay holds at every loss":   {sites[decisions], "0s kill-proven b1 for 1s\n3s kill-proven b1 for 1s", "waits/web starts as active on b1"},
		"a failed stop that is confirmed": {twoAddresses, "0s fail-stop front for 9s\n0s block m2 for 4s\n2s confirm-stopped front m2", "front/web starts as active on m1"},
		"removal while one is down":       {pair, "0s kill m2 for 15s\n3s remove m3", "remove is refused"},
	} {
		t.Run(name, func(t *testing.T) { passes(t, c.spec, c.script, Operations()).after(t, "all is well", c.shows) })
	}
	t.Run("a removal is rolled back while the member stops", func(t *testing.T) {
		parsed, err := parseScript("seed 1\n370ms remove m1\n1.21s rollback\n2.284s remove m3")
		if err != nil {
			t.Fatal(err)
		}
		c := defaults([]Option{Operations(), InMemory(), Within(3 * time.Second)})
		out := play(t, c, parse(t, strings.Replace(pair, "[m1, m2]", "[m1, m3, m2]", 1)), tills(func() app.App { return slowToStop{} }), parsed)
		if len(out.problems) > 0 {
			t.Fatalf("%v\n%s", out.problems, out.timeline())
		}
		out.after(t, "m1 exits", "m1 begins")
		out.after(t, "all is well", "m3 exits")
	})
}

func TestWritesAreFoundAfterOperations(t *testing.T) {
	Run(t, parse(t, pair), tills(newTill), Operations(), Within(3*time.Second), sales(), Replay("seed 1\n1s rename-group till\n2s remove m3"))
}

func TestEveryWishHasAVerb(t *testing.T) {
	for what := model.NothingAsked + 1; ; what++ {
		if _, err := what.MarshalText(); err != nil {
			return
		}
		if !slices.Contains(slices.Collect(maps.Values(wishOf)), what) {
			t.Errorf("no script can ask for %v", what)
		}
	}
}

type slowToStop struct{ service }

func (slowToStop) Stop(*app.Context) ([]byte, error) {
	time.Sleep(3 * time.Second)
	return nil, nil
}

// TestARemovedMemberStaysWhileItHasItsVoteBack loses a voter while the instances of a removed member stop.
func TestARemovedMemberStaysWhileItHasItsVoteBack(t *testing.T) {
	s, apps := parse(t, strings.Replace(pair, "[m1, m2]", "[m1, m3, m2]", 1)), tills(func() app.App { return slowToStop{} })
	for more, stays := range map[string]bool{"": true, "6s leave m1 for 1s": false} {
		script, err := parseScript("seed 1\n0s remove m1\n1.5s kill m2 for 15s\n" + more)
		if err != nil {
			t.Fatal(err)
		}
		out := play(t, defaults([]Option{Operations(), Within(time.Second)}), s, apps, script)
		if after, _ := out.after(t, "m2 is killed", "m1 exits"); len(out.problems) > 0 || (after > 15*time.Second) != stays {
			t.Errorf("%q: m1 exits after %v: %v\n%s", more, after, out.problems, out.timeline())
		}
	}
}
