package planner

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/model"
)

// Silence may be the leader's own doing: it has just been elected, or it receives nothing. So it does not cost a member its place at once.

// unheard says whether a new leader still expects the first answer of a member.
func (t *turn) unheard(member model.Member) bool {
	return t.silentBefore(member, t.members[member].Expected)
}

// mayAnswer says whether a silent member keeps its standby place: like an active, for as long as its lease may last.
func (t *turn) mayAnswer(member model.Member) bool {
	return t.silentBefore(member, t.members[member].SafeAt) || t.unheard(member)
}

// silentBefore says whether silence is all that speaks against a member, and a moment is yet to come.
func (t *turn) silentBefore(member model.Member, until time.Time) bool {
	if m := t.members[member]; m.State != model.Suspect || m.Ended || !t.clock.Before(until) {
		return false
	}
	return t.up(member.Name) == (model.Member{}) && !t.sentAway(member)
}

// silenceEnds is when unheard or mayAnswer next changes for a member that has a place in the order, or is to get one; zero if never.
func (t *turn) silenceEnds() (next time.Time) {
	if !t.hasSilent {
		return next
	}
	note := func(member model.Member) {
		if member != (model.Member{}) && t.state(member) == model.Suspect {
			m := t.members[member]
			next = firstAfter(t.clock, next, m.Expected, m.SafeAt)
		}
	}
	o := &t.order
	note(o.Target)
	note(o.MoveTo)
	if w := t.asked.Command; w != nil {
		note(t.expected[w.Member])
	}
	for _, member := range o.Standby {
		note(member)
	}
	if member, found := predecessor(o); found {
		note(member)
	}
	if t.phase() == lost {
		note(o.Active.Member)
	}
	return t.wall(next)
}

// passesOverUnheard says whether next would get the unit only because its target or its standby has yet to answer a new leader.
func (t *turn) passesOverUnheard(next model.Member) bool {
	o := &t.order
	return t.unheard(o.Target) || next != o.Target && !slices.Contains(o.Standby, next) && slices.ContainsFunc(o.Standby, t.unheard)
}

// awaitRivals makes a new leader wait for the answers of the candidates that may rank before its choice. At first it has heard only itself,
// and would take every place. The wait ends one heartbeat after the term has begun, because a silent candidate may be down.
// A unit's target and its standbys are not chosen by rank, so they need not wait.
func (t *turn) awaitRivals(place selection.Place, choice model.Member) wait {
	if len(t.expected) == 0 || choice == t.order.Target || slices.Contains(t.order.Standby, choice) {
		return wait{}
	}
	sooner := t.spec.Timing.Election.Std() - t.spec.Timing.Heartbeat.Std()
	for s := range t.choice.Rivals(place, choice.Name) {
		rival, isExpected := t.expected[s.Name]
		if until := t.members[rival].Expected.Add(-sooner); isExpected && t.silentBefore(rival, until) {
			return wait{kind: forActive, what: s.Name + " has yet to answer the new leader", until: t.wall(until)}
		}
	}
	return wait{}
}

// unheardCandidate returns a candidate whose first answer a new leader still expects; empty if there is none.
func (t *turn) unheardCandidate() string {
	if len(t.expected) == 0 {
		return ""
	}
	for s := range t.choice.Candidates() {
		if member, is := t.expected[s.Name]; is && t.unheard(member) {
			return s.Name
		}
	}
	return ""
}
