package planner

import (
	"fmt"
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

// A healthy standby is replaced make-before-break. It is outgoing if its member may no longer have the place, and surplus if it
// comes after the unit's places in the order. Both follow from the stored order, so a new leader continues the replacement.

// usable reports whether a standby could take over now.
func (t *turn) usable(member model.Member) bool {
	return !t.gone(member) && t.ready(member) && t.behind(member) == ""
}

func (t *turn) countUsable(members []model.Member) (n int) {
	for _, member := range members {
		n += first(t.usable(member))
	}
	return n
}

// outgoing reports whether the specification or an operator wants the standby elsewhere.
func (t *turn) outgoing(member model.Member) bool {
	seat, known := t.seatOf[member.Name]
	_, barred := t.barred(member.Name)
	return !known || t.rules.standby.of[seat] == 0 || t.seats[seat].away || barred
}

// staying returns the standbys that are not outgoing. The caller must not modify the result.
func (t *turn) staying() []model.Member {
	if !slices.ContainsFunc(t.order.Standby, t.outgoing) {
		return t.order.Standby
	}
	return slices.DeleteFunc(slices.Clone(t.order.Standby), t.outgoing)
}

// mayBridge reports whether an outgoing standby is in a state to stay until it is replaced.
func (t *turn) mayBridge(member model.Member) bool {
	if !t.outgoing(member) || t.halted != nil || t.leavers[member] || completed(&t.order, t.rules) || !t.ready(member) {
		return false
	}
	if m := t.members[member]; m.State == model.Suspect && t.clock.Before(m.Expected) { // it has yet to answer a new leader
		t.wakeAt(t.now.Add(m.Expected.Sub(t.clock)))
		return true
	}
	return t.up(member.Name) == member
}

// replacementComes reports whether a standby is starting or catching up, or a member can fill a free place.
func (t *turn) replacementComes() bool {
	staying := t.staying()
	return t.countUsable(staying) < len(staying) || t.order.Active != nil && t.standbyMayCome()
}

// dropReplaced drops the outgoing standbys that the unit can do without.
func (t *turn) dropReplaced() {
	o := &t.order
	if !slices.ContainsFunc(o.Standby, t.outgoing) {
		return
	}
	have, comes := t.countUsable(t.staying()), t.replacementComes()
	o.Standby = slices.DeleteFunc(o.Standby, func(member model.Member) bool {
		if !t.outgoing(member) || t.aboutToTakeOver(member) {
			return false
		}
		if have < t.neededToDrop(member, comes) {
			have++
			return false
		}
		t.step("drop standby "+member.String(), t.obstacle(standby, member).Why)
		return true
	})
}

// neededToDrop returns how many other standbys must be usable before an outgoing one stops. A member that is being emptied is held up
// only for the floor, and only while that can end.
func (t *turn) neededToDrop(member model.Member, replacementComes bool) int {
	switch emptied := t.sentAway(member) != ""; {
	case emptied && !replacementComes:
		return 0
	case !emptied && (replacementComes || t.lacksActive()):
		return t.rules.Standbys
	default:
		return t.rules.Floor - 1
	}
}

// dropSurplus drops the standbys beyond the unit's places, except those that it is about to move to, and one for each place whose
// standby is not usable yet.
func (t *turn) dropSurplus() {
	o := &t.order
	if len(o.Standby) <= t.rules.Standbys || t.lacksActive() && len(t.probed()) > 0 { // any of them may be the furthest
		return
	}
	staying := slices.Clone(t.staying())
	for i := len(staying) - 1; i >= t.rules.Standbys; i-- {
		member := staying[i]
		if t.returns() && (o.Active == nil || t.better(member.Name, o.Active.Member.Name)) || t.isDestination(member.Name) {
			continue
		}
		if t.ready(member) && t.countUsable(staying[:i]) < t.rules.Standbys {
			continue
		}
		t.step("drop standby "+member.String(), "there is another, and the group does not prefer it to its active")
		o.Standby = slices.DeleteFunc(o.Standby, func(s model.Member) bool { return s == member })
	}
}

// standsIn reports whether a standby that is no candidate any more may succeed a lost or failed active, because no other is ready.
// The unit then moves on like any misplaced one.
func (t *turn) standsIn(member model.Member) bool {
	if !t.lacksActive() || t.pinned != "" || t.isCandidate(member.Name) || t.up(member.Name) != member || !t.ready(member) || t.sentAway(member) != "" {
		return false
	}
	if t.unable(member, t.rules.Run) != "" || t.full(active, &t.seats[t.seatOf[member.Name]]) != "" {
		return false
	}
	return !slices.ContainsFunc(t.order.Standby, func(s model.Member) bool { return t.fit(s) && t.ready(s) })
}

// activeLeaves reports whether the active has to move, and will not become a standby.
func (t *turn) activeLeaves() bool { return t.misplaced() || t.sentAway(t.order.Active.Member) != "" }

// awaitsFloor reports whether a move has to wait for a standby, because the unit would fall below its floor without the active's member.
func (t *turn) awaitsFloor() bool {
	if t.rules.Floor < 2 || !t.settled() || !t.activeLeaves() || t.countUsable(t.order.Standby) >= t.rules.Floor {
		return false
	}
	if t.sentAway(t.order.Active.Member) != "" && !t.replacementComes() {
		return false
	}
	t.held = fmt.Sprintf("%v waits for a new standby before it moves: its floor is %d", t.name, t.rules.Floor)
	return true
}

// alarmOutgoing names a standby that stays because nothing replaces it.
func (t *turn) alarmOutgoing() {
	if i := slices.IndexFunc(t.order.Standby, t.outgoing); i >= 0 && !t.replacementComes() {
		t.raise(Held, fmt.Sprintf("%s stays a standby until a candidate can replace it: the floor is %d", t.order.Standby[i].Name, t.rules.Floor))
	}
}
