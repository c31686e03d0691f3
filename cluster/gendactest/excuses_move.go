package gendactest

import (
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/spec"
)

// obstacles keep a unit from starting on the member for which it has stopped.
const obstacles = troubled | sentAway | failed | halted | replaced

// returns says whether the unit stops for a member of a better tier.
func (s stop) returns() bool {
	return s.inAnyEra(func(_ era, u spec.Unit) bool {
		own := tierOf(u, s.of.member.Name())
		mayReturn := u.Returns || u.StandbyOn != nil
		return mayReturn && own > 0 && s.goesTo(s.available(u.Tiers[:own]))
	})
}

// available returns the other members of some tiers, without those that were down or barred from the unit all along.
func (s stop) available(tiers []spec.Tier) []string {
	return slices.DeleteFunc(without(slices.Concat(tiers...), s.of.member.Name()), func(name string) bool {
		if s.next != nil && s.next.member.Name() == name {
			return false
		}
		away := s.run.causes.like(cause{down | sentAway, name, s.of.name.Unit.String(), s.at, s.at})
		return slices.ContainsFunc(away, func(c cause) bool { return c.from < s.from-orderTime })
	})
}

// goesTo says whether the unit starts on one of some members next, or something has come between.
func (s stop) goesTo(members []string) bool {
	return slices.ContainsFunc(members, func(name string) bool {
		return s.next == nil || s.next.member.Name() == name || s.run.causes.has(cause{obstacles, name, s.of.name.Unit.String(), s.from, s.next.began})
	})
}

// movesPerDisturbance is how often a unit may move after the latest disturbance: once because of it, and twice for balance.
const movesPerDisturbance = 3

// rebalances says whether the unit stops for another member within its budget of moves. A group that does not balance has no budget,
// and neither has a cluster at rest. Whether a move improves the balance is for the planner's tests to say.
func (s stop) rebalances() bool {
	isAsked := s.run.causes.has(s.concerning(evened, s.from, s.at))
	return s.inAnyEra(func(_ era, u spec.Unit) bool {
		tiers := u.Tiers
		if u.Returns {
			tiers = tiers[:tierOf(u, s.of.member.Name())+1]
		}
		balances := isAsked || (u.RebalanceAfter > 0 && !s.isAtRest(u))
		return balances && s.goesTo(s.available(tiers)) && s.movesSince(s.lastDisturbance()) < movesPerDisturbance
	})
}

// lastDisturbance returns when a cause last began or ended before the stop, or the specification changed; zero if none has.
func (s stop) lastDisturbance() (at time.Duration) {
	for _, c := range s.run.causes.like(cause{kind: anyCause, to: s.at - 1}) {
		at = max(at, c.from)
		if c.to < s.at {
			at = max(at, c.to)
		}
	}
	for _, e := range s.erasIn(s.at, s.at) {
		if e.from > s.run.opened {
			at = max(at, e.from)
		}
	}
	return at
}

// movesSince counts how often the unit has left one member for another, from a moment until the stop.
func (s stop) movesSince(from time.Duration) (moves int) {
	stays := s.activations[s.of.name.Unit]
	for i, next := range stays[1:] {
		if was := stays[i]; was.member != next.member && was.until() >= from && next.began <= s.of.began {
			moves++
		}
	}
	return moves
}

// isAtRest says whether nothing has happened for so long that the unit's group must have found its balance.
func (s stop) isAtRest(u spec.Unit) bool {
	r, from := s.run, s.at-orderTime-u.RebalanceAfter.Std()
	if r.causes.has(cause{redefined, "", u.Group, 0, s.at}) {
		from -= u.MinHealthy.Std()
	}
	isDisturbed := s.lastDisturbance() > max(0, from) || r.causes.has(cause{kind: troubled | resized, from: from - r.aftermath(), to: s.at - 1})
	mayBackOff := r.causes.has(cause{kind: backsOffAfter(u), from: from - longestBackoff, to: s.at})
	return !isDisturbed && !mayBackOff && !slices.ContainsFunc(s.roles, func(other *stay) bool {
		isForThisMove := other.start.Role == app.Standby && other.began >= from
		hasStarted := other.began < s.at && other.ready >= from && !isForThisMove
		hasStopped := other.start.Role == app.Active && other.until() < s.at && other.ended >= from
		return hasStarted || hasStopped
	})
}
