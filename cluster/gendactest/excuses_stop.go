package gendactest

import (
	"cmp"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// orderTime is how long a cause takes to reach an application while no fault is in the way.
const orderTime = time.Second

// An excuse is why a healthy active may stop.
type excuse string

const (
	noExcuse    excuse = ""
	byOwnFault  excuse = "a fault of its member"
	byLostLease excuse = "a lease that could not be renewed"
	byFailure   excuse = "a failure"
	bySibling   excuse = "the stop of its unit"
	byEviction  excuse = "being sent away"
	byHalt      excuse = "a halt"
	byReturn    excuse = "a better tier"
	byBalance   excuse = "the budget of moves"
	byOtherUnit excuse = "another unit"
	byCommand   excuse = "a command"
	byVersion   excuse = "an apply"
)

// A stop is the end of an active role that is to be judged. Its methods are called with the mutex of the judge held.
type stop struct {
	*judge
	of      *stay
	at      time.Duration
	ordered time.Duration // when the door closed, which for a planned stop is before its drain
	from    time.Duration // a cause that has ended earlier explains nothing
	lapsed  bool          // the lease had run out
	next    *stay         // the next active of the unit; nil: none is known
}

// A voucher is the right to one stop of an instance, which a command or an apply gives.
type voucher struct {
	cause    cause
	instance model.Instance
}

// stopAt describes a stop of s at a moment. A planned stop was ordered before its drain.
func (j *judge) stopAt(s *stay, at time.Duration) stop {
	ordered := at
	if at == s.left {
		ordered -= s.drained
	}
	from := max(s.began, j.run.earliestOrder(s.member, ordered))
	return stop{judge: j, of: s, at: at, ordered: ordered, from: min(from, ordered-orderTime)}
}

// earliestOrder returns how early the leader may have decided what reaches a member at a moment. Orders may be late after a fault of
// that member, of the leader or of the majority.
func (r *run) earliestOrder(m *Member, at time.Duration) time.Duration {
	recently := at - r.startAfter()
	if r.causes.has(cause{impaired, m.Name(), "", recently, at}) || r.leaderTroubled(recently, at) || r.majorityAtRisk(recently, at) {
		return at - r.aftermath()
	}
	return at - orderTime
}

// concerning returns a query for causes of the member and the unit that stop.
func (s stop) concerning(kind causeKind, from, to time.Duration) cause {
	return cause{kind, s.of.member.Name(), s.of.name.Unit.String(), from, to}
}

// excuse returns why the stop is right, and the voucher that it uses up, if any.
func (s stop) excuse() (excuse, voucher) {
	for _, rule := range []struct {
		excuse excuse
		holds  func() bool
	}{
		{byOwnFault, s.hasOwnFault},
		{byLostLease, s.couldNotRenew},
		{byFailure, s.hasFailed},
		{bySibling, s.followsSibling},
		{byEviction, s.isSentAway},
		{byHalt, s.isHalted},
		{byReturn, s.returns},
		{byBalance, s.rebalances},
		{byOtherUnit, s.yields},
	} {
		if rule.holds() {
			return rule.excuse, voucher{}
		}
	}
	applies := s.applies()
	command, isCommanded := s.unspentCommand(s.run.causes.like(s.concerning(moved, s.from, s.at)))
	if isCommanded {
		applies = slices.DeleteFunc(applies, s.leavesOutdated)
	}
	switch apply, isUpdated := s.unspent(applies); {
	case isUpdated:
		return byVersion, apply
	case isCommanded:
		return byCommand, command
	}
	return noExcuse, voucher{}
}

// leavesOutdated says whether the successor has stood by since before a new definition, which this stop then cannot have carried out.
// A removal is carried out by any successor.
func (s stop) leavesOutdated(apply cause) bool {
	return apply.kind == redefined && s.next != nil && s.next.origin.began < apply.from
}

// unspentCommand picks the command that ends first, since one that was given earlier may still be on its way.
func (s stop) unspentCommand(commands []cause) (voucher, bool) {
	slices.SortStableFunc(commands, func(a, b cause) int { return cmp.Compare(a.to, b.to) })
	return s.unspent(commands)
}

func (s stop) unspent(causes []cause) (voucher, bool) {
	for _, c := range causes {
		v := voucher{c, s.of.name}
		if at, isSpent := s.spent[v]; !isSpent || at > s.at {
			return v, true
		}
	}
	return voucher{}, false
}

func (s stop) hasOwnFault() bool {
	return s.run.causes.has(s.concerning(impaired, s.at, s.at))
}

// couldNotRenew says whether the lease has run out for a fault of the member or of the majority.
func (s stop) couldNotRenew() bool {
	r := s.run
	from := s.at - r.startAfter() - longestStall
	return s.lapsed && (r.causes.has(s.concerning(impaired, from, s.at)) || r.majorityAtRisk(from, s.at))
}

// hasFailed says whether the unit has failed on the member. That may be reported only when the stop is over.
func (s stop) hasFailed() bool {
	from, to := s.from, s.at
	if s.run.causes.has(s.concerning(maintained, s.from, s.at)) { // nobody acts on a failure meanwhile
		from = min(from, s.of.began)
	}
	if s.at == s.of.left {
		to += s.of.ctx.StopTimeout()
	}
	if s.next != nil {
		to = min(to, max(s.of.ended, s.next.began)+orderTime)
	}
	return s.run.causes.has(s.concerning(failed, from, to))
}

// followsSibling says whether another application of the same activation has just stopped. That stop is judged for both.
func (s stop) followsSibling() bool {
	return slices.ContainsFunc(s.activations[s.of.name.Unit], func(other *stay) bool {
		isSibling := other.name != s.of.name && other.member == s.of.member && other.start.Epoch == s.of.start.Epoch
		hasJustStopped := other.until() < s.at && (!other.over || other.ended >= s.from)
		return isSibling && hasJustStopped && s.of.began <= other.until()
	})
}

func (s stop) isSentAway() bool {
	return s.run.causes.has(s.concerning(sentAway, s.from, s.at))
}

func (s stop) isHalted() bool {
	return s.inAnyEra(func(e era, u spec.Unit) bool { return s.run.isHalted(e.units, u, s.from, s.at) })
}

// inAnyEra says whether a condition holds of the unit by any specification that the leader may have gone by.
func (s stop) inAnyEra(holds func(era, spec.Unit) bool) bool {
	return slices.ContainsFunc(s.erasIn(s.from, s.at), func(e era) bool {
		u, has := e.units.Find(s.of.name.Unit)
		return has && holds(e, u)
	})
}

// yields says whether the unit makes room for one that preempts it, or follows the places of another group.
func (s stop) yields() bool {
	return s.inAnyEra(func(e era, u spec.Unit) bool {
		if lead := u.AtStandby + u.AtSpares; lead != "" {
			return s.hasChanged(lead) || s.goesTo(s.otherStandbys(model.Unit{Group: u.AtStandby, Copy: u.Name.Copy}))
		}
		return len(u.Uses) > 0 && slices.ContainsFunc(e.units.All, func(other spec.Unit) bool {
			mayPreempt := other.Preempt && other.Priority > u.Priority && tierOf(other, s.of.member.Name()) >= 0
			return mayPreempt && (s.hasChanged(other.Group) || !s.ranAt(other.Name))
		})
	})
}

// otherStandbys returns the other members that stand by for a unit.
func (s stop) otherStandbys(unit model.Unit) (members []string) {
	for _, other := range s.roles {
		isThere := other.began <= s.at && other.until() > s.at && other.member != s.of.member
		if isThere && other.name.Unit == unit && other.start.Role == app.Standby {
			members = append(members, other.member.Name())
		}
	}
	return members
}

// hasChanged says whether a role of a group has begun or ended around the stop, or its member has had a fault.
func (s stop) hasChanged(group string) bool {
	from, to := s.at-s.run.aftermath(), max(s.at, s.of.ended)+orderTime
	return slices.ContainsFunc(s.roles, func(other *stay) bool {
		if other.name.Unit.Group != group || other.began > to || other.until() < from {
			return false
		}
		return other.began >= s.from || other.until() <= to || s.run.causes.has(cause{troubled | sentAway, other.member.Name(), group, from, s.at})
	})
}

func (s stop) ranAt(unit model.Unit) bool {
	return slices.ContainsFunc(s.activations[unit], func(other *stay) bool { return other.began <= s.at && other.until() > s.at })
}
