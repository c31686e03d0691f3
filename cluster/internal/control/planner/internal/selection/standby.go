package selection

import (
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

// A healthy standby is replaced make-before-break. It is outgoing if its member may no longer have the place, and surplus if it
// comes after the unit's places in the order. Both follow from the stored order, so a new leader continues the replacement.

// Outgoing reports whether the specification or an operator wants a standby elsewhere.
func (u *Unit) Outgoing(member model.Member) bool {
	s := u.Roster.Seat(member.Name)
	return s == nil || u.Pool.ForStandby.Of[s.Index] == 0 || s.Away() || u.Bar(s.Name) != nil
}

// Staying returns the standbys that are not outgoing. The caller must not modify the result.
func (u *Unit) Staying() []model.Member {
	if !slices.ContainsFunc(u.Order.Standby, u.Outgoing) {
		return u.Order.Standby
	}
	return slices.DeleteFunc(slices.Clone(u.Order.Standby), u.Outgoing)
}

// Vacancies returns how many standby places have no standby that stays. Below zero there is a surplus.
func (u *Unit) Vacancies() int { return u.Pool.Standbys - len(u.Staying()) }

// Holds reports whether a member, in whatever process, is active for the unit or stands by.
func (u *Unit) Holds(name string) bool {
	o := u.Order
	return (o.Active != nil && o.Active.Member.Name == name) || slices.ContainsFunc(o.Standby, func(s model.Member) bool { return s.Name == name })
}

// NextStandby returns the best member for a free standby place, leaving out those that have failed in the present epoch.
func (u *Unit) NextStandby(failed []model.Member) (next model.Member, found bool) {
	u.eachRanked(Standby, func(member model.Member) bool {
		isBetter := !found || !u.unproven(member.Name)
		if isBetter && !u.Holds(member.Name) && !slices.Contains(failed, member) {
			next, found = member, true
		}
		return !found || u.unproven(next.Name)
	})
	return next, found
}

// StandbyMayCome reports whether a standby place is free, and a member could fill it.
func (u *Unit) StandbyMayCome() bool {
	if u.Vacancies() <= 0 {
		return false
	}
	_, found := u.NextStandby(nil)
	return found
}

// AboutToTakeOver reports whether a standby that has just become active for another unit is about to do so for this one.
func (u *Unit) AboutToTakeOver(member model.Member) bool {
	return u.Pool.OneRole && (u.LacksActive() || u.Order.Target == member) && u.Fit(member)
}

func (u *Unit) staying(reserves []Reserve) []Reserve {
	return slices.DeleteFunc(slices.Clone(reserves), func(r Reserve) bool { return u.Outgoing(r.Member) })
}

func countUsable(reserves []Reserve) (n int) {
	for _, r := range reserves {
		if r.Usable {
			n++
		}
	}
	return n
}

// ReplacementComes reports whether a standby is starting or catching up, or a member can fill a free place.
func (u *Unit) ReplacementComes(reserves []Reserve) bool {
	staying := u.staying(reserves)
	return countUsable(staying) < len(staying) || (u.Order.Active != nil && u.StandbyMayCome())
}

// Replaced returns the outgoing standbys that the unit can do without.
func (u *Unit) Replaced(reserves []Reserve) (drop []model.Member) {
	have, comes := countUsable(u.staying(reserves)), u.ReplacementComes(reserves)
	for _, r := range reserves {
		switch {
		case !u.Outgoing(r.Member) || u.AboutToTakeOver(r.Member):
		case have < u.neededToDrop(r.Emptied, comes):
			have++
		default:
			drop = append(drop, r.Member)
		}
	}
	return drop
}

// neededToDrop returns how many other standbys must be usable before an outgoing one stops. A member that is being emptied is held up
// only for the floor, and only while that can end.
func (u *Unit) neededToDrop(emptied, replacementComes bool) int {
	switch {
	case emptied && !replacementComes:
		return 0
	case !emptied && (replacementComes || u.LacksActive()):
		return u.Pool.Standbys
	default:
		return u.Pool.Floor - 1
	}
}

// Surplus returns the standbys beyond the unit's places, the last first. It spares those that the unit is about to move to, and one for
// each place whose standby is not usable yet.
func (u *Unit) Surplus(reserves []Reserve) (drop []model.Member) {
	o, staying := u.Order, u.staying(reserves)
	for i := len(staying) - 1; i >= u.Pool.Standbys; i-- {
		name := staying[i].Member.Name
		preferred := u.Returns() && (o.Active == nil || u.Better(name, o.Active.Member.Name))
		destination := o.Target.Name == name || o.MoveTo.Name == name || u.CalledTo(name)
		bridges := staying[i].Ready && countUsable(staying[:i]) < u.Pool.Standbys
		if !preferred && !destination && !bridges {
			drop = append(drop, staying[i].Member)
		}
	}
	return drop
}

// BelowFloor reports whether the unit would fall below its floor without the member of its active, and has to wait for a standby.
// emptied says that this member has to give the unit back. Then the unit waits only while a replacement comes.
func (u *Unit) BelowFloor(reserves []Reserve, emptied bool) bool {
	if countUsable(reserves) >= u.Pool.Floor {
		return false
	}
	if emptied {
		return u.ReplacementComes(reserves)
	}
	return u.Misplaced()
}
