package gendactest

import (
	"context"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/spec"
)

const pairOfDatabases = `
cluster: pair
timing: {election: 1250ms, heartbeat: 250ms, lease: 2500ms, start_after: 3250ms}
members: {a1: {}, b1: {}, w1: {witness: true}}
applications: {db: {probe: {interval: 250ms}}}
groups: [{name: db, on: [a1, b1], run: [db], standby: 1, max_lag: 1s}]
`

var trioOfDatabases = strings.NewReplacer("w1: {witness: true}", "c1: {}", "[a1, b1]", "[a1, b1, c1]", "standby: 1", "standby: 2").Replace(pairOfDatabases)

func (d *database) apps() app.Registry {
	return app.Registry{"db": func() app.App { return dbServer{database: d} }}
}

func (d *database) settings(more ...Option) *settings {
	c := defaults(append([]Option{
		Operations(), Within(12 * time.Second), Every(3 * time.Second), Before(d.begin), Invariant("audit", d.holds),
		Load(writeEvery, d.write), Load(time.Second, d.operate), Load(time.Second, d.withhold),
	}, more...))
	c.ownFaults = map[string]func(*run, fault) error{"empty-data": d.strike, "old-data": d.strike}
	for what := range recordFaults {
		c.ownFaults[what] = d.strikeRecord
	}
	return c
}

// unsuited are the operations after which the cluster has no database, or has lost a copy for good.
var unsuited = []string{"drop-group", "remove", "add", "rollback"}

// drawForDatabase adds to the faults and operations of a seed those that concern data.
func drawForDatabase(seed uint64, c *settings, what *spec.Spec) script {
	s, d := drawOperations(seed, c, what), chance(seed, 5)
	s.faults = slices.DeleteFunc(s.faults, func(f fault) bool {
		return slices.Contains(unsuited, f.what) || slices.ContainsFunc(f.on, func(name string) bool { return slices.Contains(newMembers, name) })
	})
	s.faults = s.faults[:d.roll(len(s.faults)+1)]
	members := slices.Concat(what.Units().All[0].Tiers...)
	for range 1 + d.roll(3) {
		at, who := d.between(0, c.within, 10*time.Millisecond), []string{pick(&d, []string{"active:db", "active:db", "standby:db", pick(&d, members)})}
		add := func(f fault) {
			f.at += at
			s.faults = append(s.faults, f)
		}
		damage := fault{what: "old-data", on: who, by: pick(&d, []time.Duration{writeEvery, time.Second, 15 * time.Second})}
		if d.roll(3) == 0 {
			damage = fault{what: "empty-data", on: who}
		}
		switch d.roll(7) {
		case 0, 1:
			add(damage)
		case 2: // the machines lose power, and one is restored meanwhile
			for _, member := range members {
				add(fault{what: "kill", on: []string{member}, last: pick(&d, []time.Duration{time.Second, 12 * time.Second})})
			}
			damage.at, damage.on = 500*time.Millisecond, []string{pick(&d, members)}
			add(damage)
		case 3:
			add(fault{what: "crash", on: []string{"active:db"}})
			add(fault{at: d.between(0, 8*time.Second, 10*time.Millisecond), what: "kill", on: []string{"active:db"}, last: 18 * time.Second})
		case 4:
			add(fault{what: "crash", on: []string{pick(&d, []string{"active:db", "standby:db"})}})
		case 5:
			add(fault{what: "maintain", on: []string{"db"}, last: d.between(time.Second, 8*time.Second, time.Second)})
			add(measured(&d, fault{at: time.Second, what: pick(&d, []string{"leave", "kill"}), on: who}))
			if seed%3 > 0 {
				add(fault{at: 1500 * time.Millisecond, what: []string{"rename-app", "rename-group"}[seed%3-1], on: []string{"db"}})
			}
		default:
			add(fault{what: "force", on: []string{"db", pick(&d, members)}})
		}
	}
	if seed%10 == 4 { // before all that, the first primary returns alone from an older copy
		s.faults = append(s.faults,
			fault{what: "kill", on: members[:1], last: time.Second},
			fault{what: "kill", on: members[1:2], last: 12 * time.Second},
			fault{at: 500 * time.Millisecond, what: "old-data", on: members[:1], by: 15 * time.Second},
		)
	}
	if seed%10 == 8 { // or the first standby does, from a copy that is as new as the last report
		s.faults = append(s.faults,
			fault{what: "kill", on: members[1:2], last: time.Second},
			fault{what: "kill", on: members[:1], last: 12 * time.Second},
			fault{at: 500 * time.Millisecond, what: "old-data", on: members[1:2], by: writeEvery},
		)
	}
	// A server outlives its member during maintenance. Nobody stops it here, so to confirm its stop would be false.
	if slices.ContainsFunc(s.faults, func(f fault) bool { return f.what == "maintain" }) {
		s.faults = slices.DeleteFunc(s.faults, func(f fault) bool { return f.what == "confirm-stopped" })
	}
	slices.SortStableFunc(s.faults, byTime)
	return s
}

// TestOperationsOnDatabases plays a third as many seeds as TestOperations, to synchronous and asynchronous databases.
func TestOperationsOnDatabases(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(800))
	total, seeds := newTally(), max(*seedCount/3, 1)
	for seed := *firstSeed; seed < *firstSeed+seeds; seed++ {
		d := &database{synchronous: seed%2 == 0, volatile: seed%4 == 1}
		s, c := parse(t, []string{pairOfDatabases, pairOfDatabases, trioOfDatabases}[seed%3]), d.settings()
		c.total = total
		d.playSeed(t, c, s, withLastLoss(withPowerCut(drawForDatabase(seed, c, s), c)))
	}
	t.Log(total)
	for _, what := range []string{"empty-data", "old-data", "crash", "maintain", "force"} {
		if total.lacks(what, *firstSeed, seeds, seedsOfCI/3) {
			t.Errorf("no seed has struck %s", what)
		}
	}
}

// playSeed plays the script of a seed. Unless the output is to be brief, it shrinks a failure and ends the test.
func (d *database) playSeed(t *testing.T, c *settings, s *spec.Spec, script script) {
	t.Helper()
	if *brief {
		out := play(t, c, s, d.apps(), script)
		if c.total.add(out.tally); len(out.problems) > 0 {
			t.Errorf("seed %d: %s: %s", script.seed, out.problems[0].kind, out.problems[0].text)
			if *showLogs {
				t.Logf("%v\n%s", script, out.timeline())
			}
		}
	} else if f := search(t, c, s, d.apps(), script); f != nil {
		if *showLogs {
			c.logs = t.Output()
			play(t, c, s, d.apps(), f.script)
		}
		t.Fatal(f)
	}
}

// TestWhatBecomesOfADatabase has one script for each accident that must not lose data, or take a database down.
func TestWhatBecomesOfADatabase(t *testing.T) {
	long.Test(t)
	const powerLoss = "5s kill a1 for 1s\n5s kill b1 for 12s\n"
	const standbyFirst = "5s kill b1 for 1s\n5s kill a1 for 12s\n"
	seldomReported := strings.Replace(pairOfDatabases, "max_lag: 1s", "max_lag: 8s", 1)
	during := func(member string, from, to time.Duration, trouble ailment) func(string, time.Duration) ailment {
		return func(m string, at time.Duration) ailment {
			if m == member && at >= from && at < to {
				return trouble
			}
			return healthy
		}
	}
	for _, c := range []struct {
		name    string
		d       *database
		site    string
		script  string
		actives string        // the members that are promoted
		alarm   string        // one that is raised; empty: nobody is ever not promotable
		down    time.Duration // for how long writes may be refused; zero: any time
		loses   bool
	}{
		{name: "a restored primary returns first", d: &database{synchronous: true}, script: powerLoss + "5.5s old-data a1 by 15s", actives: "a1 b1", alarm: "db at a1 is too far behind"},
		{name: "an intact primary returns first", d: &database{synchronous: true}, script: powerLoss, actives: "a1 a1"},
		{
			name: "a primary that lacks only its last write returns first", d: &database{synchronous: true}, script: powerLoss + "5.5s old-data a1 by 200ms",
			site:    seldomReported,
			actives: "a1 a1", alarm: "db at b1 has writes that the active has lost", loses: true,
		},
		{name: "a restored synchronous standby returns first", d: &database{synchronous: true}, script: standbyFirst + "5.5s old-data b1 by 15s", actives: "a1 a1", alarm: "db at b1 is too far behind"},
		{
			name: "a synchronous standby that lacks only its last write returns first", d: &database{synchronous: true}, site: seldomReported,
			script: standbyFirst + "5.5s old-data b1 by 200ms", actives: "a1 a1", alarm: "db at b1 has restarted since it was in sync",
		},
		{
			name: "a synchronous standby returns first, and then an emptied primary", d: &database{synchronous: true},
			script: standbyFirst + "5.5s empty-data a1", actives: "a1 b1", alarm: "db at b1 has restarted since it was in sync",
		},
		{
			name: "a synchronous standby has caught up since its restart", d: &database{synchronous: true},
			script: "2s crash standby:db\n9s kill a1 for 20s", actives: "a1 b1", down: 6 * time.Second,
		},
		{
			name: "a synchronous standby is halted before its promotion", d: &database{synchronous: true},
			script: "9s kill a1 for 25s\n10s halt db for 2s", actives: "a1 b1", alarm: "db at b1 has restarted since it was in sync",
		},
		{name: "an asynchronous standby is halted before its promotion", d: &database{}, script: "9s kill a1 for 25s\n10s halt db for 2s", actives: "a1 b1"},
		{name: "the primary is emptied", d: &database{}, script: "5s empty-data a1", actives: "a1 b1", down: time.Second},
		{name: "a volatile primary is emptied", d: &database{volatile: true}, script: "5s empty-data a1", actives: "a1 b1", down: time.Second},
		{name: "a volatile primary gets an older file", d: &database{volatile: true}, script: "5s old-data a1 by 600ms", actives: "a1 b1", down: time.Second},
		{name: "the primary is emptied while its standby is away", d: &database{synchronous: true}, script: "5s kill b1 for 8s\n5.2s empty-data a1", actives: "a1 b1", alarm: "db at a1 is empty, and a1 had data"},
		{name: "an empty primary is forced", d: &database{}, script: "5s halt db for 2s\n6s empty-data a1\n6s kill b1 for 5s\n8s force db a1", actives: "a1 a1", alarm: "db at b1 holds the database db2", loses: true},
		{name: "a restart counts from zero", d: &database{volatile: true}, script: "3s crash active:db\n9s kill a1 for 20s", actives: "a1 a1 b1", down: 6 * time.Second},
		{name: "a crash is restarted in place", d: &database{synchronous: true}, script: "3s crash active:db", actives: "a1 a1", down: time.Second},
		{name: "crashes are counted", d: &database{}, script: "3s crash active:db\n4s crash active:db\n5s crash active:db\n6s crash active:db", actives: "a1 a1 a1 a1 b1"},
		{name: "an operator's restart keeps the member", d: &database{}, script: "3s restart db", actives: "a1 a1", down: time.Second},
		{name: "recovery hangs", d: &database{synchronous: true, ails: during("a1", 3*time.Second, 20*time.Second, hangsInStart)}, script: "3s crash active:db", actives: "a1 b1", down: 11 * time.Second},
		{name: "a promotion hangs", d: &database{synchronous: true, ails: during("a1", 3*time.Second, 20*time.Second, hangsInPromotion)}, script: "3s crash active:db", actives: "a1 b1", down: 14 * time.Second},
		{name: "an asynchronous primary gets more starts", d: &database{ails: during("a1", 3*time.Second, 15*time.Second, hangsInStart)}, script: "3s crash active:db", actives: "a1 a1"},
		{name: "replay is held up", d: &database{ails: during("b1", 2*time.Second, 8*time.Second, replayIsHeld)}, script: "3s switchover db", actives: "a1 b1", alarm: "has replayed up to", down: time.Second / 2},
		{name: "the archiver hangs", d: &database{ails: during("a1", 2*time.Second, 20*time.Second, archiverHangs)}, script: "3s switchover db", actives: "a1", alarm: "cannot be demoted promptly", down: time.Nanosecond},
		{name: "the disk is full", d: &database{ails: during("a1", 2*time.Second, 20*time.Second, diskIsFull)}, script: "9s clear db", actives: "a1 b1", down: 2 * time.Second},
		{name: "the group is renamed while the primary is away", d: &database{}, script: "3s kill b1 for 6s\n8s kill a1 for 15s\n12s rename-group db", actives: "a1 a1", alarm: "db at b1 is too far behind"},
		{name: "the application is renamed while the primary is away", d: &database{}, script: "3s kill b1 for 6s\n8s kill a1 for 15s\n12s rename-app db", actives: "a1 a1", alarm: "db at b1 is too far behind"},
		{name: "two standbys are healthy", d: &database{synchronous: true}, site: trioOfDatabases, script: "9s clear db", actives: "a1"},
		{name: "a primary is stopped in maintenance", d: &database{}, script: "1s maintain db for 8s\n3s crash active:db", actives: "a1 a1", alarm: "is not restarted before the maintenance ends"},
		{name: "a primary is restored while its member restarts", d: &database{synchronous: true}, script: "1s maintain db for 5s\n2s old-data a1 by 15s\n3s leave a1 for 1s", actives: "a1 b1", alarm: "not-active"},
		{name: "a primary writes on without its member, and is emptied", d: &database{}, script: "1s maintain db for 4s\n2s kill a1 for 10s\n11s empty-data a1", actives: "a1 b1"},
		{name: "so it is after its standby was halted", d: &database{}, script: "1s maintain db for 4s\n2s kill a1 for 10s\n3s halt db for 1s\n11s empty-data a1", actives: "a1 b1", alarm: "db at b1 was not seen to stand by", loses: true},
		{name: "so it is after its standby has crashed", d: &database{}, script: "1s maintain db for 20s\n2s kill a1 for 10s\n3s crash standby:db\n11s empty-data a1", actives: "a1 b1", alarm: "db at b1 was not seen to stand by", loses: true},
		{name: "a standby that was halted in maintenance counts again", d: &database{}, script: "1s maintain db for 4s\n2s kill a1 for 10s\n3s halt db for 1s\n18s kill a1 for 20s", actives: "a1 b1"},
		{name: "a primary is emptied in maintenance", d: &database{}, script: "1s maintain db for 5s\n3s empty-data a1", actives: "a1 b1", alarm: "is not restarted before the maintenance ends"},
	} {
		t.Run(c.name, func(t *testing.T) {
			out, alarms := c.d.play(t, c.site, c.script)
			a := c.d.audit
			down := time.Duration(a.refused) * writeEvery
			alarmed := strings.Contains(alarms, c.alarm) && (c.alarm != "" || !strings.Contains(alarms, "not-promotable"))
			if actives := strings.Join(a.actives, " "); len(out.problems) > 0 || actives != c.actives || !alarmed || (a.lost > 0) != c.loses || (c.down > 0 && down > c.down) {
				t.Errorf("promoted %q, lost %d writes, down for %v:\n%s\n%s", actives, a.lost, down, out.timeline(), alarms)
			}
		})
	}
}

func TestAPrimaryThatReceivesNothingFailsOver(t *testing.T) {
	long.Test(t)
	for name, site := range map[string]string{"pair": pairOfDatabases, "trio": trioOfDatabases} {
		for primary, c := range map[string]struct{ before, want string }{
			"a1": {want: "a1 b1"}, // the leader
			"b1": {before: "1s move db b1\n", want: "a1 b1 a1"},
		} {
			for _, at := range []string{"5s", "5.15s", "5.3s", "5.45s"} {
				t.Run(name+" loses "+primary+" at "+at, func(t *testing.T) {
					d := &database{synchronous: true}
					out, alarms := d.play(t, site, c.before+at+" drop-in "+primary+" for 15s")
					actives, down := strings.Join(d.audit.actives, " "), time.Duration(d.audit.refused)*writeEvery
					if len(out.problems) > 0 || actives != c.want || d.audit.lost > 0 || down > 4*time.Second {
						t.Errorf("promoted %q, lost %d writes, down for %v, %v:\n%s\n%s", actives, d.audit.lost, down, out.problems, out.timeline(), alarms)
					}
				})
			}
		}
	}
}

// The primary writes a last record when it is demoted, and its standby does not replay that in time.
func TestAPrimaryServesAgainIfItsSuccessorFallsBehind(t *testing.T) {
	for _, command := range []string{"drain a1", "block a1"} {
		t.Run(command, func(t *testing.T) {
			d, demoted := &database{}, false
			d.ails = func(member string, at time.Duration) ailment {
				if c := d.machines["a1"]; !demoted && c.role == app.FoundStandby {
					d.append(c)
					demoted = true
				}
				if member == "b1" && demoted && at < 20*time.Second {
					return replayIsHeld
				}
				return healthy
			}
			out, alarms := d.play(t, "", "3s "+command+" for 45s")
			actives, down := strings.Join(d.audit.actives, " "), time.Duration(d.audit.refused)*writeEvery
			if len(out.problems) > 0 || actives != "a1 a1 b1" || d.audit.lost > 0 || down > 3*time.Second {
				t.Errorf("promoted %q, lost %d writes, down for %v, %v:\n%s\n%s", actives, d.audit.lost, down, out.problems, out.timeline(), alarms)
			}
		})
	}
}

// The standby misses the primary's last writes, and returns when the primary has been sent away.
func TestTheAlarmNamesTheWishThatKeepsTheLatestDataOut(t *testing.T) {
	for command, obstacle := range map[string]string{"drain a1": "blocked", "block a1": "blocked", "unpermit db a1": "not permitted to run it"} {
		t.Run(command, func(t *testing.T) {
			d := &database{}
			out, alarms := d.play(t, "", "2s kill b1 for 8s\n4s "+command+" for 10s")
			if want := "a1 is " + obstacle + " (gendactest), and was active last: withdraw that wish"; !strings.Contains(alarms, want) {
				t.Errorf("no alarm says %q:\n%s", want, alarms)
			}
			if actives := strings.Join(d.audit.actives, " "); len(out.problems) > 0 || actives != "a1 a1" || d.audit.lost > 0 {
				t.Errorf("promoted %q, lost %d writes, %v:\n%s", actives, d.audit.lost, out.problems, out.timeline())
			}
		})
	}
}

func TestAStandbyThatIsStoppedInMaintenanceStaysStopped(t *testing.T) {
	d, ranAgain := &database{}, time.Duration(0)
	out, _ := d.play(t, "", "1s maintain db for 80s\n3s crash standby:db", Invariant("stopped", func(c *Cluster) error {
		if d.mu.Lock(); d.audit.starts > 2 && ranAgain == 0 {
			ranAgain = c.Now() - c.run.opened
		}
		d.mu.Unlock()
		return nil
	}))
	if len(out.problems) > 0 || ranAgain < 81*time.Second {
		t.Errorf("the standby ran again after %v:\n%s", ranAgain, out.timeline())
	}
}

// play returns the outcome of a script, and every alarm that was raised.
func (d *database) play(t *testing.T, site, text string, more ...Option) (out outcome, alarms string) {
	t.Helper()
	script, err := parseScript("seed 1\n" + text)
	if err != nil {
		t.Fatal(err)
	}
	if site == "" {
		site = pairOfDatabases
	}
	look := Load(250*time.Millisecond, func(_ context.Context, m *Member) {
		now := fmt.Sprintln(m.core.Records().View().Membership.Alarms)
		d.mu.Lock()
		defer d.mu.Unlock()
		if !strings.Contains(alarms, now) {
			alarms += now
		}
	})
	out = play(t, d.settings(append(more, look)...), parse(t, site), d.apps(), script)
	return out, alarms
}

// The unit waits for its member, whose service may still be active.
func TestAServiceThatIsLeftInMaintenanceMayStayDown(t *testing.T) {
	d := &database{synchronous: true}
	Run(t, parse(t, pairOfDatabases), d.apps(), Operations(), Before(d.begin), Replay(`
		seed 1
		8s maintain db for 3s
		9s kill active:db for 25s`))
}
