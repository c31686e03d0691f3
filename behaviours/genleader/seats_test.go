package genleader

import (
	"testing"
	"time"
)

// runningGroup starts all members in memory. The first one leads.
func runningGroup(t *testing.T, names ...string) *world {
	t.Helper()
	w := newWorld(7, names...)
	for _, name := range names {
		w.start(name)
	}
	w.run(2 * time.Second)
	if phase := w.hosts[names[0]].view.Phase; phase != Leading {
		t.Fatalf("%s is %v", names[0], phase)
	}
	t.Cleanup(func() {
		for _, problem := range w.unsafe {
			t.Error(problem)
		}
	})
	return w
}

func TestOnlyAnOpenGroupDropsALostVoterToReleaseAnother(t *testing.T) {
	for open, want := range map[bool]int{true: 1, false: 3} {
		w := runningGroup(t, "a1", "b1", "c1")
		for _, h := range w.hosts {
			h.core.open = open
		}
		w.kill("c1")
		released := false
		w.giveUp("b1", time.Second, func(err error) { released = err == nil })
		w.run(2 * time.Second)
		if voters := w.hosts["a1"].view.Voters; released != open || len(voters) != want {
			t.Errorf("open: %v; b1 is released: %v; the voters are %v, want %d", open, released, voters, want)
		}
	}
}

// Raft drops the second half of a joint change while leadership is handed over, and here no later entry makes it try again.
func TestAJointChangeEndsAfterAFailedHandOver(t *testing.T) {
	w := runningGroup(t, "a1", "b1", "c1", "d1", "e1", "f1") // f1 is a learner
	leader := w.hosts["a1"].core
	joint := func() bool { return len(leader.members.conf.GetVotersOutgoing()) > 0 }
	leader.proposeChange(newChange(enters(leader.members.idNamed("f1")), learns(leader.members.idNamed("d1"))))
	w.hosts["e1"].paused = true
	leader.handOver(leader.members.idNamed("e1"), From{})
	w.run(w.timing.Election / 2)
	if !joint() {
		t.Fatal("the hand-over has not held up the change")
	}
	w.run(2 * w.timing.Election)
	if phase := w.hosts["a1"].view.Phase; joint() || phase != Leading {
		t.Errorf("a1 is %v, and the voters are %v", phase, leader.members.conf)
	}
}

// Two members in memory are restarted at once. At whatever moment one of them is killed afterwards, the others go on.
func TestAnOnlyVoterSeatsTwoLearnersAtOnce(t *testing.T) {
	for _, victim := range []string{"b1", "c1"} {
		for after := 5 * time.Millisecond; after < time.Second; after += 50 * time.Millisecond {
			w := runningGroup(t, "a1", "b1", "c1")
			for _, name := range []string{"b1", "c1"} {
				w.leaveInOrder(name, time.Second)
				w.run(time.Second)
			}
			w.start("b1")
			w.start("c1")
			w.run(after)
			voters := w.hosts["a1"].view.Voters
			w.kill(victim)
			w.run(10 * time.Second)
			if phase := w.hosts["a1"].view.Phase; phase != Leading {
				t.Errorf("%s was killed after %v, when the voters were %v: a1 is %v", victim, after, voters, phase)
			}
		}
	}
}
