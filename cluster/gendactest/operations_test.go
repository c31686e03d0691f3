package gendactest

import (
	"flag"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/spec"
)

var (
	firstSeed = flag.Uint64("first", 1, "the first seed of TestOperations")
	seedCount = flag.Uint64("seeds", 15, "how many seeds TestOperations plays; the full check asks for more")
	onlySite  = flag.String("site", "", "TestOperations plays only the seeds of the site with this cluster name")
	brief     = flag.Bool("brief", false, "TestOperations prints one line for each seed that fails, and goes on")
	showLogs  = flag.Bool("logs", false, "TestOperations prints the members' logs of the shortest failing script; with -brief, each failing script and its timeline")
)

// seedsOfCI is how many seeds the step operations of the check plays. They strike every kind of fault.
const seedsOfCI = 130

// sites take turns, by seed. Heartbeats are most of the cost of a run, so most sites have a slow timing.
var sites = []string{
	`
cluster: defaults
members: {a1: {}, b1: {}, w1: {witness: true}}
applications: {db: {}, cache: {failover: fast}}
groups:
  - {name: db, members: [a1, b1], pair: {active: [db]}}
  - {name: cache, members: [b1, a1], pair: {active: [cache]}}
`, `
cluster: addresses
timing: {election: 1250ms, heartbeat: 250ms, lease: 2500ms, start_after: 3250ms}
members: {a1: {}, b1: {}, c1: {}}
applications: {web: {vip: {address: 192.0.2.1}}, mail: {vip: {address: 192.0.2.2}}, db: {}}
groups:
  - {name: front, members: [a1, b1, c1], pair: {active: [web, db], standby: [db]}, ordered: true}
  - {name: back, on: [b1, [a1, c1]], run: [mail], failover_delay: 4s}
`, `
cluster: decisions
timing: {election: 1600ms, heartbeat: 400ms, lease: 4s, start_after: 5s}
members: {a1: {}, b1: {}, c1: {}}
applications: {db: {}, web: {}, mail: {command: [maild]}}
groups:
  - {name: manual, members: [b1, a1, c1], pair: {active: [db]}, failover: manual}
  - {name: waits, on: [b1, c1], run: [web], failover_delay: never}
  - {name: fenced, members: [c1, a1, b1], pair: {active: [mail]}, fence: [power-off]}
`, `
cluster: grows
timing: {election: 1250ms, heartbeat: 250ms, lease: 2500ms, start_after: 3250ms}
members: {a1: {}}
applications: {db: {}}
groups:
  - {name: db, singleton: [db]}
`, `
cluster: copies
max_lost: 1
timing: {election: 1250ms, heartbeat: 250ms, lease: 2500ms, start_after: 3250ms}
electorate: {max_voters: 3}
members: {a1: {}, b1: {}, c1: {}, d1: {}}
applications: {db: {}, web: {failover: fast}}
modes: {night: [shards]}
groups:
  - {name: shards, copies: 2, run: [db], standby: 1}
  - {name: web, run: [web], needs: [shards]}
`, `
cluster: elastic
timing: {election: 1600ms, heartbeat: 400ms, lease: 4s, start_after: 5s}
electorate: {max_voters: 3}
member_types: {worker: {open: true, max: 7, forget_after: 7s}}
applications: {db: {}, web: {}}
groups:
  - {name: db, copies: 2, run: [db], standby: 1, spread: zone}
  - {name: web, each_member: [web]}
`, `
cluster: zones
timing: {election: 1600ms, heartbeat: 400ms, lease: 4s, start_after: 5s}
electorate: {max_voters: 3}
members: {a1: {labels: {zone: a}}, a2: {labels: {zone: a}}, b1: {labels: {zone: b}}, c1: {labels: {zone: c}}}
member_types: {worker: {open: true, max: 1, forget_after: 7s}}
applications: {db: {}, web: {}}
groups:
  - {name: db, members: [c1, a2, b1], pair: {active: [db]}}
  - {name: web, on: [worker, b1], run: [web]}
`,
}

// elasticVariants take turns at the elastic site: as it is, with more seats than members to fill them, and with servers.
var elasticVariants = []*strings.Replacer{
	strings.NewReplacer(),
	strings.NewReplacer("max_voters: 3", "max_voters: 5"),
	strings.NewReplacer("max_voters: 3", "max_voters: 5", "{worker: {open: true, max: 7,", "{server: {open: true, votes: true, forget_after: 7s}, worker: {open: true, max: 4,"),
}

// siteOf returns the site of a seed.
func siteOf(seed uint64) string {
	site, turn := sites[seed%uint64(len(sites))], seed/uint64(len(sites))
	if strings.Contains(site, "cluster: elastic") {
		return elasticVariants[turn%uint64(len(elasticVariants))].Replace(site)
	}
	return site
}

// A service holds its resources from its start to the end of its stop, which sometimes takes seconds.
type service struct{ app.Defaults }

func (service) Start(ctx *app.Context, _ app.Start) error {
	dawdle(ctx)
	return nil
}

func (service) Stop(ctx *app.Context) ([]byte, error) {
	if d := chance(uint64(time.Now().UnixNano()), numberOf(ctx.Instance())); ctx.Role() == app.Active {
		time.Sleep(pick(&d, []time.Duration{0, 100 * time.Millisecond, 100 * time.Millisecond, 3 * time.Second}))
	}
	return fmt.Appendf(nil, "%s epoch %d", ctx.Member(), ctx.Epoch()), nil
}

func services() app.Registry {
	newService := func() app.App { return service{} }
	return app.Registry{"db": newService, "cache": newService, "web": newService, "mail": newService}
}

// TestOperations plays seeded faults and operations. One seed in seven keeps its state in memory.
func TestOperations(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(800))
	excused = excusedShare{}
	total, l, k := newTally(), &ledger{}, &teller{}
	for seed := *firstSeed; seed < *firstSeed+*seedCount; seed++ {
		playReleases(t, seed)
		playTrees(t, seed, total)
		playForwarders(t, seed, total)
		playMail(t, seed, total)
		playRoles(t, seed, total)
		playBooks(t, seed, total)
		playPayouts(t, seed, total)
		playThin(t, seed, k, total)
		playTickets(t, seed, total)
		playForecasts(t, seed, total)
		playWallets(t, seed, k, total)
		s := parse(t, siteOf(seed))
		if *onlySite != "" && s.Cluster != *onlySite {
			continue
		}
		c := defaults([]Option{
			Operations(), Within(12 * time.Second), Every(1500 * time.Millisecond),
			Before(l.begin), Load(2*time.Second, l.store), Invariant("dictionaries", l.holds),
		})
		c.inMemory, c.total = seed/uint64(len(sites))%7 == 1, total
		playSeed(t, seed, c, s, services())
	}
	t.Logf("%v; wallets: %+v", total, k.total)
	t.Log(&excused)
	if *onlySite != "" {
		return
	}
	if *seedCount >= seedsOfCI && excused.percent() >= mostExcused {
		t.Errorf("the judge excuses too much, want under %d %%: %v", mostExcused, &excused)
	}
	if *seedCount >= 8 && k.total.Reminders == 0 {
		t.Error("no seed has had a reminder fire")
	}
	for _, what := range slices.Concat([]string{powerCut, loseMinority, "store-move", burst, reusedAddress, idleEnd, topPanics}, mishapVerbs, treeMishaps, payoutDraws, forecastOutcomes) {
		if *seedCount >= seedsOfCI && total.struck[what] == 0 {
			t.Errorf("no seed has struck %s", what)
		}
	}
	for what, kind := range kinds {
		if !kind.undrawn && total.lacks(what, *firstSeed, *seedCount, seedsOfCI) {
			t.Errorf("no seed has struck %s", what)
		}
	}
}

// withPowerCut gives the disks of a seed their speed, and cuts the power in two of three seeds. The cut comes late, since it leaves other
// faults little to strike.
func withPowerCut(s script, c *settings) script {
	if c.inMemory {
		return s
	}
	const ms = time.Millisecond
	d := chance(s.seed, numberOf(diskTime))
	s.faults = append(slices.Clone(s.faults), fault{what: diskTime, by: pick(&d, []time.Duration{3 * ms, 10 * ms, 20 * ms, 20 * ms})})
	if d.roll(3) > 0 {
		s.faults = append(s.faults, fault{at: d.between(c.within/2, c.within, ms), what: powerCut, last: d.between(50*ms, 2*time.Second, ms)})
	}
	slices.SortStableFunc(s.faults, byTime)
	return s
}

func withLastLoss(s script) script {
	s.faults = append([]fault{{what: loseMinority}}, s.faults...)
	return s
}

func playSeed(t *testing.T, seed uint64, c *settings, s *spec.Spec, apps app.Registry) {
	playScript(t, drawOperations(seed, c, s), c, s, apps)
}

func playScript(t *testing.T, script script, c *settings, s *spec.Spec, apps app.Registry) {
	atRest(excused.measure)(c)
	script = withLastLoss(withPowerCut(script, c))
	if seed := script.seed; *brief {
		out := play(t, c, s, apps, script)
		if c.total.add(out.tally); len(out.problems) > 0 {
			t.Errorf("seed %d of %s: %s: %s", seed, s.Cluster, out.problems[0].kind, out.problems[0].text)
			if *showLogs {
				t.Logf("%v\n%s", script, out.timeline())
			}
		}
	} else if f := search(t, c, s, apps, script); f != nil {
		if *showLogs {
			c.logs = t.Output()
			play(t, c, s, apps, f.script)
		}
		t.Fatal(f)
	}
}
