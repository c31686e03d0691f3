package fitness

import (
	"errors"
	"fmt"
	"slices"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/spec"
)

// A Code says why a member is not ready.
type Code uint8

// The codes.
const (
	Ready         Code = iota
	NotJoined          // a group has not begun on the member
	Behind             // the member lacks some of a group's state
	AwaitsVote         // the member is about to vote in a group
	VotersChange       // a group is between two sets of voters
	AwaitsServers      // the member is thin, and no server votes
	Unproven           // the member's revision has not passed its trial
	Unprepared         // the process has not opened a store, or would misread what is stored
	AwaitsLeases       // units wait for the leases of processes that were lost before this one was ready
)

// A Verdict says whether a member is ready. The zero Verdict says that it is.
type Verdict struct {
	Code Code
	Err  error // for operators and probes; nil if the member is ready
}

var errNotReady = errors.New("node: the member is not ready")

func notReady(code Code, format string, args ...any) Verdict {
	return Verdict{code, fmt.Errorf("%w: %w", errNotReady, fmt.Errorf(format, args...))}
}

// A Replica is a member's part of one Raft group.
type Replica struct {
	Group   string
	Self    genleader.Member
	View    genleader.View
	Waiting string // what the process does while it is not admitted; empty: it waits for no admission
	ReadErr error  // why a read of the group's latest index has failed

	Candidates []string   // of the group's own configuration
	MaxVoters  int        // of the group's own configuration
	Follows    *spec.Spec // the specification whose candidates the group follows; nil: it has its own
	IsFull     bool       // the electorate may not grow now
	IsNewcomer bool       // the member's probation is not over
}

// JudgeReplica says whether a member is ready as far as one group goes.
func JudgeReplica(r Replica) Verdict {
	isOutside := r.View.Phase == genleader.Gathering
	switch {
	case r.ReadErr != nil:
		return notReady(Behind, "group %s: this member does not have all of the state: %w", r.Group, r.ReadErr)
	case isOutside && r.Waiting != "":
		return notReady(NotJoined, "group %s has not begun here: this process %s", r.Group, r.Waiting)
	case isOutside:
		return notReady(NotJoined, "group %s has not begun here, or this member has not joined it", r.Group)
	case !slices.Contains(r.View.Voters, r.Self) && r.isAwaited():
		return notReady(AwaitsVote, "group %s: this member does not vote yet", r.Group)
	case r.View.Changing:
		return notReady(VotersChange, "group %s: the voters are being changed, and until that is done, a majority of the former voters is needed too", r.Group)
	}
	return Verdict{}
}

// isAwaited reports whether the group has a seat for the member.
func (r Replica) isAwaited() bool {
	if r.Follows != nil && len(r.Follows.VotingTypes()) > 0 {
		return r.awaitsSeat()
	}
	return slices.Contains(r.Candidates, r.Self.Name) && len(r.View.Voters) < min(r.MaxVoters, len(r.Candidates))
}

// awaitsSeat reports whether a learner is about to vote, where admitted members do. A newcomer may be: a platform stops an old process as soon
// as a new one is ready, and the old one has to pass its vote on then.
func (r Replica) awaitsSeat() bool {
	const quorate = 3
	s, view, learner := r.Follows, r.View, r.Self.Name
	if _, isListed := s.Members[learner]; !isListed { // its own admission has yet to reach it
		return true
	}
	present := slices.Concat(view.Voters, view.Learners, []genleader.Member{{Name: learner}})
	candidates := slices.DeleteFunc(s.Candidates(), func(name string) bool { return !named(present, name) })
	vacant := !r.IsFull && len(view.Voters) < s.Electorate.Seats(len(candidates))
	couldBeHeir := r.IsNewcomer && len(view.Voters) < max(s.Electorate.MaxVoters, quorate)
	return slices.Contains(candidates, learner) && (vacant || couldBeHeir)
}

func named(members []genleader.Member, name string) bool {
	return slices.ContainsFunc(members, func(m genleader.Member) bool { return m.Name == name })
}

// OnTrial is the verdict on a revision about which a doubt remains.
func OnTrial(revision, doubt string) Verdict {
	return notReady(Unproven, "revision %s: %s", revision, doubt)
}
