package genleader

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/bench/long"
)

func (m *member) lapses() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.lapsed)
}

func TestASlowCallbackCostsNoLeaseAndNoElection(t *testing.T) {
	for name, slow := range map[string]struct {
		callback string
		phases   []Phase
	}{
		"every member applies":  {"FromLeader", []Phase{Leading, Following}},
		"the followers apply":   {"FromLeader", []Phase{Following}},
		"the leader applies":    {"FromLeader", []Phase{Leading}},
		"the leader has a call": {"HandleLeaderCall", []Phase{Leading}},
	} {
		t.Run(name, func(t *testing.T) {
			inNet(t, func(t *testing.T, n *net) {
				leader, follower := n.roles()
				term := leader.group.View().Term
				for _, m := range n.members {
					if slices.Contains(slow.phases, m.group.View().Phase) {
						m.hook(slow.callback, func() { time.Sleep(1800 * time.Millisecond) })
					}
				}
				for range 3 {
					if _, err := follower.group.LeaderCall(within(t, 10*time.Second), []byte("x")); err != nil {
						t.Fatal(err)
					}
					actorstest.Sleep(2 * time.Second)
				}
				for name, m := range n.members {
					if now := m.group.View().Term; m.lapses() > 0 || now != term {
						t.Errorf("%s has lost %d leases, and is %d terms on", name, m.lapses(), now-term)
					}
				}
			})
		})
	}
}

func TestALeaderWhoseCallbackHangsIsReplaced(t *testing.T) {
	inNet(t, func(t *testing.T, n *net) {
		hung, follower := n.roles()
		held, _ := hung.group.Lease().Current()
		letGo := make(chan struct{})
		defer close(letGo)
		hung.hook("FromLeader", func() { <-letGo })
		if _, err := follower.group.LeaderCall(within(t, time.Second), []byte("x")); err != nil {
			t.Fatal(err)
		}
		actorstest.Sleep(3 * time.Second)
		if leader := follower.group.View().Leader; leader == hung.group.Member() || leader == (Member{}) {
			t.Errorf("the leader is %v", leader)
		}
		if hung.group.Lease().Holds(held) {
			t.Error("the member that hangs still holds its lease")
		}
	})
}

// slowOnce makes the next apply of a member take so long.
func (w *world) slowOnce(name string, took time.Duration) {
	w.applyTakes = func(h *host) time.Duration {
		if h.self.Name != name {
			return 0
		}
		w.applyTakes = nil
		return took
	}
}

func TestNoLeaseBeginsBesideACallback(t *testing.T) {
	w := begun(t, 1, "a1", "b1", "c1")
	h := w.hosts["c1"]
	w.loses = func(_, to string, p *wire.Packet) bool { return to == "c1" && p.GetHeartbeat() != nil }
	w.run(1100 * time.Millisecond)
	w.slowOnce("c1", time.Second)
	w.call("a1", "x", time.Second)
	w.run(20 * time.Millisecond)
	w.loses = nil
	stamp := int64(w.now.Sub(h.core.began))
	grant := &wire.Heartbeat{Term: h.core.term, Granted: true, Lease: int64(w.timing.Lease), Stamp: stamp, Reached: h.core.before.applied}
	h.take(received{from: w.hosts["a1"].self, packets: []*wire.Packet{{What: &wire.Packet_Heartbeat{Heartbeat: grant}}}})
	if w.run(900 * time.Millisecond); h.callback == nil || w.now.Add(-900*time.Millisecond).Before(h.until) {
		t.Fatalf("in a callback: %v; the lease ends in %v", h.callback != nil, h.until.Sub(w.now))
	}
	if w.run(time.Second); !w.now.Before(h.until) {
		t.Error("no lease after the callback")
	}
}

func TestEntriesOfAnUnfinishedStepDoNotCountForARenewal(t *testing.T) {
	w := begun(t, 1, "a1", "b1", "c1")
	h := w.hosts["c1"]
	w.slowOnce("c1", time.Second)
	w.call("a1", "x", time.Second)
	w.run(20 * time.Millisecond)
	w.cut("a1", "c1")
	granted, entry := w.now.Add(w.timing.Lease), h.core.state.applied
	grant := &wire.Heartbeat{Term: h.core.term, Granted: true, Lease: int64(w.timing.Lease), Stamp: int64(w.now.Sub(h.core.began)), Reached: entry, RenewsAt: entry}
	h.take(received{from: w.hosts["a1"].self, packets: []*wire.Packet{{What: &wire.Packet_Heartbeat{Heartbeat: grant}}}})
	w.run(50 * time.Millisecond)
	if !h.until.Before(granted) {
		t.Errorf("the grant was used before entry %d was applied", entry)
	}
	if told := w.hosts["a1"].core.rounds.governs.seatOf(h.core.id).applied; told >= entry {
		t.Errorf("the leader has heard that %d is applied", told)
	}
}

func TestASuspendEndsRenewalsBesideACallback(t *testing.T) {
	w := begun(t, 1, "a1", "b1", "c1")
	c := w.hosts["c1"].core
	if !c.mayRenewBeside(w.now, 0) || c.mayRenewBeside(w.now, w.timing.Lease/2) {
		t.Error("a suspend makes no difference")
	}
}

// TestRandomSplitsWithSlowCallbacks is TestRandomSplits with applies that take up to three leases.
func TestRandomSplitsWithSlowCallbacks(t *testing.T) {
	long.Test(t)
	for seed := range uint64(max(1, *splitSeeds/5)) {
		w := newWorld(seed, []string{"a1", "b1", "c1", "d1", "e1"}[:3+seed%3]...)
		w.lanes, w.durable = seed%2 == 0, true
		for _, name := range w.names {
			w.start(name)
		}
		w.run(time.Second)
		w.applyTakes = func(*host) time.Duration {
			return time.Duration(max(0, w.random(9000)-6000)) * time.Millisecond
		}
		for i := range 60 {
			if w.random(3) == 0 {
				w.trouble()
			}
			name := w.names[w.random(len(w.names))]
			w.call(name, fmt.Sprint("m", i), time.Second)
			w.run(time.Duration(w.random(800)) * time.Millisecond)
		}
		w.applyTakes = nil
		w.run(3 * time.Second)
		w.calm()
		w.run(10 * w.timing.Election)
		w.judge(t, seed)
	}
}

// TestAHeartbeatIsAnsweredBeforeEntriesAreApplied, also by a member whose other packets wait for its own callers.
func TestAHeartbeatIsAnsweredBeforeEntriesAreApplied(t *testing.T) {
	w := begun(t, 1, "a1", "b1", "c1")
	var answered, applied time.Time
	w.loses = func(from, to string, p *wire.Packet) bool {
		if from == "c1" && p.GetAck() != nil && applied.IsZero() {
			answered = w.now
		}
		m := &raftpb.Message{}
		commitOnly := proto.Unmarshal(p.GetRaft(), m) == nil && m.GetType() == raftpb.MsgApp && len(m.GetEntries()) == 0
		return to == "c1" && commitOnly // so the commit comes with a heartbeat
	}
	w.applyTakes = func(h *host) time.Duration {
		if h.self.Name == "c1" {
			applied = w.now
		}
		return 0
	}
	w.call("c1", "mine", time.Second)
	w.hosts["c1"].take(called{seq: 1000, request: []byte("later"), deadline: w.now.Add(time.Second)})
	w.run(2 * w.timing.Heartbeat)
	if applied.IsZero() || answered != applied {
		t.Errorf("applied at %s; the answer before left at %s", sinceStart(applied), sinceStart(answered))
	}
}

// TestLeasesOutlastDelaysOfAThirdOfTheirLength, as between members that wait for a processor.
func TestLeasesOutlastDelaysOfAThirdOfTheirLength(t *testing.T) {
	w := begun(t, 1, "a1", "b1", "c1")
	for w.delay < w.timing.Lease/3 {
		w.delay += 10 * time.Millisecond
		w.run(w.timing.Heartbeat)
	}
	w.run(30 * time.Second)
	for name, h := range w.hosts {
		if slices.Contains(h.told, "lease ended") {
			t.Errorf("%s has lost its lease", name)
		}
	}
	w.delay = 0
	if w.run(15 * time.Second); w.leader().core.rounds.grantor.IsPrompt(w.now) {
		t.Error("grants are still prompt")
	}
}

func TestBesideACallbackOnlyMembersThatAreShownUpGetGrants(t *testing.T) {
	for name, view := range map[string]func(*core) *View{
		"before the step": func(c *core) *View { return &c.before.view },
		"after the step":  func(c *core) *View { return &c.shown.view },
	} {
		w := begun(t, 1, "a1", "b1", "c1")
		w.run(w.timing.Heartbeat / 2)
		c := w.leader().core
		doubting := view(c)
		doubting.Members = slices.Clone(doubting.Members)
		doubting.Members[2].State = Suspect
		var granted []string
		for _, e := range c.renewBeside(w.now.Add(w.timing.Heartbeat), nil) {
			if s, is := e.(send); is && s.packets[0].GetHeartbeat().GetGranted() {
				granted = append(granted, s.to)
			}
		}
		if !slices.Equal(granted, []string{"b1"}) {
			t.Errorf("c1 is suspect %s, and %v get grants", name, granted)
		}
	}
}
