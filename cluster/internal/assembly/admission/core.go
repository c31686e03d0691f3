// Package admission has the rules by which the leader admits processes of an open member type, and forgets them.
//
// Invariants:
//
//  1. Only the leader writes admissions, one write at a time, and only in the term in which it has judged them.
//  2. A name has one admission. While its holder lives, no other process gets it, and it never changes its type.
//  3. An open type has no more admissions than its max allowed when the last was made.
//  4. A member is forgotten only when it has said goodbye, or can hold no lease. Discovery has no part in that.
//  5. A server is not forgotten while the cluster needs its vote.
//  6. A member that a standing wish names is kept for forget_after, also after its goodbye, so that the wish outlasts a restart.
//     Meanwhile it does not count towards max.
//
// A process asks any member that it knows of, is sent on to the leader, and is told who the members are. It then joins the group like a named
// member. It asks again after each restart, when it finds itself forgotten, and when it has been without a leader for long.
//
// A process that dies before it has joined leaves an admission that is forgotten like any lost member. A leader that dies leaves nothing
// but the records: its successor counts the time of a loss anew.
package admission

import (
	"fmt"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
)

// A Code says how a request has ended.
type Code string

// The codes travel between releases, so they are words.
const (
	Admitted  Code = "admitted"
	Invalid   Code = "invalid"    // the name, the type or the description is not allowed
	Taken     Code = "taken"      // another process has the name
	Full      Code = "full"       // the type has max members
	NotLeader Code = "not-leader" // the member that was asked is in the cluster, and cannot admit now
	Rival     Code = "rival"      // the process has the state of another cluster of this name
	Stateless Code = "stateless"  // the process that was asked is in no cluster itself
)

// A Verdict is the outcome of a request.
type Verdict struct {
	Code   Code   `json:"code"`
	Reason string `json:"reason,omitempty"` // for operators; never compared
}

// A Presence is what the leader knows of the process that holds an admission.
type Presence struct {
	State    model.MemberState
	LostFor  time.Duration // for how long this leader has not seen it up
	Leased   bool          // some process of its name may still hold a lease
	Votes    bool
	IsWished bool   // a block, a drain, a bar or a maintenance names the member
	Voters   int    // how many members vote
	Process  uint64 // the incarnation that State is about: a later one than the admission has, if the group has taken that in already
}

// silentElections is for how many election times the holder of a name must be silent before another process may have the name.
const silentElections = 4

// Patience is how long a process repeats a request that was refused as Taken or Full: its predecessor may have ended a moment ago.
func Patience(s *store.Specification) time.Duration {
	return silentElections*s.Spec.Timing.Election.Std() + s.Spec.Timing.StartAfter.Std()
}

// Judge decides whether a process is admitted. Holder is about the admission that its name has now, if any.
func Judge(s *store.Specification, asked store.Admission, holder Presence) Verdict {
	name := asked.Member.Name
	if err := s.Spec.Admits(name, asked.Described()); err != nil {
		return Verdict{Invalid, err.Error()}
	}
	if !isHostPort(asked.Addr) {
		return Verdict{Invalid, fmt.Sprintf("addr: %q: want host:port", asked.Addr)}
	}
	if was, known := s.Admissions.ByName[name]; known {
		return judgeRenewal(was, asked, holder, s.Spec.Timing.Election.Std())
	}
	count := 0
	for _, a := range s.Admissions.ByName {
		if a.Type == asked.Type {
			count++
		}
	}
	if t := s.Spec.MemberTypes[asked.Type]; count >= t.Limit() {
		return Verdict{Full, fmt.Sprintf("type %s has %s, and member_types.%[1]s.max is %[3]d; a lost member is counted for %[4]v",
			asked.Type, plural.Of(count, "member"), t.Limit(), t.Forgets())}
	}
	return Verdict{Code: Admitted}
}

func judgeRenewal(was, asked store.Admission, holder Presence, election time.Duration) Verdict {
	ended := holder.State == model.Dead || holder.State == model.Left
	lives := !ended && holder.LostFor < silentElections*election
	restarted := was.Addr == asked.Addr && was.Member.Incarnation <= asked.Member.Incarnation // two processes cannot listen at one address
	moved := holder.Process == asked.Member.Incarnation && holder.Process != 0                // with its disk: it is the asker itself that lives
	switch {
	case was.Type != asked.Type:
		return Verdict{Taken, fmt.Sprintf("%s is the name of a member of type %s", was.Member.Name, was.Type)}
	case lives && !restarted && !moved && was.Member != asked.Member:
		return Verdict{Taken, fmt.Sprintf("%s is the name of the member at %s: stop that one, or give this one another name", was.Member.Name, was.Addr)}
	default:
		return Verdict{Code: Admitted}
	}
}

// Expired reports whether an admission has outlived its member. It may still be Needed.
func Expired(s *store.Specification, a store.Admission, p Presence) bool {
	switch {
	case keepsSeat(s, a, p):
		return false
	case p.State == model.Left:
		return !p.IsWished || p.LostFor >= s.Spec.MemberTypes[a.Type].Forgets().Std()
	case p.State == model.Up || p.Leased:
		return false
	case !s.Spec.Members[a.Member.Name].Admitted: // its type is open no more
		return !p.Votes
	default:
		return p.LostFor >= s.Spec.MemberTypes[a.Type].Forgets().Std()
	}
}

// Needed reports whether the plan still waits for a member that is gone: for a failed stop to be cleared, or, if it is lost, for a fence, a
// command, a failover delay or the end of a mass failure.
func Needed(s *store.Specification, name string, state model.MemberState, records *store.View) bool {
	for _, r := range records.Reports {
		if r.Member.Name == name && r.StopFailed {
			return true
		}
	}
	if state == model.Left {
		return false
	}
	for _, alarm := range records.Membership.Alarms {
		if alarm.Name == model.AlarmMassFailure {
			return true
		}
	}
	for unit, o := range records.Orders {
		holder := o.Active
		if holder == nil {
			holder = o.Previous
		}
		if holder != nil && holder.Member.Name == name && !holder.Released && awaits(s, unit, holder) {
			return true
		}
	}
	return false
}

// awaits reports whether the end of a lease is not enough for a unit to go to another member.
func awaits(s *store.Specification, unit model.Unit, holder *record.Activation) bool {
	g, has := s.Spec.Group(unit.Group)
	if !has || g.Pinned { // a pinned unit ends with its member
		return holder.FenceRequired
	}
	return holder.FenceRequired || g.FenceRequired || g.Failover != "" || g.FailoverDelay != 0
}
