package gendactest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/model"
)

// stack has a pair of each failover mode, a group on tiers that gives a lost member time to come back, and a witness.
const stack = `
cluster: stack
members: {a1: {}, b1: {}, c1: {}, w1: {witness: true}}
applications: {careful: {failover: safe}, swift: {failover: fast}, roamer: {failover: safe}}
groups:
  - {name: safe, members: [a1, b1, c1], pair: {active: [careful], standby: [careful]}}
  - {name: fast, members: [b1, c1, a1], pair: {active: [swift], standby: [swift]}}
  - {name: tiers, on: [a1, [b1, c1]], run: [roamer], failover_delay: 500ms}
`

// A worker acts every few milliseconds while it may. It takes its time to take up a role and to leave it, now and then.
type worker struct {
	app.Defaults
	ledger *ledger
}

func (a *worker) Start(ctx *app.Context, s app.Start) error {
	dawdle(ctx)
	if a.ledger.wantsHandover && s.Kind == app.Takeover && s.Role == app.Active && len(s.Handover) == 0 {
		return errors.New("there is no handover")
	}
	if s.Role == app.Active {
		ctx.Go(func() error { return a.work(ctx) })
	}
	return nil
}

func (a *worker) work(ctx *app.Context) error {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for n := 0; ; n++ {
		if ctx.Active() {
			Act(ctx)
		}
		if n%25 == 0 { // it does not ask whether it is active: the dictionary does
			a.ledger.sign(ctx)
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			a.ledger.sign(ctx) // the last thing that it does
			return nil
		}
	}
}

func (a *worker) Stop(ctx *app.Context) ([]byte, error) {
	dawdle(ctx)
	return fmt.Appendf(nil, "%s epoch %d", ctx.Member(), ctx.Epoch()), nil
}

// dawdle takes up to half a second, one time in three.
func dawdle(ctx *app.Context) {
	d := chance(ctx.Epoch(), numberOf(ctx.Member()+ctx.Instance()), uint64(ctx.Role()))
	if d.roll(3) == 0 {
		time.Sleep(d.between(0, 500*time.Millisecond, time.Millisecond))
	}
}

func workers(l *ledger) (app.Registry, []Option) {
	newWorker := func() app.App { return &worker{ledger: l} }
	return app.Registry{"careful": newWorker, "swift": newWorker, "roamer": newWorker}, []Option{
		Before(l.begin), Load(150*time.Millisecond, l.store), Load(2*time.Second, wish),
		Invariant("dictionaries", l.holds), Invariant("wishes", noneOpen), Invariant("tiers", isPreferred),
	}
}

// TestRandomTroubles lets the whole stack meet faults while others write and ask for things. All the time, actors are held up between two
// things that they read. Every other run keeps its state in memory.
func TestRandomTroubles(t *testing.T) {
	long.Test(t)
	apps, options := workers(&ledger{})
	c, s := defaults(append(options, Seeds(8))), parse(t, stack)
	scripts, err := c.scripts(s, apps)
	if err != nil {
		t.Fatal(err)
	}
	for _, script := range scripts {
		for _, name := range []string{"a1", "b1", "c1", "w1"} {
			for at := time.Duration(0); at < c.within; at += 5 * time.Second { // also those that have started again
				script.faults = append(script.faults, fault{at: at, what: "slow", on: []string{name}, last: 5 * time.Second})
			}
		}
		slices.SortStableFunc(script.faults, byTime)
		c.inMemory = script.seed%2 == 0
		if f := search(t, c, s, apps, script); f != nil {
			t.Fatal(f)
		}
	}
}

// wish asks for something that ends by itself: to stay away from a member, to halt a group, to restart one, or to pause.
func wish(ctx context.Context, m *Member) {
	d := chance(m.run.seed, uint64(m.run.now()))
	w := model.Wish{
		What:  []model.Asked{model.Block, model.Halt, model.Restart, model.Pause}[d.roll(4)],
		Until: time.Now().Add(d.between(0, 5*time.Second, time.Millisecond)),
	}
	if w.What == model.Block {
		w.Member = []string{"a1", "b1", "c1"}[d.roll(3)]
	} else {
		w.Unit.Group = []string{"safe", "fast", "tiers"}[d.roll(3)]
	}
	_, _ = m.core.Control().Ask(ctx, w)
}

func noneOpen(c *Cluster) error {
	if !c.Rest {
		return nil
	}
	for _, w := range c.run.leader().core.Records().Wishes() {
		if w.State == model.Open {
			return fmt.Errorf("wish %d, %v, is open: %s", w.ID, w.What, w.Reason)
		}
	}
	return nil
}

// isPreferred waits for the unit on tiers to go back to the member that it prefers.
func isPreferred(c *Cluster) error {
	for deadline := c.Now() + time.Minute; c.Rest; actorstest.Sleep(missEvery) {
		if at := c.run.find("active:tiers"); at != nil && at.Name() == "a1" {
			break
		}
		if c.Now() > deadline {
			return errors.New("the unit on tiers is not on a1")
		}
	}
	return nil
}

// playStack runs a script on the stack, and fails for everything that is wrong.
func playStack(t *testing.T, seed uint64, faults ...string) outcome {
	t.Helper()
	apps, options := workers(&ledger{wantsHandover: true})
	script, err := parseScript(fmt.Sprintf("seed %d\n%s", seed, strings.Join(faults, "\n")))
	if err != nil {
		t.Fatal(err)
	}
	s, c := parse(t, stack), defaults(options)
	c.loads = nil
	out := play(t, c, s, apps, script)
	if len(out.problems) > 0 {
		t.Fatalf("%v\n%s", out.problems, out.timeline())
	}
	return out
}

// after returns how long after an event the next one came whose text begins so.
func (o outcome) after(t *testing.T, first, next string) (time.Duration, string) {
	t.Helper()
	i := slices.IndexFunc(o.events, func(e event) bool { return strings.HasPrefix(e.text, first) })
	if i >= 0 {
		for _, e := range o.events[i:] {
			if strings.HasPrefix(e.text, next) {
				return e.at - o.events[i].at, e.text
			}
		}
	}
	t.Fatalf("%q did not follow %q:\n%s", next, first, o.timeline())
	return 0, ""
}

// TestLeavingIsASwitchover: whoever is active somewhere leaves in order, and each of its groups is taken over with what it left, also when it
// is the member that leads.
func TestLeavingIsASwitchover(t *testing.T) {
	long.Test(t)
	for seed := range uint64(4) {
		out := playStack(t, seed, "1s leave active:safe for 8s", "15s leave active:fast for 8s", "29s leave active:tiers for 8s")
		taken := 0
		for _, e := range out.events {
			if strings.Contains(e.text, "failover(") || strings.Contains(e.text, "does not start") {
				t.Errorf("seed %d: %s\n%s", seed, e.text, out.timeline())
			}
			if strings.Contains(e.text, "takeover(") {
				taken++
			}
		}
		if taken < 3 {
			t.Errorf("seed %d: %d were taken over\n%s", seed, taken, out.timeline())
		}
	}
}

// TestOutageOfADeath measures what an application's users see when the member of its active dies: a fast group is back in milliseconds, a safe
// one once the dead one's lease has run out and not before, which the judge sees to.
func TestOutageOfADeath(t *testing.T) {
	long.Test(t)
	for seed := range uint64(3) {
		timing := parse(t, stack).Timing
		for _, c := range []struct {
			unit, instance string
			least, most    time.Duration
		}{
			{"fast", "fast/swift", 0, 100 * time.Millisecond},
			{"safe", "safe/careful", timing.Lease.Std() / 2, timing.StartAfter.Std() + 200*time.Millisecond},
		} {
			out := playStack(t, seed, "2s kill active:"+c.unit+" for 6s")
			at := ""
			for _, e := range out.events {
				if strings.HasSuffix(e.text, " is killed") {
					at = e.text
				}
			}
			outage, how := out.after(t, at, c.instance+" starts as active")
			if outage < c.least || outage > c.most || !strings.Contains(how, "failover") {
				t.Errorf("seed %d: %s was gone for %v: %s", seed, c.instance, outage, how)
			}
		}
	}
}
