package gendactest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/member"
)

const slowTiming = "timing: {election: 1250ms, heartbeat: 250ms, lease: 2500ms, start_after: 3250ms}\n"

const nameless = slowTiming + `
cluster: shop
electorate: {max_voters: 3}
member_types: {worker: {open: true, forget_after: 10s}, web: {open: true}}
applications: {till: {}}
groups: [{name: till, types: [worker], run: [till], standby: 1}]
`

// voting is an invariant: at rest, these members vote, and no version has been added to the specification.
func voting(want string) Option {
	return atRest(func(c *Cluster) error {
		leader := c.run.leader()
		var names []string
		for _, m := range leader.view().Voters {
			names = append(names, m.Name)
		}
		if got, version := strings.Join(names, " "), leader.core.Specification().Number; got != want || version != 1 {
			return fmt.Errorf("%s vote, by version %d", got, version)
		}
		return nil
	})
}

func TestEveryProcessIsReplaced(t *testing.T) {
	long.Test(t)
	const script = `
1s join joined1
2s join joined2
3s join joined3
5s depart worker1
10s vanish worker2
30s depart worker3
35s vanish worker4
55s depart worker5`
	for _, options := range [][]Option{{Operations()}, {Operations(), InMemory()}} {
		l := &ledger{}
		options = append(options, Before(l.begin), Load(missEvery, l.store), Invariant("dictionaries", l.holds), voting("joined1 joined2 joined3"))
		passes(t, nameless, script, options...)
	}
}

func TestAForgottenMemberIsAdmittedAgain(t *testing.T) {
	for _, fault := range []string{"isolate", "pause", "kill"} {
		forgotten := false
		passes(t, nameless, "1s "+fault+" active:till for 20s", Operations(), Invariant("forgotten", func(c *Cluster) error {
			if leader := c.run.leader(); leader != nil && len(leader.core.Specification().Admissions.ByName) == firstFleet {
				forgotten = true
			}
			return nil
		}))
		if !forgotten {
			t.Errorf("%s: the member was never forgotten", fault)
		}
	}
}

func TestTheLeaderRenewsAClaimThatTheArbiterHasLost(t *testing.T) {
	passes(t, nameless, "1s hide leader: for 12s", Operations(), Invariant("claim", func(c *Cluster) error {
		if c.Now() < 10*time.Second {
			return c.run.arbiter.Release(context.Background())
		}
		if c.Rest && c.run.arbiter.Claim(context.Background(), member.Member{Name: "late"}) == nil {
			return errors.New("a process that reaches nobody could found a second cluster")
		}
		return nil
	}))
}

func TestALostVoterIsReplacedWithinSeconds(t *testing.T) {
	passes(t, nameless, "1s pause leader: for 11s", Operations(), Invariant("voters", func(c *Cluster) error {
		leader := c.run.leader()
		if since := c.Now() - c.run.opened; leader == nil || since < 9*time.Second { // an election, and four election times of silence
			return nil
		}
		for _, v := range leader.view().Voters {
			if !c.run.member(v.Name).well() {
				return fmt.Errorf("%s still votes", v.Name)
			}
		}
		return nil
	}))
}

func TestAVoterLeavesWhileAnotherIsLost(t *testing.T) {
	three := strings.Replace(nameless, "forget_after: 10s", "max: 3", 1)
	passes(t, three, "1s kill worker1 for 25s\n2s leave worker2 for 24s", Operations(), Invariant("majority", func(c *Cluster) error {
		if since := c.Now() - c.run.opened; since > 15*time.Second && since < 25*time.Second && c.run.leader() == nil {
			return errors.New("the member that has left has taken the majority with it")
		}
		return nil
	}))
}

func TestAdmittedMembersWorkBesideNamedVoters(t *testing.T) {
	long.Test(t)
	passes(t, nameless+"members: {a1: {}, b1: {}, c1: {}}", "1s join joined1\n2s vanish worker1\n3s kill leader: for 2s", Operations(), voting("a1 b1 c1"))
}

const nineInZones = slowTiming + `
cluster: shop
members:
  {a1: {labels: {zone: a}}, a2: {labels: {zone: a}}, a3: {labels: {zone: a}}, b1: {labels: {zone: b}}, b2: {labels: {zone: b}},
   b3: {labels: {zone: b}}, c1: {labels: {zone: c}}, c2: {labels: {zone: c}}, c3: {labels: {zone: c}}}
applications: {till: {}}
groups: [{name: till, on: [c3], run: [till]}]
`

func TestTheVotersAreSpreadOverTheZones(t *testing.T) {
	out := passes(t, nineInZones, "0s lose-zone a for 10s", Operations(), voting("a1 a2 b1 b2 c1"))
	if strings.Contains(out.timeline(), "has stopped as active") {
		t.Errorf("the loss of zone a stops a unit in zone c:\n%s", out.timeline())
	}
}

func TestVotesGoBackToAZoneThatHasReturned(t *testing.T) {
	passes(t, nineInZones, "1s leave b1 for 9s\n2s leave b2 for 9s\n3s leave b3 for 9s\n12s lose-zone a for 10s", Operations())
}

func TestAStoppingVoterPassesItsVoteOn(t *testing.T) {
	const seven = slowTiming + `
cluster: shop
members: {m1: {}, m2: {}, m3: {}, m4: {}, m5: {}, m6: {}, m7: {}}
applications: {till: {}}
groups: [{name: till, on: [m7], run: [till]}]
`
	for _, apart := range []int{8, 0} {
		out := passes(t, seven, fmt.Sprintf("1s leave m1 for 30s\n%ds leave m2 for 30s\n%ds leave m3 for 30s", 1+apart, 1+2*apart), Operations())
		if strings.Contains(out.timeline(), "has stopped as active") {
			t.Errorf("three stops %d s apart stop a unit on another member:\n%s", apart, out.timeline())
		}
	}
}

func TestARemovedMemberDoesNotComeBackToTheStatus(t *testing.T) {
	const four = slowTiming + `
cluster: shop
members: {m1: {}, m2: {}, m3: {}, m4: {}}
applications: {till: {}}
groups: [{name: till, on: [m3], run: [till]}]
`
	passes(t, four, "1s remove m4\n5s leave m1 for 1s\n10s leave m2 for 1s\n15s leave m3 for 1s", Operations(), Invariant("status", func(c *Cluster) error {
		for _, m := range c.Members() {
			if listed := m.core.Status().Members; c.Now() > 6*time.Second && m.core.Specification().Number == 2 && len(listed) != 3 {
				return fmt.Errorf("%s lists %+v", m.Name(), listed)
			}
		}
		return nil
	}))
}
