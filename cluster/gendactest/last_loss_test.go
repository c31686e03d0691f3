package gendactest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/bench/long"
)

func TestTheLastLossWantsASuccessorInTime(t *testing.T) {
	for name, c := range map[string]struct{ group, planted, want string }{
		"a plain failover":              {group: tillGroup},
		"a delay is waited for":         {group: tillGroup + ", failover_delay: 8s"},
		"the successor is kept away":    {group: tillGroup, planted: "1s unpermit till m3 for 1h", want: "late failover"},
		"nothing fails over by itself":  {group: tillGroup + ", failover: manual", want: missed},
		"the unit has no other members": {group: reportGroup, want: missed},
	} {
		t.Run(name, func(t *testing.T) {
			out := replay(t, shopOf(c.group), "0s lose-minority", Operations(), Within(2*time.Second), plant(t, c.planted))
			got := ""
			if len(out.problems) > 0 {
				got = out.problems[0].kind
			}
			if hasFailedOver := strings.Contains(out.timeline(), "starts as active on m3: failover"); got != c.want || hasFailedOver != (c.want == "") {
				t.Errorf("found %q, want %q:\n%s", got, c.want, out.timeline())
			}
		})
	}
}

func TestAPowerCutComesUnderLoadAndLosesNothing(t *testing.T) {
	passes(t, pair, "0s disk-time by 20ms\n1s power-cut for 1s", Operations(), sales(), atRest(func(c *Cluster) error {
		if len(c.run.beforeCuts) == 0 || len(c.run.everybody) != 6 {
			t.Errorf("%d writes before the cut, and %d processes of three members", len(c.run.beforeCuts), len(c.run.everybody))
		}
		return nil
	}))
}

func TestAWriteThatAPowerCutMeetsMayBeLostOrKept(t *testing.T) {
	simulate(t, func(t *testing.T) {
		type fate struct{ hasReturned, isKept bool }
		fates, speed := map[fate]int{}, &diskSpeed{}
		speed.longest.Store(int64(20 * time.Millisecond))
		for range 100 {
			d, returned := &drive{speed: speed}, make(chan error, 1)
			open := d.open()
			go func() { returned <- open.Save([]genleader.Write{{State: &raftpb.HardState{}}}) }()
			time.Sleep(10*time.Millisecond + 1)
			hasReturned := len(returned) > 0
			d.lose()
			<-returned
			fates[fate{hasReturned, !d.kept.Empty()}]++
		}
		if len(fates) != 3 || fates[fate{hasReturned: true}] > 0 {
			t.Errorf("%+v, want every fate but the loss of a write that has returned", fates)
		}
	})
}

// In these seeds, the first server has been back for a minute just when another is lost.
func TestAHandoverByRankPutsOffNoFailover(t *testing.T) {
	playPayouts(t, 7000563, newTally()) // the lost member is suspected by then
	playPayouts(t, 7001835, newTally()) // the lost member still counts as up
}

func TestAFailoverIsInTimeWheneverAHandoverByRankFallsDue(t *testing.T) {
	long.Test(t)
	const site = `
cluster: c
timing: {election: 2500ms, heartbeat: 500ms, lease: 5s, start_after: 6500ms}
members: {m1: {}, m2: {}, m3: {}}
applications: {till: {}}
groups: [{name: till, copies: 3, run: [till]}]`
	for lostAt := 58 * time.Second; lostAt < 64*time.Second; lostAt += 300 * time.Millisecond {
		t.Run(lostAt.String(), func(t *testing.T) {
			passes(t, site, "0s leave m1 for 2s", atRest(func(c *Cluster) error {
				r, d := c.run, chance(uint64(lostAt), 0)
				time.Sleep(r.opened + lostAt - r.now())
				orphans := slices.DeleteFunc(r.judge.present(), func(s *stay) bool { return s.member.Name() != "m3" })
				r.loseForGood(&d, r.members["m3"])
				r.awaitSuccessors(loss{members: []string{"m3"}}, orphans)
				time.Sleep(5 * time.Second)
				if leader := r.leader().Name(); leader != "m1" {
					t.Errorf("%s still leads after the failover", leader)
				}
				return nil
			}))
		})
	}
}

// In this seed, a rollback returns to a definition that a lost unit was ordered to run, and never ran.
func TestATrialThatWasCutShortProvesNothing(t *testing.T) {
	playWallets(t, 7001365, &teller{}, newTally())
}
