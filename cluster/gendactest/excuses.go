package gendactest

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/spec"
)

// This file has what the judge of liveness excuses. Keep the table in docs/testing.md in step with it.

const (
	// longestBackoff is how long a member may be avoided after an application has failed there.
	longestBackoff = 5 * time.Minute
	// stopsPerVersion is how often one apply may stop an active: the second stop is of a successor that had the former definition.
	stopsPerVersion = 2
)

// competes says whether a unit may lack a place because other units have it.
func competes(u spec.Unit) bool {
	follows := u.AtStandby != "" || u.AtSpares != ""
	return len(u.Uses) > 0 || u.Exclusive || u.OneRole || follows
}

// pinned says whether a unit has only one candidate, as those of each_member do.
func pinned(u spec.Unit) bool { return !u.Open && len(slices.Concat(u.Tiers...)) == 1 }

// prerequisites returns the groups that have to run before a unit starts.
func prerequisites(u spec.Unit) []string {
	groups := slices.Clone(u.After)
	for _, need := range u.Needs {
		groups = append(groups, need.Group)
	}
	return groups
}

// isHalted says whether a halt or a mode concerns a unit in a period. The halt of any group may reach a unit that needs others.
func (r *run) isHalted(u spec.Unit, from, to time.Duration) bool {
	group := u.Group
	if len(u.Needs) > 0 {
		group = ""
	}
	return r.causes.has(cause{halted, "", group, from, to})
}

// hasCauseToStop says whether the stop of an active is explained by anything but an apply.
func (r *run) hasCauseToStop(s *stay) bool {
	name, group, from := s.member.Name(), s.name.Unit.Group, s.left-r.aftermath()
	if s.unit.Rules == nil || competes(s.unit) || mayReturn(s.unit, name) {
		return true
	}
	if r.majorityAtRisk(from, s.left) || r.isHalted(s.unit, from, s.left) {
		return true
	}
	return r.causes.has(cause{troubled | sentAway | moved, name, group, from, s.left}) ||
		r.causes.has(cause{failed, name, group, from, s.left + s.ctx.StopTimeout()})
}

// versionsBefore counts the applies that had changed the group of an active when it was stopped.
func (r *run) versionsBefore(s *stay) int {
	applied := map[time.Duration]bool{} // an apply leaves one cause for each unit
	for _, c := range r.causes.like(cause{redefined | replaced, "", s.name.Unit.Group, 0, s.left}) {
		applied[c.from] = true
	}
	return len(applied)
}

// countLosses notes whether max_lost may have paused the cluster: from when more members have a fault, until fewer than resume_below do.
func (r *run) countLosses() {
	lost := map[string]bool{}
	for _, c := range r.causes.like(cause{kind: troubled, from: r.now() - r.aftermath(), to: r.now()}) {
		lost[c.member] = true
	}
	switch {
	case r.spec.MaxLost == 0, len(lost) < r.spec.ResumeBelow:
		r.mayBePaused = false
	case len(lost) > r.spec.MaxLost:
		r.mayBePaused = true
	}
}

// allowedOutage is how long a unit may stay down while it could run.
func (r *run) allowedOutage(u spec.Unit) time.Duration {
	allowed := r.aftermath() + startWithin + r.spec.Timing.Settle.Std()
	if u.FailoverDelay != spec.Never {
		allowed += u.FailoverDelay.Std()
	}
	return allowed
}

// lastRelease returns from when the outage of a unit counts, if it waits for the former holders of an application; otherwise zero.
// Former holders update one at a time, with a pause of min_healthy. So the outage counts from that long after the latest stop.
func (r *run) lastRelease(u spec.Unit) (at time.Duration) {
	r.judge.mu.Lock()
	defer r.judge.mu.Unlock()
	if !hasGained(u, r.judge.versions) {
		return 0
	}
	for _, s := range r.judge.stopped {
		holder, stays := r.units.Find(s.name.Unit)
		if !stays || slices.Contains(holder.Run, s.name.App) {
			continue
		}
		_, exists := r.spec.Applications[s.name.App]
		mayBeRenamed, isMovedHere := !exists, slices.Contains(u.Run, s.name.App)
		if mayBeRenamed || isMovedHere {
			at = max(at, s.left+holder.MinHealthy.Std())
		}
	}
	return at
}

// hasGained says whether a unit runs an application that it did not run in one of the versions.
func hasGained(u spec.Unit, versions []*spec.Units) bool {
	for _, version := range versions {
		if slices.ContainsFunc(u.Run, func(name string) bool { return !runsApp(version, u.Name, name) }) {
			return true
		}
	}
	return false
}

// couldRun returns a member that nothing has kept from running a unit in the last second; empty if there is none.
func (r *run) couldRun(u spec.Unit) string {
	from, now := r.now()-lookEvery, r.now()
	if competes(u) || u.Placement != "" || r.mayBePaused || r.majorityAtRisk(from, now) {
		return ""
	}
	if r.isHalted(u, from, now) || r.isHeld(u, from, now) || r.awaitsItsMember(u, from, now) || r.isFailing(u, from, now) {
		return ""
	}
	if r.mayBeUnguarded(u, from, now) {
		return ""
	}
	for _, name := range slices.Concat(u.Tiers...) {
		avoided := r.causes.has(cause{failed, name, u.Group, now - longestBackoff, now})
		if !avoided && !r.causes.has(cause{troubled | sentAway, name, u.Group, from, now}) {
			return name
		}
	}
	return ""
}

// isHeld says whether a lock, a pause, maintenance or a failed stop concerns a unit in a period. After an apply that has changed
// a group, the unit may be waiting for an application or address of any other.
func (r *run) isHeld(u spec.Unit, from, to time.Duration) bool {
	group := u.Group
	if r.causes.has(cause{kind: redefined | replaced, to: to}) {
		group = ""
	}
	return r.causes.has(cause{held, "", group, from, to})
}

// mayBeUnguarded says whether a service may still be active on a member that is away in a period. That is so if the group was in
// maintenance during the member's absence. The causes do not tell maintenance from a lock or a pause, so those count too.
func (r *run) mayBeUnguarded(u spec.Unit, from, to time.Duration) bool {
	if u.Services == nil {
		return false
	}
	return slices.ContainsFunc(r.causes.like(cause{kind: troubled, from: from, to: to}), func(fault cause) bool {
		return r.causes.has(cause{held, "", u.Group, fault.from, to})
	})
}

// awaitsItsMember says whether a unit that does not fail over by itself may be waiting for a member, in a period.
func (r *run) awaitsItsMember(u spec.Unit, from, to time.Duration) bool {
	waits := u.Manual || u.FailoverDelay == spec.Never || u.FenceRequired
	return waits && r.causes.has(cause{troubled | sentAway, "", u.Group, from, to})
}

// isFailing says whether a failure of its group keeps a unit from all members in a period, and not only from the one where it failed.
func (r *run) isFailing(u spec.Unit, from, to time.Duration) bool {
	switch {
	case u.Manual: // waits for a command
		from = 0
	case u.Services != nil: // the other copies may lack the data
		from = to - longestBackoff
	}
	return r.causes.has(cause{failed, "", u.Group, from, to})
}
