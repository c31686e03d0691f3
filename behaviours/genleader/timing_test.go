package genleader

import (
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/long"
)

var (
	usualTiming = Timing{Heartbeat: 100 * time.Millisecond, Election: 500 * time.Millisecond, Lease: time.Second, StartAfter: 1300 * time.Millisecond}
	longLease   = Timing{Heartbeat: 100 * time.Millisecond, Election: 500 * time.Millisecond, Lease: 10 * time.Second, StartAfter: 13 * time.Second}
	slowTiming  = Timing{Heartbeat: 2 * time.Second, Election: 8 * time.Second, Lease: 20 * time.Second, StartAfter: 24 * time.Second}
	quickTiming = Timing{Heartbeat: 10 * time.Millisecond, Election: 200 * time.Millisecond, Lease: 400 * time.Millisecond, StartAfter: 500 * time.Millisecond}
)

// onDisks is a running group of members with disks, which a1 leads.
func onDisks(t *testing.T, seed uint64, size int) *world {
	t.Helper()
	w := newWorld(seed, []string{"a1", "b1", "c1", "d1", "e1", "f1"}[:size]...)
	w.durable, w.rules.preferAfter = true, -1
	for _, name := range w.names {
		w.start(name).core.voter.Dice.Seed = uint64(w.random(1 << 30))
	}
	if w.run(time.Second); w.leader() != w.hosts["a1"] {
		t.Fatalf("a1 does not lead:\n%s", w.everybody())
	}
	return w
}

func (w *world) setTiming(timing Timing) {
	for _, name := range w.names {
		w.hosts[name].take(timingWanted{timing})
	}
}

func (w *world) wasSafe(t *testing.T) {
	t.Helper()
	if len(w.unsafe) > 0 {
		t.Fatal(w.unsafe[0])
	}
}

// lapsed are the members that have been without a lease since they first had one.
func (w *world) lapsed() []string {
	return slices.DeleteFunc(slices.Clone(w.names), func(name string) bool {
		h := w.hosts[name]
		term, until := h.lease.Current()
		return term == 1 && w.now.Before(until)
	})
}

func TestAMemberRestartedWithAnotherLease(t *testing.T) {
	for name, c := range map[string]struct {
		own           Timing
		leads, awaits bool
		want          Timing
	}{
		"longer, follows":             {own: longLease, want: usualTiming},
		"shorter, follows":            {own: quickTiming, want: usualTiming},
		"longer, leads":               {own: longLease, leads: true, want: longLease},
		"shorter, leads":              {own: quickTiming, leads: true, want: quickTiming},
		"longer, provisional, leads":  {own: longLease, leads: true, awaits: true, want: usualTiming},
		"shorter, provisional, leads": {own: quickTiming, leads: true, awaits: true, want: usualTiming},
	} {
		t.Run(name, func(t *testing.T) {
			w := onDisks(t, 1, 5)
			w.kill("b1")
			w.timing, w.rules.awaitsTiming = c.own, c.awaits
			b1 := w.start("b1")
			w.run(time.Second)
			w.kill("e1") // with a lease of a1, for which the next leader must wait
			if c.leads {
				w.transfer("a1", "b1", time.Second)
			}
			w.run(2 * time.Second)
			if left := b1.until.Sub(w.now); left > c.want.Lease || left < c.want.Lease*6/10 || c.leads != (w.leader() == b1) {
				t.Fatalf("b1 has %v left, want a lease of %v\n%s", left, c.want.Lease, w.everybody())
			}
			b1.paused = true
			w.run(max(c.want.StartAfter, usualTiming.StartAfter) + 100*time.Millisecond)
			w.wasSafe(t)
			if !countsAsSafe(w.leader().view, b1.self, w.now) {
				t.Errorf("the leader still waits for b1:\n%s", w.everybody())
			}
		})
	}
}

func TestAProvisionalTimingGivesNoLease(t *testing.T) {
	w := newWorld(1, "a1", "b1", "c1")
	w.timing, w.rules.awaitsTiming = longLease, true
	for _, name := range w.names {
		w.start(name)
	}
	w.run(time.Second)
	a1, b1 := w.hosts["a1"], w.hosts["b1"]
	if len(w.held) > 0 || !a1.view.ForeignSafeAt.IsZero() {
		t.Fatalf("leases %v; unknown members are safe at %v", w.held, a1.view.ForeignSafeAt)
	}
	b1.take(timingWanted{usualTiming})
	a1.take(timingWanted{usualTiming})
	if w.run(100 * time.Millisecond); len(w.lapsed()) > 0 {
		t.Errorf("%v have no lease", w.lapsed())
	}
}

func TestATimingChangeCostsNoLeaseAndNoElection(t *testing.T) {
	long.Test(t)
	w := onDisks(t, 1, 3)
	w.delay = 20 * time.Millisecond
	for _, timing := range []Timing{slowTiming, quickTiming, slowTiming, longLease, usualTiming} {
		w.setTiming(timing)
		w.run(slowTiming.StartAfter + time.Second)
		for name, h := range w.hosts {
			if left := h.until.Sub(w.now); h.core.timing != timing || left > timing.Lease || left < timing.Lease/2 {
				t.Fatalf("%s runs by %v with %v left, want %v", name, h.core.timing, left, timing)
			}
		}
		if len(w.lapsed()) > 0 || len(w.leaders) > 1 {
			t.Fatalf("on the way to %v: %v lost their leases; leaders %v", timing, w.lapsed(), w.leaders)
		}
	}
	w.kill("a1")
	if w.run(1400 * time.Millisecond); !countsAsSafe(w.leader().view, w.hosts["a1"].self, w.now) {
		t.Errorf("the next leader still waits for a long lease:\n%s", w.everybody())
	}
	w.wasSafe(t)
}

// Members start with any timing and are told others, while they crash, lose each other and take snapshots.
func TestRandomTimingChanges(t *testing.T) {
	long.Test(t)
	all := []Timing{usualTiming, quickTiming, {Heartbeat: 100 * time.Millisecond, Election: 400 * time.Millisecond, Lease: 3 * time.Second, StartAfter: 3600 * time.Millisecond}}
	for seed := range uint64(*splitSeeds) {
		w := onDisks(t, seed, 3+int(seed%2)*2)
		w.tosses, w.logEntries = true, 3
		for range 40 {
			w.timing, w.rules.awaitsTiming = all[w.random(len(all))], w.random(2) == 0
			if w.random(3) == 0 {
				w.setTiming(all[w.random(len(all))])
				w.run(time.Duration(w.random(5000)) * time.Microsecond)
			}
			switch leader, n := w.leader(), w.random(4); {
			case n == 0:
				w.calm()
			case n == 1 && leader != nil:
				w.kill(leader.self.Name)
			default:
				w.mischief()
			}
			w.run(time.Duration(w.random(600)) * time.Millisecond)
		}
		w.calm()
		w.setTiming(usualTiming)
		w.run(5 * time.Second)
		for name, h := range w.hosts {
			if h.core.timing != usualTiming || !w.now.Before(h.until) || len(w.unsafe) > 0 {
				t.Fatalf("seed %d: %s runs by %v; unsafe: %q\n%s", seed, name, h.core.timing, w.unsafe[:min(1, len(w.unsafe))], w.everybody())
			}
		}
	}
}

func TestATimingSetBeforeTheBootstrap(t *testing.T) {
	w := newWorld(1, "a1", "b1", "c1")
	w.timing = Timing{Heartbeat: 10 * time.Millisecond, Election: time.Second, Lease: 2 * time.Second, StartAfter: 3 * time.Second}
	for _, name := range w.names {
		w.start(name)
	}
	w.setTiming(usualTiming)
	if w.run(3 * time.Second); len(w.leaders) != 1 || len(w.lapsed()) > 0 {
		t.Errorf("leaders %v; %v have no lease:\n%s", w.leaders, w.lapsed(), w.everybody())
	}
}

func TestARestartRepairsAnElectionTimeThatIsTooShort(t *testing.T) {
	w := onDisks(t, 1, 3)
	w.setTiming(Timing{Heartbeat: 5 * time.Millisecond, Election: 20 * time.Millisecond, Lease: time.Second, StartAfter: 2 * time.Second})
	w.run(time.Second)
	w.call("a1", "stores the commit index", time.Second)
	w.run(100 * time.Millisecond)
	for _, name := range w.names {
		w.kill(name)
	}
	w.run(time.Second)
	w.delay, w.timing = 40*time.Millisecond, usualTiming
	for _, name := range w.names {
		w.start(name)
	}
	if w.run(5 * time.Second); w.leader() == nil || w.leader().core.timing != usualTiming || len(w.lapsed()) > 0 {
		t.Errorf("%v have no lease:\n%s", w.lapsed(), w.everybody())
	}
	w.wasSafe(t)
}

func TestALongerTimingRemovesNoHealthyMember(t *testing.T) {
	w := newWorld(1, "a1", "b1", "c1", "d1", "e1")
	w.rules.forgetAfter = forgetLeast * usualTiming.Election
	for _, name := range w.names {
		w.start(name)
	}
	w.run(time.Second)
	w.setTiming(slowTiming)
	for range 100 {
		if w.run(100 * time.Millisecond); len(w.hosts["a1"].view.Voters) != len(w.names) {
			t.Fatalf("voters %v:\n%s", w.hosts["a1"].view.Voters, w.everybody())
		}
	}
}
