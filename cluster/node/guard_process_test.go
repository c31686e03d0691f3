//go:build process && linux

package node_test

import (
	"errors"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/links/remoting"
)

// longLease is so long that what has waited for it shows, however busy the machine is.
const longLease = "timing: {lease: 6s, start_after: 8s}"

// TestASafeGroupFailsOverAtOnceWhenItsMemberIsKilled, and never before: the judge hears every act. Every third time somebody else has the port
// of the dead at once, and takes connections without a word, which looks as if it lived.
func TestASafeGroupFailsOverAtOnceWhenItsMemberIsKilled(t *testing.T) {
	c := newCluster(t, layout{timing: longLease})
	var outages []time.Duration
	for round := range 30 {
		before := c.judge.holds()
		c.kill(before.Member)
		var thief net.Listener
		if round%3 == 2 {
			thief, _ = net.Listen("tcp", c.addrs[before.Member]) // whoever else has it meanwhile does as well
		}
		c.await("taken over", func() string {
			if c.judge.holds().Epoch > before.Epoch {
				return ""
			}
			return "acts of " + other(before.Member)
		})
		before = c.judge.spells()[round]
		after := c.judge.holds()
		if outages = append(outages, after.At-before.last); after.At >= before.until {
			t.Errorf("round %d: the lease was waited for: %v after %v", round, after, before)
		}
		if thief != nil {
			thief.Close()
		}
		c.start(before.Member)
		c.settle(after.Member)
	}
	slices.Sort(outages)
	t.Logf("outages: p50 %v, p90 %v, max %v", outages[15], outages[27], outages[29])
}

// TestAFalseWordOfAnEndMovesNothing: somebody who is no guard says that the active has ended.
func TestAFalseWordOfAnEndMovesNothing(t *testing.T) {
	c := newCluster(t, layout{timing: longLease})
	before := c.judge.holds()
	liar, err := remoting.NewAsker(remoting.Config{Name: before.Member, Cluster: "test"})
	if err != nil {
		t.Fatal(err)
	}
	incarnation := c.says(before.Member).Incarnation
	for _, name := range names {
		for _, secret := range []string{"guess", remoting.SealOf("guess")} {
			if err := liar.TellEnded(t.Context(), c.addrs[name], incarnation, secret); !errors.Is(err, remoting.ErrNotBelieved) {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
	time.Sleep(startAfter)
	c.unmoved(before, "somebody lies")
}
