package selection

import (
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

// MayGo reports whether a running unit is as well off on another member as it is where it runs.
func (u *Unit) MayGo(to model.Member, automatic bool) bool {
	from := u.Order.Active.Member
	if to.Name == from.Name || u.Better(from.Name, to.Name) || !u.Fit(to) {
		return false
	}
	s := u.Roster.Seat(to.Name)
	if _, shunned := u.Shunned(to); shunned || (automatic && u.isSpare(s)) {
		return false
	}
	return u.Pool.Spread == "" || u.standbysNear(s) <= u.standbysNear(u.Roster.Seat(from.Name))
}

// MayShift reports whether a running unit is as well off with a new standby as with one that it has.
func (u *Unit) MayShift(from, to model.Member) bool {
	if !slices.Contains(u.Order.Standby, from) || u.Holds(to.Name) || !u.FitStandby(to) {
		return false
	}
	was, s, label := u.Roster.Seat(from.Name), u.Roster.Seat(to.Name), u.Pool.Spread
	if _, shunned := u.Shunned(to); shunned || u.isSpare(s) {
		return false
	}
	return label == "" || was.Spec.Labels[label] == s.Spec.Labels[label] || u.near(s) <= u.near(was)
}
