package gendactest

import (
	"strings"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader"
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

// In this seed, the first server has been back for a minute just when another is lost.
func TestAHandoverByRankPutsOffNoFailover(t *testing.T) { playPayouts(t, 7000563, newTally()) }

// In this seed, a rollback returns to a definition that a lost unit was ordered to run, and never ran.
func TestATrialThatWasCutShortProvesNothing(t *testing.T) {
	playWallets(t, 7001365, &teller{}, newTally())
}
