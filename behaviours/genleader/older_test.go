package genleader

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"
)

// TestAnOlderCopyOfADirectoryIsNoticed by the leader that counts on what the copy lacks: with it the other members could
// make a majority that has forgotten what was acknowledged.
func TestAnOlderCopyOfADirectoryIsNoticed(t *testing.T) {
	w := newWorld(1, "a1", "b1", "c1")
	w.durable = true
	for _, name := range w.names {
		w.start(name)
	}
	w.run(time.Second)
	putBack := w.copyOfDisk("b1")
	for _, other := range []string{"a1", "b1"} {
		w.cut("c1", other)
		w.cut(other, "c1")
	}
	w.call("a1", "x", time.Second)
	w.run(100 * time.Millisecond)
	if !w.calls[0].done {
		t.Fatal("the call was not done")
	}
	w.kill("b1")
	putBack()
	b1 := w.start("b1")
	w.run(w.timing.Election)
	if !errors.Is(b1.ended, ErrStorage) {
		t.Errorf("b1 goes on: %v, ended with %v", b1.view, b1.ended)
	}
	w.kill("a1")
	w.heal()
	w.run(3 * time.Second)
	for _, what := range w.unsafe {
		t.Error(what)
	}
}

// The two other voters elect b1, whose disk lags. It dies before it has stored the log with which it won.
func TestALeaderWhoseDiskLaggedIsNoOlderCopy(t *testing.T) {
	w := onDisks(t, 1, 3)
	w.run(time.Second)
	w.hangDisks(time.Minute, "b1")
	w.run(w.timing.Heartbeat)
	w.kill("a1")
	w.start("a1")
	w.run(w.timing.Election)
	if leader := w.hosts["c1"].view.Leader.Name; leader != "b1" {
		t.Fatalf("%q is elected:\n%s", leader, w.everybody())
	}
	w.kill("b1")
	b1 := w.start("b1")
	if w.run(3 * time.Second); b1.ended != nil {
		t.Fatalf("b1 has ended: %v", b1.ended)
	}
	w.becomesOne(t, "b1 is back")
}

// withOldCopy returns a world in which only a1 and b1 have the latest write. Both are down, and b1 has an older copy of its directory.
func withOldCopy(t *testing.T) *world {
	w := newWorld(1, "a1", "b1", "c1")
	w.durable = true
	for _, name := range w.names {
		w.start(name)
	}
	w.run(time.Second)
	putBack := w.copyOfDisk("b1")
	w.call("a1", "x", time.Second)
	w.run(time.Second)
	for _, other := range []string{"a1", "b1"} {
		w.cut("c1", other)
		w.cut(other, "c1")
	}
	for range 2 { // the second write stores that the first is committed
		w.call("a1", "y", time.Second)
		w.run(100 * time.Millisecond)
	}
	if !w.calls[1].done {
		t.Fatal("the call was not done")
	}
	w.kill("a1")
	w.kill("b1")
	w.run(time.Second)
	w.heal()
	putBack()
	return w
}

func TestAnOlderCopyElectsNobodyWithAVoterThatIsBehind(t *testing.T) {
	w := withOldCopy(t)
	for _, when := range []string{"without a leader", "under a later leader"} {
		b1 := w.start("b1")
		w.run(3 * time.Second)
		if !errors.Is(b1.ended, ErrStorage) {
			t.Fatalf("%s b1 goes on: %v, ended with %v", when, b1.view, b1.ended)
		}
		if when == "without a leader" {
			w.start("a1")
			w.run(3 * time.Second)
		}
	}
	for _, what := range w.unsafe {
		t.Error(what)
	}
}

func TestAnOlderCopyIsRefusedByAVoterThatHasRestarted(t *testing.T) {
	w := withOldCopy(t)
	for range 2 {
		w.kill("c1")
		w.start("c1")
		w.run(3 * time.Second)
	}
	b1 := w.start("b1")
	w.run(3 * time.Second)
	if !errors.Is(b1.ended, ErrStorage) {
		t.Errorf("b1 goes on: %v, ended with %v", b1.view, b1.ended)
	}
	w.start("a1")
	w.run(3 * time.Second)
	if applied := w.hosts["c1"].applied; !slices.Contains(applied, "y") {
		t.Errorf("c1 has applied %v", applied)
	}
}

// copyOfDisk returns a function that puts a member's disk back as it is now.
func (w *world) copyOfDisk(name string) (putBack func()) {
	d := w.disks[name]
	older, image := Stored{Snapshot: d.kept.Snapshot, Entries: slices.Clone(d.kept.Entries), State: d.kept.State}, d.image
	return func() { d.kept, d.image = older, image }
}

func TestHoldingsCostNoWriteUntilWritesPause(t *testing.T) {
	w := newWorld(1, "a1", "b1", "c1")
	w.durable = true
	for _, name := range w.names {
		w.start(name)
	}
	w.run(3 * time.Second)
	const calls = 20
	s := &w.hosts["c1"].core.store
	before, end := s.saves, s.logEnd
	for range calls {
		w.call("a1", "x", time.Second)
		w.run(w.timing.Election / 3)
	}
	stored := holdingsStoredWith(w.disks["c1"].kept.State).of(w.disks["b1"].id).GetIndex()
	if s.saves-before != calls || stored <= end {
		t.Errorf("%d writes for %d calls, and the stored holding went from %d to %d", s.saves-before, calls, end, stored)
	}
	w.run(10 * time.Second)
	if s.saves-before != calls+1 {
		t.Errorf("%d writes for %d calls and a pause", s.saves-before, calls)
	}
}

func TestCopiesOfAllDirectoriesFromOnePowerCutPass(t *testing.T) {
	for seed := range uint64(20) {
		w := newWorld(seed, "a1", "b1", "c1")
		w.durable, w.tosses = true, true
		writeAndCutPower := func() {
			for _, name := range w.names {
				w.start(name)
			}
			w.run(3 * time.Second)
			for range 30 {
				w.call("a1", "x", time.Second)
				w.run(time.Duration(w.random(40)) * time.Millisecond)
			}
			for _, name := range w.names {
				if h := w.hosts[name]; h.ended != nil || h.view.Problem != "" {
					t.Fatalf("seed %d: %s has the problem %q, and has ended with %v", seed, name, h.view.Problem, h.ended)
				}
				w.kill(name)
			}
		}
		writeAndCutPower()
		copies := []func(){w.copyOfDisk("a1"), w.copyOfDisk("b1"), w.copyOfDisk("c1")}
		writeAndCutPower()
		for _, putBack := range copies {
			putBack()
		}
		writeAndCutPower()
	}
}

func TestAMemberSaysThatItsLeaderHasLostWrites(t *testing.T) {
	for _, laterWrites := range []int{0, 5} {
		w := withOldCopy(t)
		w.kill("c1")
		vote := &w.disks["c1"].kept.State
		*vote = holdings(nil).storedWith(*vote) // as release 0.6 stores it
		w.start("c1")
		w.start("b1")
		w.run(3 * time.Second)
		for range laterWrites {
			w.call("c1", "z", time.Second)
			w.run(100 * time.Millisecond)
		}
		a1 := w.start("a1")
		w.run(3 * time.Second)
		if !strings.Contains(a1.view.Problem, "lacks acknowledged writes") {
			t.Errorf("after %d writes a1 has the problem %q, and has ended with %v", laterWrites, a1.view.Problem, a1.ended)
		}
	}
}

func TestAMemberFollowsNoSecondLeaderOfItsTerm(t *testing.T) {
	w := newWorld(1, "a1", "b1", "c1")
	w.durable = true
	for _, name := range w.names {
		w.start(name)
	}
	w.run(time.Second)
	for _, name := range w.names {
		w.kill(name)
	}
	putBack := w.copyOfDisk("b1")
	w.start("a1")
	w.start("b1")
	w.run(3 * time.Second)
	for range 2 {
		w.call("a1", "x", time.Second)
		w.run(100 * time.Millisecond)
	}
	w.kill("a1")
	w.kill("b1")
	putBack()
	w.start("b1")
	w.start("c1")
	w.run(3 * time.Second)
	a1 := w.start("a1")
	w.run(3 * time.Second)
	if !strings.Contains(a1.view.Problem, "lacks acknowledged writes") {
		t.Errorf("a1 has the problem %q, and has ended with %v", a1.view.Problem, a1.ended)
	}
}
