// Package reach deals with cuts that leave the majority whole: between workers and the leader, and between a caller and an active.
//
// A process without a vote is stranded if it reaches a voter and not the leader. Raft does not notice that, so the voter takes the lead:
//
//  1. It does so only if it reaches every member that is up. So nobody loses a leader, and each change serves more members.
//  2. Processes must have been stranded for Patience under one leader. The voters wait for different times, so only one of them acts.
//  3. A voter takes the lead for a process once, until that process has been up. So one that no leader can serve causes no endless changes.
//  4. After a hand-over that has failed, it waits twice as long.
package reach

import (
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
	since    time.Time // when the present wait began; zero: there is no reason to take the lead
	failures int       // hand-overs of this term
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
	mayHelp := slices.ContainsFunc(f.Stranded, func(who model.Member) bool { return !r.tried[who] })
	if !mayHelp || !f.IsLinked || f.Rank < 0 {
		r.since = time.Time{}
		return r, Rest
	}
	if r.since.IsZero() {
		r.since = f.Now
	}
	if f.Now.Sub(r.since) < Patience<<min(r.failures, mostDoubled)+time.Duration(f.Rank)*stagger {
		return r, Wait
	}
	r.since = time.Time{}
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
