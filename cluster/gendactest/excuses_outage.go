package gendactest

import (
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A member is avoided for firstBackoff after a unit has failed there, and twice as long after each further failure.
const (
	firstBackoff   = 30 * time.Second
	longestBackoff = 5 * time.Minute
)

// An outage is a unit that is active nowhere, during the last second. The driver calls its methods with the mutex of the judge held.
type outage struct {
	*judge
	unit      spec.Unit
	last      *stay // its latest active; nil: it has not run since it was specified
	from, now time.Duration
}

func (j *judge) outageOf(u spec.Unit) outage {
	now := j.run.now()
	o := outage{judge: j, unit: u, last: j.lastActive(u.Name), from: now - lookEvery, now: now}
	if o.last != nil && o.since(replaced, o.last.member.Name(), o.last.began-orderTime) {
		o.last = nil
	}
	return o
}

// since says whether a cause has concerned the unit on a member, from a moment on.
func (o outage) since(kind causeKind, member string, from time.Duration) bool {
	return o.run.causes.has(cause{kind, member, o.unit.Name.String(), from, o.now})
}

// ableMember returns a member that nothing has kept from running the unit; empty if there is none.
func (o outage) ableMember() string {
	r := o.run
	switch {
	case r.majorityAtRisk(o.from, o.now), r.isHalted(r.units, o.unit, o.from, o.now):
		return ""
	case o.since(maintained|unstopped|withheld, "", o.from), o.hasCompleted(), o.mayBeUnguarded():
		return ""
	case o.awaitsItsMember(), o.awaitsFence(), o.awaitsHeldUnit():
		return ""
	}
	for _, name := range slices.Concat(o.unit.Tiers...) {
		if o.isFit(name) {
			return name
		}
	}
	return ""
}

// allowed is how long the unit may stay down while it could run.
func (o outage) allowed() time.Duration {
	allowed := o.run.aftermath() + startWithin
	if o.last == nil {
		allowed += o.run.spec.Timing.Settle.Std()
	}
	if delay := o.unit.FailoverDelay; delay != spec.Never && o.hasLostItsMember() {
		allowed += delay.Std()
	}
	return allowed
}

// began returns how early the cause of the outage may have come.
func (o outage) began() time.Duration {
	if o.last == nil {
		return 0
	}
	return min(o.last.until(), o.now) - o.run.aftermath()
}

func (o outage) hasLostItsMember() bool {
	return o.run.majorityAtRisk(o.began(), o.now) || slices.ContainsFunc(o.owners(), func(name string) bool { return o.since(troubled, name, o.began()) })
}

// owners returns the members to which the unit may belong: its latest active, or any candidate if it may have been on its way.
func (o outage) owners() []string {
	candidates := slices.Concat(o.unit.Tiers...)
	if o.last == nil {
		return candidates
	}
	name, u := o.last.member.Name(), o.unit
	movesByItself := u.RebalanceAfter > 0 || (u.Returns && tierOf(u, name) != 0)
	failsOver := !u.Manual && (o.since(failed, name, o.began()) || (u.FailoverDelay != spec.Never && o.since(troubled, name, o.began())))
	if movesByItself || failsOver || o.since(sentAway|moved|evened, name, o.began()) || o.since(redefined, name, o.last.origin.began) {
		return append(candidates, name)
	}
	return []string{name}
}

func (o outage) isFit(member string) bool {
	isDeclined := slices.Contains(o.declined[o.unit.Name.String()], member)
	return !isDeclined && !o.since(troubled|sentAway, member, o.from) && !o.run.isAvoided(o.unit, member) && o.hasRoom(member)
}

// backsOffAfter returns the failures that have a backoff. A restart in place has none, except that a service may have lost its data.
func backsOffAfter(u spec.Unit) causeKind {
	if u.Services != nil {
		return failed
	}
	return givenUp
}

// isAvoided says whether the backoff of a unit's failures on a member may still run.
func (r *run) isAvoided(u spec.Unit, member string) bool {
	backoff := firstBackoff
	for _, c := range r.causes.like(cause{backsOffAfter(u), member, u.Name.String(), 0, r.now()}) {
		if r.now() < c.from+backoff {
			return true
		}
		backoff = min(2*backoff, longestBackoff)
	}
	return false
}

// hasRoom says whether the places of other units leave a member to the unit.
func (o outage) hasRoom(member string) bool {
	u, used, isFollowed := o.unit, map[string]int{}, false
	if !competes(u) {
		return true
	}
	counted := map[model.Unit]bool{u.Name: true}
	for _, s := range o.stays {
		if s.member.Name() != member || s.unit.Rules == nil || counted[s.name.Unit] {
			continue
		}
		counted[s.name.Unit] = true
		isActive := s.start.Role == app.Active
		excludes := (u.Exclusive && isActive) || (u.OneRole && !isActive)
		if s.unit.Group == u.AtSpares || (s.unit.Group == u.Group && excludes) {
			return false
		}
		isFollowed = isFollowed || s.name.Unit == model.Unit{Group: u.AtStandby, Copy: u.Name.Copy}
		for dimension, amount := range s.unit.Uses {
			if isActive {
				used[dimension] += amount
			}
		}
	}
	for dimension, amount := range u.Uses {
		if used[dimension]+amount > o.run.spec.Members[member].Capacity[dimension] {
			return false
		}
	}
	return u.AtStandby == "" || isFollowed
}

// hasCompleted says whether the latest activation has ended by itself, for good.
func (o outage) hasCompleted() bool {
	last := o.lastActive(o.unit.Name)
	return last != nil && o.since(completed, "", last.began)
}

// mayBeUnguarded says whether a service may still be active on a member that is away: it was in maintenance during that absence.
func (o outage) mayBeUnguarded() bool {
	return o.unit.Services != nil && slices.ContainsFunc(o.owners(), func(name string) bool {
		faults := o.run.causes.like(cause{troubled, name, "", o.from, o.now})
		return slices.ContainsFunc(faults, func(fault cause) bool { return o.since(maintained, name, fault.from) })
	})
}

// awaitsItsMember says whether a unit that may go to no other member cannot run on its own.
func (o outage) awaitsItsMember() bool {
	isPaused := o.run.mayBePaused || o.since(paused, "", o.from)
	switch {
	case o.last == nil && isPaused:
		return true
	case o.last != nil && o.unit.Manual && o.since(givenUp, "", o.last.began): // it waits for a command
		return true
	}
	waits := isPaused || o.unit.Manual || o.unit.FailoverDelay == spec.Never
	return waits && slices.ContainsFunc(o.owners(), func(name string) bool { return !o.isFit(name) })
}

// awaitsFence says whether the required fence of a lost member has failed, and has yet to be tried again.
func (o outage) awaitsFence() bool {
	return o.unit.FenceRequired && slices.ContainsFunc(o.owners(), func(name string) bool { return o.since(unfenced, name, o.from) })
}

// formerHolders returns the active stays of other units that have had an application or an address of the unit since it last started.
// If the unit has a new application, then one that is not specified any more may be the same under its former name.
func (o outage) formerHolders() (found []*stay) {
	r := o.run
	if !r.causes.has(cause{kind: redefined | replaced, to: o.now}) {
		return nil
	}
	hasGained := o.hasGained()
	for _, s := range o.roles {
		isOver := o.last != nil && s.until() < o.last.began && s.release == nil
		if s.start.Role != app.Active || s.name.Unit == o.unit.Name || isOver {
			continue
		}
		_, exists := r.spec.Applications[s.name.App]
		isMovedHere := slices.Contains(o.unit.Run, s.name.App) && !runsApp(r.units, s.name.Unit, s.name.App)
		hasAddress := s.address != "" && slices.ContainsFunc(o.unit.Run, func(name string) bool { return vipOf(r.spec.Applications[name]) == s.address })
		if isMovedHere || hasAddress || (hasGained && !exists) {
			found = append(found, s)
		}
	}
	return found
}

// hasGained says whether the unit has an application that its latest activation did not run.
func (o outage) hasGained() bool {
	return o.last == nil || slices.ContainsFunc(o.unit.Run, func(name string) bool {
		return !slices.ContainsFunc(o.activations[o.unit.Name], func(s *stay) bool { return s.name.App == name && s.start.Epoch == o.last.start.Epoch })
	})
}

// awaitsHeldUnit says whether a former holder is kept from giving up what the unit needs.
func (o outage) awaitsHeldUnit() bool {
	return slices.ContainsFunc(o.formerHolders(), func(s *stay) bool {
		kinds := unstopped | unfenced | maintained
		if s.until() >= o.from {
			kinds |= locked | paused
		}
		return o.run.causes.has(cause{kinds, s.member.Name(), s.name.Unit.String(), o.from, o.now}) || (o.run.mayBePaused && kinds&paused != 0)
	})
}

// lastRelease returns from when the outage counts, if the unit waits for former holders; otherwise zero. Those update one at a time,
// with a pause of min_healthy. So the outage counts from that long after the latest stop.
func (o outage) lastRelease() (at time.Duration) {
	for _, s := range o.formerHolders() {
		if holder, stays := o.run.units.Find(s.name.Unit); stays && s.until() < forever {
			at = max(at, s.until()+holder.MinHealthy.Std())
		}
	}
	return at
}

// countLosses records whether max_lost may have paused the cluster: from when more members have a fault, until fewer than resume_below do.
func (r *run) countLosses() {
	lost := map[string]bool{}
	for _, c := range r.causes.like(cause{kind: troubled, from: r.now() - r.startAfter(), to: r.now()}) {
		lost[c.member] = true
	}
	switch {
	case r.spec.MaxLost == 0, len(lost) < r.spec.ResumeBelow:
		r.mayBePaused = false
	case len(lost) > r.spec.MaxLost:
		r.mayBePaused = true
	}
}
