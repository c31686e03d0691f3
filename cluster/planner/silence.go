package planner

import (
	"slices"
	"time"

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

// silentBefore says whether silence is all that speaks against a member, and a moment is yet to come. It asks for a turn then.
func (t *turn) silentBefore(member model.Member, until time.Time) bool {
	if m := t.members[member]; m.State != model.Suspect || m.Ended || !t.clock.Before(until) {
		return false
	}
	if t.up(member.Name) != (model.Member{}) || t.sentAway(member) {
		return false
	}
	t.wakeAt(t.wall(until))
	return true
}

// passesOverUnheard says whether next would get the unit only because its target or its standby has yet to answer a new leader.
func (t *turn) passesOverUnheard(next model.Member) bool {
	o := &t.order
	return t.unheard(o.Target) || next != o.Target && !slices.Contains(o.Standby, next) && slices.ContainsFunc(o.Standby, t.unheard)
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
