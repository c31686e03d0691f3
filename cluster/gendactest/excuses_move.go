package gendactest

import (
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/model"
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

// rebalances says whether the unit stops for another member, because the load or its spread is uneven.
func (s stop) rebalances() bool {
	isAsked := s.run.causes.has(s.concerning(evened, s.from, s.at))
	return s.inAnyEra(func(e era, u spec.Unit) bool {
		if u.RebalanceAfter == 0 && !isAsked {
			return false
		}
		tiers := u.Tiers
		if u.Returns {
			tiers = tiers[:tierOf(u, s.of.member.Name())+1]
		}
		others := s.available(tiers)
		return s.goesTo(others) && (s.isUneven(e, others) || s.sharesDomain(e, u, others))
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

// isUneven says whether the member has two active units more than one of some others. A move may be a link in a chain, so the
// members between which other units move at that time count too. Members of different capacities have no equal shares.
func (s stop) isUneven(e era, others []string) bool {
	own := s.of.member.Name()
	givers, takers := []string{own}, slices.Clone(others)
	least, most := s.loads(e.units)
	for unit, stays := range s.activations {
		for i, next := range stays[1:] {
			was := stays[i]
			if unit != s.of.name.Unit && was.member != next.member && was.until() <= s.at+orderTime && next.began >= s.from {
				givers, takers = append(givers, was.member.Name()), append(takers, next.member.Name())
			}
		}
	}
	peak := 0
	for _, name := range givers {
		peak = max(peak, most[name])
	}
	return slices.ContainsFunc(takers, func(name string) bool {
		return peak >= least[name]+2 || !maps.Equal(e.spec.Members[name].Capacity, e.spec.Members[own].Capacity)
	})
}

// loads returns for each member how many active units it has had at least and at most, shortly before the stop. A unit of each_member
// belongs to its member also while it restarts, unless it was told not to run.
func (s stop) loads(units *spec.Units) (least, most map[string]int) {
	least, most = map[string]int{}, map[string]int{}
	for unit, stays := range s.activations {
		throughout := map[string]bool{}
		for _, other := range s.around(stays) {
			throughout[other.member.Name()] = s.isSteady(other) || throughout[other.member.Name()]
		}
		if u, has := units.Find(unit); has && tierOf(u, unit.Copy) == 0 {
			const idle = halted | paused | sentAway | givenUp | completed | replaced
			since := min(s.from, s.idleSince(unit))
			throughout[unit.Copy] = throughout[unit.Copy] || (independent(u) && !s.run.causes.has(cause{idle, unit.Copy, unit.String(), since, s.at}))
		}
		if s.wasDiverted(unit) {
			throughout[s.of.member.Name()] = false
		}
		for name, is := range throughout {
			most[name]++
			if is {
				least[name]++
			}
		}
	}
	return least, most
}

// around returns those of a unit's active stays that the leader may have counted. It counts a moving unit at its destination.
func (s stop) around(stays []*stay) (found []*stay) {
	for i, other := range stays {
		isOnItsWay := i == 0 || s.mayBeRecalled(stays[i-1])
		if (other.began <= s.at || isOnItsWay) && other.until() >= s.from {
			found = append(found, other)
		}
	}
	return found
}

// mayBeRecalled says whether the leader may have ordered the end of another stay before this stop. An order that the operator had
// asked for by then arrives late at a member that has a fault.
func (s stop) mayBeRecalled(other *stay) bool {
	member, reachable := other.member.Name(), s.at
	for _, fault := range s.run.causes.like(cause{impaired, member, "", s.at, s.at}) {
		if s.run.causes.has(cause{sentAway | moved, member, other.name.Unit.String(), fault.from - orderTime, s.at}) {
			reachable = max(reachable, min(fault.to, s.at+s.run.aftermath()))
		}
	}
	return other.until() <= reachable+orderTime
}

// wasDiverted says whether another unit may have been on its way to the member, and was kept from arriving there.
func (s stop) wasDiverted(unit model.Unit) bool {
	own := s.of.member.Name()
	return slices.ContainsFunc(s.activations[unit], func(was *stay) bool {
		ended := was.ended
		if next := s.successor(was); !was.over && next != nil { // a move whose holder is lost lasts until the failover
			ended = next.began
		}
		isLeaving := was.left > 0 && was.left <= s.at && ended >= s.from
		if !isLeaving || was.member == s.of.member || was.unit.Rules == nil {
			return false
		}
		mayCome := tierOf(was.unit, own) >= 0 || (was.unit.Open && tierOf(was.unit, unit.Copy) < 0)
		return mayCome && s.run.causes.has(cause{obstacles, own, unit.String(), s.from, ended + orderTime})
	})
}

// isSteady says whether a stay has run all the while that the stop may have been decided.
func (s stop) isSteady(other *stay) bool { return other.began <= s.from && other.until() > s.at }

// isSuperseded says whether another activation of a stay's unit had begun before the stop. A paused process learns that only later.
func (s stop) isSuperseded(other *stay) bool {
	return slices.ContainsFunc(s.activations[other.name.Unit], func(next *stay) bool {
		return next.member != other.member && next.began > other.began && next.began <= s.at
	})
}

// idleSince returns when the activation ended that a unit had before the stop was decided; zero if it had none.
func (s stop) idleSince(unit model.Unit) (at time.Duration) {
	for _, other := range s.activations[unit] {
		if other.began <= s.from {
			at = other.until()
		}
	}
	return at
}

// sharesDomain says whether another copy of the group is in the unit's domain of spread, and one of some members is in a domain without any.
func (s stop) sharesDomain(e era, u spec.Unit, others []string) bool {
	if u.Spread == "" {
		return false
	}
	domain := func(member string) string { return e.spec.Members[member].Labels[u.Spread] }
	visited, occupied := map[string]bool{}, map[string]bool{domain(s.of.member.Name()): true}
	for unit, stays := range s.activations {
		for _, other := range s.around(stays) {
			if unit.Group == u.Group && unit != u.Name {
				at := domain(other.member.Name())
				visited[at] = true
				occupied[at] = occupied[at] || (s.isSteady(other) && !s.isSuperseded(other))
			}
		}
	}
	return visited[domain(s.of.member.Name())] && slices.ContainsFunc(others, func(name string) bool { return !occupied[domain(name)] })
}
