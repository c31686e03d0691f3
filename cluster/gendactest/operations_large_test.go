package gendactest

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// largeSite has more than eight members with a replica, so its admissions and orders are paced, and its group can be strained.
const largeSite = `
cluster: large
timing: {election: 1600ms, heartbeat: 400ms, lease: 4s, start_after: 5s}
electorate: {max_voters: 5}
members: {a1: {}, a2: {}, a3: {}, a4: {}, b1: {}, b2: {}, b3: {}, c1: {}, c2: {}, c3: {}}
applications: {db: {}, web: {failover: fast}}
groups:
  - {name: db, copies: 6, run: [db], standby: 1}
  - {name: web, run: [web]}
`

// largeOpenSite is as large, with ten workers that found the cluster and are admitted.
const largeOpenSite = `
cluster: large
timing: {election: 1600ms, heartbeat: 400ms, lease: 4s, start_after: 5s}
electorate: {max_voters: 5}
member_types: {worker: {open: true, forget_after: 20s}}
applications: {db: {}, web: {failover: fast}}
groups:
  - {name: db, copies: 6, run: [db], standby: 1}
  - {name: web, run: [web]}
`

// largeMixedSite has named members, whose leader admits the workers.
const largeMixedSite = largeOpenSite + "members: {a1: {}, b1: {}, c1: {}}\n"

// TestOperationsInALargeCluster plays the faults and operations of TestOperations. It costs more, so it takes one seed in ten, with each
// site in turn.
func TestOperationsInALargeCluster(t *testing.T) {
	if *onlySite != "" && *onlySite != "large" {
		return
	}
	total, l := newTally(), &ledger{}
	for seed := *firstSeed; seed < *firstSeed+*seedCount; seed++ {
		if seed%10 != 1 {
			continue
		}
		c := defaults([]Option{
			Operations(), Within(12 * time.Second), Every(1500 * time.Millisecond),
			Before(l.begin), Load(2*time.Second, l.store), Invariant("dictionaries", l.holds),
		})
		c.total = total
		site := []string{largeSite, largeOpenSite, largeMixedSite}[seed/10%3]
		playSeed(t, seed, c, staffedWith(parse(t, site), map[string]int{"worker": 10}), services())
	}
	t.Log(total)
}

func TestWorkersThatOutliveAllServersDoNotWaitForTheLastServer(t *testing.T) {
	const site = `
cluster: large
timing: {election: 1600ms, heartbeat: 400ms, lease: 4s, start_after: 5s}
members: {s1: {}, s2: {}, s3: {}, s4: {}, s5: {}, s6: {}, s7: {}, s8: {}, s9: {}}
electorate: {max_voters: 9}
member_types: {worker: {open: true, thin: true, max: 2}}
applications: {till: {}}
groups: [{name: till, run: [till], on: [worker]}]
`
	script := ""
	for i, down := range []int{6, 6, 6, 6, 6, 9, 12, 15, 18} {
		script += fmt.Sprintf("5s kill s%d for %ds\n", i+1, down)
	}
	isActive := func(i Instance) bool { return i.Active }
	passes(t, site, script, Within(25*time.Second), Operations(), Invariant("active", func(c *Cluster) error {
		if since := c.Now() - c.run.opened; c.run.opened > 0 && since > 21*time.Second && !slices.ContainsFunc(c.Instances(), isActive) {
			return fmt.Errorf("nothing is active %v after the return of a majority", since-11*time.Second)
		}
		return nil
	}))
}
