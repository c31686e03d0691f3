//go:build process && linux

package node_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// TestAnActiveThatIgnoresItsOrderIsSucceededWhenItsLeaseIsOver: the application on a1 has ten minutes to stop, and neither returns from Stop
// nor ceases to act while the lease holds. A new version of the specification gives it five seconds with its drain. What runs goes on by the former one, and
// a1 is told to hand over to a member that has the new one. So the leader waits for 20 s (start_timeout + drain_timeout + stop_timeout + 5 s) and then
// withholds a1's lease. The judge says that two never act at once.
func TestAnActiveThatIgnoresItsOrderIsSucceededWhenItsLeaseIsOver(t *testing.T) {
	t.Parallel()
	c := newCluster(t, layout{app: safe + ", stop_timeout: 10m"})
	c.kill("a1")
	c.awaitActs("b1")
	c.running["a1"] = c.spawn(memberConfig{Name: "a1", Stubborn: true})
	c.settle("b1")
	c.switchover("b1") // a1 never leads: it has been a follower since it began

	before := c.judge.holds()
	ordered := now()
	fmt.Fprintln(c.running["w1"].In, wordHurry)
	c.await("an alarm", func() string {
		for _, alarm := range c.says("w1").Alarms {
			if strings.Contains(alarm, "a1 has not said") && strings.Contains(alarm, "its lease is not renewed") {
				return ""
			}
		}
		return "an alarm that a1 gets no more leases"
	})
	c.await("b1 to act after a1", func() string {
		if h := c.judge.holds(); h.Member != "b1" || h.Epoch <= before.Epoch {
			return "acts of b1, last are those of " + h.String()
		}
		return ""
	})
	time.Sleep(stillFor) // a1 goes on trying
	all := c.judge.spells()
	last, next := all[len(all)-2], all[len(all)-1]
	t.Logf("ordered, then %v of acts; %v between its last act and the successor's first", ms(last.last-ordered), ms(next.At-last.last))
	switch {
	case last.Member != "a1" || last.Epoch != before.Epoch || next.Member != "b1":
		t.Errorf("%v, then %v", last, next)
	case last.last-ordered < 5*time.Second:
		t.Errorf("a1 did not ignore its order: it acted for %v", last.last-ordered)
	case next.At < last.until:
		t.Errorf("%v, although the lease of %v had not ended", next, last)
	}
	select {
	case <-c.running["a1"].Ended:
		t.Error("a1 has ended: it shows nothing")
	default:
	}
}
