package selection

import (
	"slices"
	"strings"

	"golang.org/x/mod/semver"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// MayGo reports whether a running unit is as well off on another member as it is where it runs. A rebalance that nobody has asked for
// does not take it to an older build.
func (u *Unit) MayGo(to model.Member, automatic bool) bool {
	from := u.Order.Active.Member
	if to.Name == from.Name || u.Better(from.Name, to.Name) || !u.Fit(to) {
		return false
	}
	was, s := u.Roster.Seat(from.Name), u.Roster.Seat(to.Name)
	if !u.mayReceive(s, automatic) || (automatic && u.isCanary()) {
		return false
	}
	if u.Pool.Spread != "" {
		spreadCosts := u.Pool.spreadCosts(u.Roster)
		if u.standbysNear(s) > u.standbysNear(was) || spreadCosts[u.Pool.domain(s)] > spreadCosts[u.Pool.domain(was)] {
			return false
		}
	}
	return u.Accepts(Active, to).Code == Fit
}

// MayShift reports whether a running unit is as well off with a new standby as with one that it has.
func (u *Unit) MayShift(from, to model.Member, automatic bool) bool {
	if !slices.Contains(u.Order.Standby, from) || u.Holds(to.Name) || !u.FitStandby(to) {
		return false
	}
	was, s := u.Roster.Seat(from.Name), u.Roster.Seat(to.Name)
	if !u.mayReceive(s, automatic) || (automatic && !notOlder(s.Program, was.Program)) {
		return false
	}
	spreads := u.Pool.Spread == "" || u.Pool.domain(was) == u.Pool.domain(s) || u.near(s) <= u.near(was)
	return spreads && u.Accepts(Standby, to).Code == Fit
}

// mayReceive reports whether a rebalance may give a fit member a place of the unit.
func (u *Unit) mayReceive(s *Seat, automatic bool) bool {
	if _, shunned := u.Shunned(s.Up); shunned || u.isSpare(s) || u.RisksMore(s.Up) {
		return false
	}
	holder := u.Order.Active.Member.Name
	if u.doubted(s.Name) && !u.sameRevision(s.Name, holder) {
		return false
	}
	return !automatic || (notOlder(s.Program, u.Roster.Seat(holder).Program) && !u.hasOtherRevision(s.Name))
}

// notOlder reports whether a build is known to be the same as another, or newer. Versions that differ and have no order are neither.
func notOlder(build, than *record.Program) bool {
	switch {
	case than == nil:
		return true
	case build == nil: // it says so in a moment
		return false
	case build.Version == than.Version: // programs without a version may still differ in their release of gendac
		return !slices.ContainsFunc(than.Features, func(name string) bool { return !slices.Contains(build.Features, name) })
	}
	a, b := "v"+strings.TrimPrefix(build.Version, "v"), "v"+strings.TrimPrefix(than.Version, "v")
	return semver.IsValid(a) && semver.IsValid(b) && semver.Compare(a, b) > 0
}
