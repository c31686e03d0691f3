// Package reach deals with cuts that leave the majority whole: between workers and the leader, and between a caller and an active.
//
// A process without a vote is stranded if it reaches a voter and not the leader. Raft does not notice that, so the voter takes the lead:
//
//  1. It does so only if it reaches every member that is up. So nobody loses a leader, and each change serves more members.
//  2. One process must have been stranded for Patience under one leader. The voters wait for different times, so only one of them acts.
//  3. A voter takes the lead for a process once, until that process has been up. So one that no leader can serve causes no endless changes.
//  4. After a hand-over that has failed, it waits twice as long.
package reach

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/model"
)

const (
	// Patience is how long a cut must last before it changes the leader or raises an alarm.
	Patience = 5 * time.Second

	stagger     = 3 * time.Second // between two voters
	mostDoubled = 6
)

// A complaint is the word of a process that it cannot ask the leader of a term for admission.
type complaint struct {
	term      uint64
	first, at time.Time // when the process said so of that leader first, and last
}

// repeated returns the complaint after the process has spoken again.
func (c complaint) repeated(term uint64, now time.Time) complaint {
	if c.term != term || c.first.IsZero() {
		return complaint{term: term, first: now, at: now}
	}
	return complaint{term: term, first: c.first, at: now}
}

// showsCut reports whether a complaint makes its process count as stranded. A busy leader misses requests too, and nobody takes a complaint
// back. So if the voter can ask the process whether it has a leader, only complaints that go on for Patience count.
func (c complaint) showsCut(term uint64, canBeAsked bool) bool {
	return c.term == term && (!canBeAsked || c.at.Sub(c.first) >= Patience)
}

// Facts are what a voter has found in one look.
type Facts struct {
	Now      time.Time
	Term     uint64
	Rank     int            // among the voters that could take the lead, from 0; negative: this one cannot
	Absent   []model.Member // the processes without a vote that are not up
	Stranded []model.Member // some of those, which have no leader and reach this voter
	IsLinked bool           // this voter has links to all members that are up
}

// A Rescuer is what a voter remembers between two looks. The zero value is that of a new process.
type Rescuer struct {
	term     uint64
	since    map[string]time.Time // when the wait began for each stranded name that this voter may help
	failures int                  // hand-overs of this term
	tried    map[model.Member]bool
}

// A Step is what a voter does next.
type Step uint8

// The steps.
const (
	Rest Step = iota // the voter can help none of the stranded processes
	Wait
	TakeLead // if all members that are up answer; then call Attempted
)

// Judge takes the facts of a look.
func (r Rescuer) Judge(f Facts) (Rescuer, Step) {
	if f.Term != r.term {
		r = Rescuer{term: f.Term, tried: r.tried}
	}
	r.tried = maps.Clone(r.tried)
	maps.DeleteFunc(r.tried, func(who model.Member, _ bool) bool { return !slices.Contains(f.Absent, who) })
	before, longest := r.since, time.Duration(0)
	r.since = map[string]time.Time{}
	for _, who := range f.Stranded {
		if !r.tried[who] {
			r.since[who.Name] = cmp.Or(before[who.Name], f.Now)
			longest = max(longest, f.Now.Sub(r.since[who.Name]))
		}
	}
	if len(r.since) == 0 || !f.IsLinked || f.Rank < 0 {
		r.since = nil
		return r, Rest
	}
	if longest < Patience<<min(r.failures, mostDoubled)+time.Duration(f.Rank)*stagger {
		return r, Wait
	}
	r.since = nil
	return r, TakeLead
}

// Attempted takes the outcome of the hand-over that the facts have led to.
func (r Rescuer) Attempted(f Facts, leads bool) Rescuer {
	if !leads {
		r.failures++
		return r
	}
	r.tried = map[model.Member]bool{}
	for _, who := range f.Absent {
		r.tried[who] = true
	}
	return r
}
