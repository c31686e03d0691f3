package genleader

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/long"
)

// nominate gives a running member another list of candidates, which its later processes have too.
func (w *world) nominate(name string, list []string) {
	w.lists[name] = list
	if h := w.hosts[name]; !h.gone && h.ended == nil {
		h.take(nominated{candidates: list, maxVoters: cmp.Or(w.rules.maxVoters, defaultMaxVoters)})
	}
}

// TestRandomCandidates changes the list of candidates again and again, on one member after the other, while members die, are
// cut off and paused, and callers call. What was acknowledged is there in the end, and exactly the candidates vote.
func TestRandomCandidates(t *testing.T) {
	long.Test(t)
	if *splitSeed != 0 {
		changingCandidates(t, *splitSeed)
		return
	}
	for seed := range uint64(*splitSeeds) / 2 {
		if changingCandidates(t, seed+1); t.Failed() {
			t.Fatalf("repeat with -run TestRandomCandidates -seed %d", seed+1)
		}
	}
}

// In this run a paused leader wakes, grants two leases, and learns that both members have restarted before it has sent them.
func TestAGrantIsNotSentToALaterProcess(t *testing.T) { changingCandidates(t, 366) }

// In this run a learner that is no candidate by its own list is told to leave, while its promotion is in the log and nobody leads.
func TestALearnerStaysWhileItsPromotionIsPending(t *testing.T) { changingCandidates(t, 499) }

// In this run a learner could be killed less than a millisecond before it becomes one of two voters in memory.
func TestAMemberThatIsAboutToBeNeededIsNoVictim(t *testing.T) { changingCandidates(t, 1129) }

// mayBecomeOneOfTwo says whether the leader could give the victim one of two votes before it hears of its death. No group in memory
// survives the loss of one of two voters, whether that comes just before the change or just after it.
func (w *world) mayBecomeOneOfTwo(victim string, list []string) bool {
	leader := w.leader()
	if w.durable || leader == nil || len(leader.view.Voters) > 2 {
		return false
	}
	return slices.Contains(list, victim)
}

func changingCandidates(t *testing.T, seed uint64) {
	t.Helper()
	w := newWorld(seed, "a1", "b1", "c1", "d1", "e1", "f1")
	w.durable, w.lists = seed%2 == 0, map[string][]string{}
	w.rules.candidates, w.rules.maxVoters = w.names[:3], 5
	w.rules.preferAfter, w.rules.forgetAfter = 2*w.timing.Election, 4*w.timing.Election
	for _, name := range w.names {
		w.start(name)
	}
	w.run(time.Second)
	calls, list := 0, w.rules.candidates
	for range 30 {
		switch w.random(5) {
		case 0, 1:
			list = w.someNames()
			for _, name := range w.names {
				w.after(time.Duration(w.random(600))*time.Millisecond, func() { w.nominate(name, list) })
			}
		case 2:
			if victim := w.names[w.random(len(w.names))]; w.mayLose(victim) && !w.changing() && !w.mayBecomeOneOfTwo(victim, list) {
				w.kill(victim)
			}
		case 3:
			w.heal()
		default:
			w.mischief()
		}
		for range w.random(4) {
			if h := w.hosts[w.names[w.random(len(w.names))]]; !h.gone && !h.paused && h.ended == nil {
				calls++
				w.call(h.self.Name, fmt.Sprintf("m%d", calls), time.Second)
			}
		}
		w.run(time.Duration(w.random(1000)) * time.Millisecond)
	}
	w.run(time.Second) // the last list has come everywhere
	w.settle()
	for _, name := range w.names {
		w.nominate(name, list)
	}
	for end := w.now.Add((preferElections + 20) * w.timing.Election); w.misvoting(list) != "" && w.now.Before(end); {
		w.run(100 * time.Millisecond)
	}
	if wrong := w.misvoting(list); wrong != "" {
		t.Errorf("seed %d: after the last heal %s\n%s%s", seed, wrong, w.everybody(), strings.Join(w.trace[max(0, len(w.trace)-40):], "\n"))
	}
	w.run(2 * w.timing.Election)
	w.judge(t, seed)
	w.judgeReads(t, seed)
}

// someNames draws two to five names, in some order.
func (w *world) someNames() []string {
	names := slices.Clone(w.names)
	for i := range names {
		j := i + w.random(len(names)-i)
		names[i], names[j] = names[j], names[i]
	}
	return names[:2+w.random(4)]
}

// misvoting says in what the electorate differs from the list of candidates; nothing if it does not.
func (w *world) misvoting(candidates []string) string {
	leader := w.leader()
	if leader == nil {
		return "nobody leads"
	}
	var voters []string
	for _, m := range leader.view.Voters {
		voters = append(voters, m.Name)
	}
	switch named := slices.Sorted(slices.Values(candidates)); {
	case !slices.Equal(voters, named):
		return fmt.Sprintf("%v vote, and the candidates are %v", voters, named)
	case !slices.Contains(named, leader.self.Name):
		return leader.self.Name + " leads and is no candidate"
	case len(leader.view.Voters)+len(leader.view.Learners) != len(w.names):
		return fmt.Sprintf("voters %v, learners %v", leader.view.Voters, leader.view.Learners)
	}
	return ""
}
