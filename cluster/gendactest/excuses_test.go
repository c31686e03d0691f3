package gendactest

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

var (
	pairAndReport = strings.Replace(pair, "till: {}", "till: {}, report: {}", 1) + "  - {name: report, on: [m3], run: [report]}\n"
	needsReport   = strings.Replace(pairAndReport, "name: till,", "name: till, needs: [report],", 1)
)

// TestAnOutageIsExcusedOnlyByItsCause halts the till behind the judge's back, beside settings and events that cannot explain that.
func TestAnOutageIsExcusedOnlyByItsCause(t *testing.T) {
	for name, c := range map[string]struct{ spec, script string }{
		"a finite delay":            {pairWith("failover_delay: 2s"), "0s kill m1 for 30s"},
		"no failover, and no fault": {pairWith("failover_delay: never"), ""},
		"manual, and no fault":      {pairWith("failover: manual"), ""},
		"fewer lost than max_lost":  {pair + "max_lost: 1\n", "0s kill m3 for 30s"},
		"a need that is met":        {needsReport, ""},
		"a lock of another group":   {pairAndReport, "0s lock report for 30s"},
		"a crash on one member":     {pair, "0s crash active:till"},
	} {
		t.Run(name, func(t *testing.T) {
			out := replay(t, c.spec, c.script, Operations(), Within(20*time.Second), unscriptedWish(model.Halt))
			if len(out.problems) == 0 || out.problems[0].kind != "outage" {
				t.Errorf("%v, want an outage", out.problems)
			}
		})
	}
}

func TestAnOutageThatTheSpecificationAsksForIsExcused(t *testing.T) {
	five := strings.Replace(pair, "m3: {}", "m3: {}, m4: {}, m5: {}", 1)
	for name, c := range map[string]struct{ spec, script string }{
		"a finite delay":  {pairWith("failover_delay: 15s"), "0s kill m1 for 20s"},
		"no failover":     {pairWith("failover_delay: never"), "0s kill m1 for 15s"},
		"a need is down":  {needsReport, "0s halt report for 15s"},
		"below the pause": {strings.Replace(five, "members: [m1, m2], pair: {active: [till]}", "on: [m1, m2], run: [till]", 1) + "max_lost: 1\n", "0s kill m5 for 5s\n2s kill m1 for 25s"},
	} {
		t.Run(name, func(t *testing.T) { passes(t, c.spec, c.script, Operations(), Within(2*time.Second)) })
	}
}

// The second wish's withdrawal ends the first too. The unit then stops for a member that has just frozen.
func TestAWithdrawalEndsEqualWishes(t *testing.T) {
	for _, wish := range []string{"block m2", "drain m2", "unpermit till m2"} {
		t.Run(wish, func(t *testing.T) {
			passes(t, shopOf(tieredGroup), "0s "+wish+" for 12s\n5s "+wish+" for 1s\n5900ms pause m2 for 5s", Operations())
		})
	}
}

// The leader counts db at worker1 and moves cache away, while the order for db has yet to reach b1.
func TestAUnitCountsAtItsDestinationWhileItsOrderIsLate(t *testing.T) {
	Run(t, parse(t, thinSites[1]), services(), Operations(), Replay(`
		seed 388556851
		2.06s block active:db for 120ms
		2.068s isolate active:db for 1.72s`))
}

// db/1 makes way for db/2, which stops slowly. The verdict on that must not depend on the faults that divert db/2 afterwards.
func TestAUnitCountsAtItsDestinationThoughItsFailoverIsDiverted(t *testing.T) {
	const site = `
cluster: c
timing: {election: 1600ms, heartbeat: 400ms, lease: 4s, start_after: 5s}
members: {m1: {}, m2: {}, m3: {}, m4: {}, m5: {}}
applications: {db: {}}
groups: [{name: db, copies: 2, run: [db], standby: 1, rebalance_after: 1s}]`
	apps := app.Registry{"db": func() app.App { return slowToStop{} }}
	for name, c := range map[string]struct{ script, planted string }{
		"it arrives":        {script: "3s move db/2 m1"},
		"it is diverted":    {script: "3s move db/2 m1\n5500ms isolate m2 for 10s\n5600ms kill m2 for 10s\n7s kill m1 for 10s"},
		"nothing has moved": {script: "5600ms kill m2 for 10s\n7s kill m1 for 10s", planted: "3s move db/1 m3"},
	} {
		s, err := parseScript("seed 1\n" + c.script)
		if err != nil {
			t.Fatal(err)
		}
		options := []Option{Operations()}
		if c.planted != "" {
			options = append(options, plant(t, c.planted))
		}
		out := play(t, defaults(options), parse(t, site), apps, s)
		if !strings.Contains(out.timeline(), "db/1/db has stopped as active on m1") || (len(out.problems) > 0) != (c.planted != "") {
			t.Errorf("%s: %v\n%s", name, out.problems, out.timeline())
		} else if c.planted != "" && out.problems[0].kind != "needless stop" {
			t.Errorf("%s: got %v, want a needless stop", name, out.problems)
		}
	}
}

// The apply comes while the active stops slowly. The standby takes over by its former definition, and so is updated once, but not twice.
func TestAStandbyThatHasLostItsApplicationTakesOverByItsFormerDefinition(t *testing.T) {
	s, err := parseScript("seed 1\n1s block a1 for 30s\n2s move-app db back")
	if err != nil {
		t.Fatal(err)
	}
	slow := func() app.App { return slowToStop{} }
	apps := app.Registry{"web": slow, "db": slow, "mail": slow}
	if out := play(t, defaults([]Option{Operations()}), parse(t, sites[1]), apps, s); len(out.problems) > 0 {
		t.Fatalf("%v\n%s", out.problems, out.timeline())
	}
	out := play(t, defaults([]Option{Operations(), plant(t, "25s restart front")}), parse(t, sites[1]), apps, s)
	if len(out.problems) == 0 || out.problems[0].kind != "needless stop" {
		t.Errorf("got %v, want a needless stop:\n%s", out.problems, out.timeline())
	}
}

func siteNamed(t *testing.T, cluster string) *spec.Spec {
	return parse(t, sites[slices.IndexFunc(sites, func(site string) bool { return strings.Contains(site, "cluster: "+cluster) })])
}

func TestOnlyAStartWithinItsLeaseReplacesTheHandover(t *testing.T) {
	for want, s := range map[bool]*stay{
		true:  {runs: true, lapsed: true, ready: 1, left: 2},
		false: {runs: true, lapsed: true, ready: 3, left: 2},
	} {
		if s.hasRun() != want {
			t.Errorf("a start that returned at %v, and whose lease ended at %v, has run: %v", s.ready, s.left, !want)
		}
	}
}

// The switchover promotes a standby of the former definition, so the rollout has yet to come. Each is good for one stop.
func TestASwitchoverDoesNotUseUpAnApplyThatOvertakesIt(t *testing.T) {
	s, err := parseScript("seed 1\n0s disk-time by 20ms\n1s switchover shards/1\n1011ms reconfigure db")
	if err != nil {
		t.Fatal(err)
	}
	site := siteNamed(t, "copies")
	out := play(t, defaults([]Option{Operations()}), site, services(), s)
	if len(out.problems) > 0 || strings.Count(out.timeline(), "shards/1/db has stopped as active") < 2 {
		t.Fatalf("%v\n%s", out.problems, out.timeline())
	}
	out = play(t, defaults([]Option{Operations(), plant(t, "25s restart shards/1")}), site, services(), s)
	if len(out.problems) == 0 || out.problems[0].kind != "needless stop" {
		t.Errorf("got %v, want a needless stop:\n%s", out.problems, out.timeline())
	}
}

// The active's member is removed while the target of a move has yet to stand by. The old standby takes over, and then the move is done.
func TestARemovalDoesNotUseUpAMoveThatItOvertakes(t *testing.T) {
	const site = `
cluster: c
members: {m1: {}, m2: {}, m3: {}, m4: {}}
applications: {db: {}}
groups: [{name: db, on: [m1, m2, m3], run: [db], standby: 1}]`
	s, err := parseScript("seed 1\n1s move db m3\n1.1s remove m1")
	if err != nil {
		t.Fatal(err)
	}
	apps := app.Registry{"db": func() app.App { return slowToStandBy{} }}
	out := play(t, defaults([]Option{Operations()}), parse(t, site), apps, s)
	if len(out.problems) > 0 || !strings.Contains(out.timeline(), "starts as active on m3: takeover(m2)") {
		t.Fatalf("%v\n%s", out.problems, out.timeline())
	}
	out = play(t, defaults([]Option{Operations(), plant(t, "2.5s restart db")}), parse(t, site), apps, s)
	if len(out.problems) == 0 || out.problems[0].kind != "needless stop" {
		t.Errorf("got %v, want a needless stop:\n%s", out.problems, out.timeline())
	}
}

type slowToStandBy struct{ app.Defaults }

func (slowToStandBy) Start(_ *app.Context, s app.Start) error {
	if s.Role == app.Standby {
		time.Sleep(time.Second)
	}
	return nil
}

func TestAUnitWhoseActivesAllDieAtOnceIsDown(t *testing.T) {
	killActives := unscripted(func(leader *Member) {
		r := leader.run
		for at := time.Second; at < 20*time.Second; at += 20 * time.Millisecond {
			r.plan(r.opened+at, func() {
				if m := r.find("active:till"); m != nil {
					r.strike(fault{at: at, what: "kill", on: []string{m.Name()}, last: 500 * time.Millisecond})
				}
			})
		}
	})
	out := replay(t, fiveVoters, "", Operations(), Within(21*time.Second), killActives)
	if len(out.problems) == 0 || out.problems[0].kind != "outage" {
		t.Errorf("got %v, want an outage:\n%s", out.problems, out.timeline())
	}
}

// slowWeb has an update of web that takes longer than the allowed outage.
const slowWeb = `
cluster: shop
members: {m1: {}, m2: {}, m3: {}}
applications: {till: {}, web: {}}
groups:
  - {name: till, on: [m1], run: [till]}
  - {name: web, each_member: [web], min_healthy: 30s}
`

// TestAUnitMayWaitForEachFormerHolderOfItsApplication renames at once after the rollback, before the judge has excused the move alone.
func TestAUnitMayWaitForEachFormerHolderOfItsApplication(t *testing.T) {
	for name, script := range map[string]string{
		"moved":             "0s move-app till web\n50s rollback",
		"renamed":           "0s rename-app web",
		"moved and renamed": "0s move-app till web\n50.2s rollback\n50.6s rename-app till",
	} {
		t.Run(name, func(t *testing.T) { passes(t, slowWeb, script, Operations(), Within(60*time.Second)) })
	}
}

// TestTheRenamingOfAnApplicationExcusesNoOtherUnit halts the till behind the judge's back. The outage must be found while web updates.
func TestTheRenamingOfAnApplicationExcusesNoOtherUnit(t *testing.T) {
	out := replay(t, slowWeb, "0s rename-app web", Operations(), Within(30*time.Second), unscriptedWish(model.Halt))
	if len(out.problems) == 0 || out.problems[0].kind != "outage" || out.problems[0].at > 30*time.Second {
		t.Errorf("%v, want an outage during the update\n%s", out.problems, out.timeline())
	}
}

// TestALostOrderReachesAThinMemberWithinALease loses the excerpt with the halt in a cut that is too short to end a link.
func TestALostOrderReachesAThinMemberWithinALease(t *testing.T) {
	for _, at := range []string{"8s", "8.25s", "8.5s", "8.75s", "9s"} { // the phases of the member's repeated pulls
		t.Run(at, func(t *testing.T) {
			script := "0s move till worker1\n" + at + " isolate worker1 for 50ms\n" + at + " halt till for 500ms"
			passes(t, serversAndWorkers, script, Operations(), Within(2*time.Second))
		})
	}
}

func TestAnApplyExcusesOnlySoManyStops(t *testing.T) {
	var looks int
	restarts := Invariant("unscripted restarts", func(c *Cluster) error {
		if looks++; looks%3 != 0 || looks > 3*3 {
			return nil
		}
		ctx, cancel := context.WithTimeout(context.Background(), callTime)
		defer cancel()
		_, err := c.run.leader().core.Control().Ask(ctx, model.Wish{What: model.Restart, Unit: model.Unit{Group: "till"}})
		return err
	})
	out := replay(t, pair, "0s redefine till", Operations(), Within(12*time.Second), restarts)
	if len(out.problems) == 0 || out.problems[0].kind != "needless stop" {
		t.Errorf("%v, want a needless stop\n%s", out.problems, out.timeline())
	}
}

// The first of two commands takes effect last. Each is good for one stop, in whatever order they were given.
func TestAStopUsesTheCommandThatEndsFirst(t *testing.T) {
	late, prompt := cause{kind: moved, from: 1, to: 10}, cause{kind: moved, from: 2, to: 3}
	s := stop{judge: &judge{spent: map[voucher]time.Duration{}}, of: &stay{}, at: 2}
	for _, want := range []cause{prompt, late, {}} {
		got, _ := s.unspentCommand([]cause{late, prompt})
		if got.cause != want {
			t.Errorf("got %v, want %v", got.cause, want)
		}
		s.spent[got] = s.at
	}
}

// slowToTakeOver ignores the end of its role during a start with a handover.
type slowToTakeOver struct{ app.Defaults }

func (slowToTakeOver) Start(_ *app.Context, s app.Start) error {
	if len(s.Handover) > 0 {
		time.Sleep(time.Second)
	}
	return nil
}

func (slowToTakeOver) Stop(ctx *app.Context) ([]byte, error) {
	return []byte(ctx.Member()), nil
}

func TestAnInterruptedStartLeavesTheHandoverThatItWasGiven(t *testing.T) {
	apps := app.Registry{"till": func() app.App { return slowToTakeOver{} }, "report": newTill}
	for _, interruption := range []string{"halt till", "block m3", "leave m3"} {
		t.Run(interruption, func(t *testing.T) {
			Run(t, parse(t, shopOf(tillGroup)), apps, Replay("seed 1\n0s block m2 for 4s\n500ms "+interruption+" for 2s"), Operations(), Within(5*time.Second))
		})
	}
}

// The start on m3 returns while the leader is paused, and so long after the new order that this is no cause of the next start.
func TestAUnitGoesBackWithoutDelayFromTheLostTargetOfASwitchover(t *testing.T) {
	apps := app.Registry{"till": func() app.App { return slowToTakeOver{} }, "report": newTill}
	script := "seed 1\n0s kill m3 for 20s\n1s reorder till\n21s pause m1 for 700ms\n21600ms kill m3 for 40s"
	Run(t, parse(t, shopOf(tieredGroup+", failover_delay: never")), apps, Replay(script), Operations(), Within(5*time.Second))
}
