package genleader

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
	"github.com/gendac/gendac/bench/long"
)

// A changeCrash is a change of the voters during which their leader a1 crashes.
type changeCrash struct {
	from, to  string
	isLost    bool // a1 does not return; the others are a majority before and after
	isStopped bool // whoever loses its vote has given it up, and ends at its release; otherwise it ends after a read
}

func TestRandomCrashesAmidAChangeOfVoters(t *testing.T) {
	long.Test(t)
	for _, c := range []changeCrash{
		{from: "a1", to: "a1 b1"},
		{from: "a1 b1", to: "a1"},
		{from: "a1 b1", to: "a1", isStopped: true},
		{from: "a1 b1", to: "a1 c1"},
		{from: "a1 b1", to: "a1 b1 c1"},
		{from: "a1 b1 c1", to: "a1"},
		{from: "a1 b1 c1", to: "a1", isStopped: true},
		{from: "a1 b1 c1", to: "a1 b1 d1", isLost: true},
		{from: "a1 b1 c1", to: "a1 b1 d1", isLost: true, isStopped: true},
		{from: "a1 b1 c1", to: "a1 b1 c1 d1", isLost: true},
		{from: "a1 b1 c1", to: "a1 b1 c1 d1 e1", isLost: true},
		{from: "a1 b1 c1 d1", to: "a1 b1 c1", isLost: true},
		{from: "a1 b1 c1 d1", to: "a1 b1 c1", isLost: true, isStopped: true},
		{from: "a1 b1 c1 d1 e1", to: "a1 b1 c1", isLost: true},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			for seed := range uint64(*splitSeeds) {
				c.play(t, seed+1)
			}
		})
	}
}

func TestAVoterIsReleasedOnlyWhenTheOthersKnowIt(t *testing.T) {
	changeCrash{from: "a1 b1", to: "a1", isStopped: true}.play(t, 57)                            // the leader has not stored the commit
	changeCrash{from: "a1 b1 c1 d1", to: "a1 b1 c1", isLost: true, isStopped: true}.play(t, 282) // its followers have not heard of it
}

func (c changeCrash) play(t *testing.T, seed uint64) {
	t.Helper()
	from, to := strings.Fields(c.from), strings.Fields(c.to)
	w := newWorld(seed, slices.Compact(slices.Sorted(slices.Values(slices.Concat(from, to))))...)
	w.durable, w.delay, w.lists = true, 2*time.Millisecond, map[string][]string{}
	w.rules.candidates, w.rules.maxVoters = from, 5
	for _, name := range w.names {
		w.start(name)
	}
	w.run(2 * time.Second)
	leader := w.hosts["a1"]
	if w.leader() != leader {
		t.Fatalf("seed %d: a1 does not lead:\n%s", seed, w.everybody())
	}
	for _, name := range w.names {
		w.disks[name].delay = []time.Duration{0, 0, 10, 120}[w.random(4)] * time.Millisecond
		if h := w.hosts[name]; c.isStopped {
			h.core.open = true
			if !slices.Contains(to, name) {
				w.giveUp(name, time.Minute, func(error) {
					if h.core.giveUp.done {
						w.after(0, func() { w.kill(name) })
					}
				})
			}
		} else if !slices.Contains(to, name) {
			w.leaveAfterRead(h)
		}
		w.nominate(name, to)
	}
	for deadline := w.now.Add(time.Minute); !leader.core.rounds.governs.underway; w.run(time.Millisecond) {
		if w.now.After(deadline) {
			t.Fatalf("seed %d: no change begins:\n%s", seed, w.everybody())
		}
	}

	// The leader's last frames are lost with it, from another moment on in each lane to each member.
	lasts := 1 + w.random([]int{30, 150, 500}[w.random(3)])
	ends := map[string]time.Time{}
	for _, name := range w.names {
		for _, isControl := range []bool{false, true} {
			ends[fmt.Sprint(name, isControl)] = w.now.Add(time.Duration(lasts-w.random(2)*w.random(lasts)) * time.Millisecond)
		}
	}
	w.loses = func(from, to string, p *wire.Packet) bool {
		return from == "a1" && w.now.After(ends[fmt.Sprint(to, isControl(p))])
	}
	for n := range lasts {
		if n < 10 || n%10 == 0 {
			w.call("a1", fmt.Sprint("m", n), time.Second)
			w.read("a1", time.Second)
		}
		w.run(time.Millisecond)
	}
	w.kill("a1")
	w.loses = nil
	w.run(300 * time.Millisecond)
	if !c.isLost {
		w.start("a1")
	}

	for deadline := w.now.Add(10 * time.Second); w.leader() == nil && w.now.Before(deadline); {
		w.run(100 * time.Millisecond)
	}
	next := w.leader()
	if next == nil {
		t.Fatalf("seed %d: nobody leads:\n%s", seed, w.everybody())
	}
	w.read(next.self.Name, time.Second) // it checks for all that was acknowledged
	if w.run(500 * time.Millisecond); len(w.unsafe) > 0 {
		t.Errorf("seed %d: %v", seed, w.unsafe)
	}
}

// leaveAfterRead ends a member as soon as a read has succeeded that it began without a vote.
func (w *world) leaveAfterRead(h *host) {
	var look func(seq uint64)
	look = func(seq uint64) {
		switch result := h.reads[seq]; {
		case h.core.votes() || h.view.Changing:
			seq = 0
		case strings.HasPrefix(result, "sees"):
			w.kill(h.self.Name)
			return
		case seq == 0 || result != "":
			seq = w.read(h.self.Name, time.Second)
		}
		w.after(time.Millisecond, func() { look(seq) })
	}
	look(0)
}

// Only d1 has the leader's last entry, and only d1 has not heard that it votes. The others need its vote, and it does not campaign.
func TestALearnerThatHasMissedItsPromotionIsToldOfIt(t *testing.T) {
	w := newWorld(1, "a1", "b1", "c1", "d1")
	w.durable, w.delay, w.lists = true, 5*time.Millisecond, map[string][]string{}
	w.rules.candidates, w.rules.maxVoters = w.names[:3], 5
	for _, name := range w.names {
		w.start(name)
	}
	w.run(2 * time.Second)
	for _, name := range w.names {
		w.nominate(name, w.names)
	}
	leader := w.hosts["a1"].core
	promotion := leader.store.logEnd + 1
	w.run(time.Millisecond)
	w.loses = func(from, to string, p *wire.Packet) bool {
		if to == "d1" {
			return from == "a1" && leader.node.BasicStatus().GetCommit() >= promotion
		}
		return from == "a1" && !isControl(p)
	}
	w.call("a1", "last", time.Second)
	w.run(3 * w.timing.Heartbeat)
	if b, d := w.hosts["b1"], w.hosts["d1"]; len(b.view.Voters) != 4 || d.core.votes() || d.core.store.logEnd <= b.core.store.logEnd {
		t.Fatalf("the scene is not set: b1 has %v and %d entries, d1 %v and %d", b.view.Voters, b.core.store.logEnd, d.view.Voters, d.core.store.logEnd)
	}

	w.kill("a1")

	if w.run(5 * time.Second); w.leader() == nil || len(w.unsafe) > 0 {
		t.Errorf("%v\n%s", w.unsafe, w.everybody())
	}
}
