package gendactest

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/model"
)

// applies returns the applies that may have outdated the stay. A lock or a rollout may delay their effect for any time. But a stay that
// has begun by the new version has no reason to stop, nor has an instance that the former version lacked.
func (s stop) applies() []cause {
	found := s.run.causes.like(s.concerning(redefined|replaced, s.run.earliestOrder(s.of.member, s.queuedSince(s.of.origin)), s.at))
	isEarly := len(found) > 0 && s.awaitsItsTurn()
	return slices.DeleteFunc(found, func(c cause) bool {
		if c.kind == redefined && isEarly {
			return true
		}
		return c.to < s.of.origin.began && !slices.ContainsFunc(s.eras, func(e era) bool {
			return e.from <= c.from && runsApp(e.units, s.of.name.Unit, s.of.name.App)
		})
	})
}

// queuedSince returns how early the order for a stay may have reached its member. If the stay began at the instant at which its
// predecessor there ended, the order was waiting for that stop.
func (h *history) queuedSince(s *stay) time.Duration {
	since := s.began
	for _, other := range h.activations[s.name.Unit] {
		isPredecessor := other.member == s.member && other.start.Epoch < s.start.Epoch
		if isPredecessor && other.over && other.ended == s.began {
			since = min(since, other.until())
		}
	}
	return since
}

// awaitsItsTurn says whether the stop was ordered while the rollout of the group's latest definition was busy with another unit,
// undisturbed: that unit was stopping, or ran while none can have been healthy for min_healthy.
func (s stop) awaitsItsTurn() bool {
	own := s.of.name.Unit
	applies := s.run.causes.like(cause{redefined, "", own.Group, 0, s.at})
	if len(applies) == 0 {
		return false
	}
	latest := applies[len(applies)-1]
	return slices.ContainsFunc(s.renewed, func(other *stay) bool {
		isPeer := other.name.Unit.Group == own.Group && other.name.Unit != own
		cameFirst := other.left >= latest.from && other.left < s.ordered
		if !isPeer || !cameFirst || s.isDisturbed(other, other.left) {
			return false
		}
		if s.ordered < other.ended {
			return true
		}
		next := s.successor(other)
		if next == nil || next.unit.Rules == nil || next.origin.began < latest.to || s.isDisturbed(next, other.left) {
			return false
		}
		provenAt := s.firstRun(next.unit.Definition, latest.from) + next.unit.MinHealthy.Std()
		return next.began <= s.ordered && s.ordered < min(next.until(), provenAt)
	})
}

// isDisturbed says whether anything but the rollout has happened to another stay, to the member or to the majority, from a moment until the stop.
func (s stop) isDisturbed(other *stay, from time.Duration) bool {
	const kinds = troubled | failed | halted | sentAway | replaced
	from = min(from, s.from)
	return s.run.causes.has(cause{kinds, other.member.Name(), other.name.Unit.String(), from, s.at}) ||
		s.run.causes.has(s.concerning(impaired, from, s.at)) || s.run.majorityAtRisk(from, s.at)
}

// firstRun returns when the group first started by a definition after an apply. If a unit had that definition at the time of the
// apply, as before a rollback, the result is long ago.
func (s stop) firstRun(definition model.Definition, applied time.Duration) time.Duration {
	first := s.at
	for unit, stays := range s.activations {
		for _, other := range stays {
			if unit.Group != s.of.name.Unit.Group || !other.mayRunBy(definition) {
				continue
			}
			if other.began > applied {
				first = min(first, other.began)
			} else if next := s.successor(other); next == nil || next.began >= applied-orderTime {
				return -forever
			}
		}
	}
	return first
}

// mayRunBy says whether a stay has a definition: the one of its start, or the one of the stay from which it has kept its own.
func (s *stay) mayRunBy(definition model.Definition) bool {
	return slices.ContainsFunc([]*stay{s, s.origin}, func(by *stay) bool { return by.unit.Rules == nil || by.unit.Definition == definition })
}
