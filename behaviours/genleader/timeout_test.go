package genleader

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
	"github.com/gendac/gendac/bench/long"
)

// deafen drops all packets to a member.
func (w *world) deafen(name string) {
	for _, other := range w.names {
		w.cut(other, name)
	}
}

// Round trips are up to 80 ms. The sixth member has no vote.
func TestLeasesOutlastTheLeader(t *testing.T) {
	long.Test(t)
	const reserve = 80 * time.Millisecond // a process with an address stops that long before its lease ends
	for fault, strike := range map[string]func(w *world){
		"frozen": func(w *world) { w.hosts["a1"].paused = true },
		"killed": func(w *world) { w.kill("a1") },
		"deaf":   func(w *world) { w.deafen("a1") },
		"deaf, then TCP stops sending": func(w *world) {
			w.deafen("a1")
			w.after(time.Duration(w.random(500))*time.Millisecond, func() { w.sides("a1") })
		},
	} {
		t.Run(fault, func(t *testing.T) {
			least := time.Hour
			for seed := range uint64(*splitSeeds / 2) {
				w := onDisks(t, seed, []int{3, 5, 6}[seed%3])
				w.delay = time.Duration(min(40, w.random(80))) * time.Millisecond
				for _, name := range w.names {
					w.disks[name].delay = time.Duration(w.random(10))*time.Millisecond - w.delay // a write takes a latency too
				}
				w.run(time.Duration(2500+w.random(100)) * time.Millisecond)
				for i := range w.random(3) {
					w.call("a1", fmt.Sprint("m", i), time.Second)
					w.run(time.Duration(w.random(50)) * time.Millisecond)
				}
				strike(w)
				w.after(1600*time.Millisecond, func() { w.resume("a1"); w.heal() })
				for range 2000 {
					w.run(time.Millisecond)
					for _, name := range w.names[1:] {
						if least = min(least, w.hosts[name].until.Sub(w.now)); least < reserve {
							t.Fatalf("seed %d, one way %v: at %s, %s has %v left\n%q", seed, w.delay, sinceStart(w.now), name, least, w.trace[2*len(w.names):])
						}
					}
				}
				w.wasSafe(t)
			}
			t.Logf("at least %v was left", least)
		})
	}
}

func TestLeasesStayFreshWhenARoundTripExceedsAHeartbeat(t *testing.T) {
	w := onDisks(t, 1, 3)
	w.delay = 52 * time.Millisecond
	w.run(2 * time.Second)
	for range 500 {
		w.run(time.Millisecond)
		if left := w.hosts["b1"].until.Sub(w.now); left < 720*time.Millisecond {
			t.Fatalf("%v of the lease is left", left)
		}
	}
}

func TestALostLeaderIsSafeWithinOneAndAHalfSeconds(t *testing.T) {
	for seed := range uint64(10) {
		w := onDisks(t, seed, 3)
		w.run(time.Duration(w.random(100)) * time.Millisecond)
		w.hosts["a1"].paused = true
		if w.run(1350 * time.Millisecond); w.leader() == nil || !countsAsSafe(w.leader().view, w.hosts["a1"].self, w.now) {
			t.Fatalf("seed %d:\n%s", seed, w.everybody())
		}
	}
}

// A voter that cannot receive keeps asking for votes, and has the highest rank.
func TestADeafVoterDoesNotBlockAnElection(t *testing.T) {
	for seed := range uint64(10) {
		w := onDisks(t, seed, 5)
		w.deafen("b1")
		w.run(time.Duration(1000+w.random(200)) * time.Millisecond)
		w.hosts["a1"].paused = true
		if w.run(time.Second); len(w.lapsed()) != 2 {
			t.Fatalf("seed %d: %v have lost their leases, want a1 and b1", seed, w.lapsed())
		}
	}
}

func TestACandidateIsNotLeftOutWhenADeafLeaderRecovers(t *testing.T) {
	w := onDisks(t, 1, 3)
	w.loses = func(_, _ string, p *wire.Packet) bool { return raftType(p.GetRaft()) == raftpb.MsgVote }
	w.deafen("a1")
	for end := w.now.Add(time.Second); w.hosts["b1"].core.term == w.hosts["c1"].core.term; w.run(time.Millisecond) {
		if w.now.After(end) {
			t.Fatal("nobody became a candidate")
		}
	}
	w.heal()
	w.loses = func(_, _ string, p *wire.Packet) bool { return raftType(p.GetRaft()) == raftpb.MsgPreVote }
	w.run(300 * time.Millisecond)
	w.loses = nil
	w.becomesOne(t, "the leader hears again")
}

func TestDelaysAreMeasured(t *testing.T) {
	const ms = time.Millisecond
	w := onDisks(t, 1, 3)
	b1 := w.hosts["b1"]
	w.delay, b1.disk.delay = 30*ms, 10*ms // a write takes a latency too
	for i := range 60 {
		w.call("a1", fmt.Sprint("m", i), time.Second)
		w.run(200 * ms)
	}
	for _, pause := range []time.Duration{400 * ms, 6 * time.Second} { // the second is an outage
		b1.paused = true
		w.run(pause)
		w.resume("b1")
		w.run(3 * time.Second)
	}
	b1.take(inspecting{})
	if d := b1.inspected.Delays; d.RoundTrip.Round(10*ms) != 60*ms || d.Write.Round(10*ms) != 40*ms || d.Stall < 300*ms || d.Stall > 400*ms {
		t.Errorf("%+v", d)
	}
}

func TestLeasesOutlastALeaderThatIsLostAmidAChangeOfTheTiming(t *testing.T) {
	doubled := Timing{Heartbeat: 200 * time.Millisecond, Election: time.Second, Lease: 2 * time.Second, StartAfter: 2600 * time.Millisecond}
	for fault, strike := range map[string]func(w *world){
		"frozen": func(w *world) { w.hosts["a1"].paused = true },
		"killed": func(w *world) { w.kill("a1") },
		"deaf":   func(w *world) { w.deafen("a1") },
	} {
		for _, timing := range []Timing{doubled, slowTiming} {
			t.Run(fmt.Sprint(fault, ", ", timing.Lease), func(t *testing.T) {
				for after := time.Duration(0); after < 100*time.Millisecond; after += 13 * time.Millisecond {
					w := onDisks(t, uint64(after), 3)
					w.delay = 10 * time.Millisecond
					w.run(time.Duration(500+w.random(100)) * time.Millisecond)
					w.setTiming(timing)
					w.run(after)
					strike(w)
					if w.run(doubled.StartAfter); slices.Contains(w.lapsed(), "b1") || slices.Contains(w.lapsed(), "c1") {
						t.Errorf("%v after the change: %v have lost their leases", after, w.lapsed())
					}
					w.wasSafe(t)
				}
			})
		}
	}
}
