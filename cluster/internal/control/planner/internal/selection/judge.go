package selection

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/placement"
)

// A Unit is what decides which members may have the places of one unit.
type Unit struct {
	Name   model.Unit
	Pool   *Pool
	Roster *Roster
	Order  *record.Order
	Now    time.Time // by the wall clock, like the times of the order

	Removed bool          // the specification no longer has the unit
	Halted  bool          // the unit is to run nowhere
	Paused  bool          // the unit goes only to members that have held a place of it
	Pinned  string        // the only member that may be active; empty: any
	Bars    []*model.Wish // that keep members from the unit
	Command *model.Wish   // the latest Move or Restart that is open; nil: none
	Retried model.Member  // may be chosen although its back-off still runs; zero: nobody

	// Function is the group's placement function; nil if it has none. With false it had no usable answer.
	Function func(placement.Request) ([]string, bool)
}

// A Code says what keeps a member from a place.
type Code uint8

// The codes, in the order in which they are checked.
const (
	Fit             Code = iota // nothing
	NotCandidate                // the specification does not name it for the place
	OutOfContact                // the process is not its member's latest in contact
	Halted                      // the unit is halted or removed
	Taken                       // it has a place of the group at whose spares the unit runs
	Leaving                     // the process is about to leave
	Stranger                    // the specification no longer has the member
	Barred                      // a wish keeps this unit from it
	Blocked                     // a wish keeps all units from it
	Pinned                      // the unit is in maintenance on another member
	Paused                      // the unit is paused, and the member has held no place of it
	Lacks                       // its program lacks the application Subject
	CannotStart                 // its preflight says that a start of the application Subject would fail
	Failed                      // the unit has failed there lately
	ActiveForGroup              // it is active for another unit of the group
	StandbyForGroup             // it stands by for another unit of the group
	NoRoom                      // it has too little left of the dimension Subject
	TooSmall                    // it has too little of the dimension Subject ever to take over
	LeftOut                     // the group's placement function does not name it
	Unranked                    // that function has no usable answer
)

// A Verdict says whether a member may have a place.
type Verdict struct {
	Code    Code
	Subject string
}

// Judge reports whether a process may get a place.
func (u *Unit) Judge(place Place, member model.Member) Verdict {
	s := u.Roster.Seat(member.Name)
	switch {
	case u.Removed:
		return Verdict{Code: Halted}
	case s == nil || u.Pool.tiers(place).Of[s.Index] == 0:
		return Verdict{Code: NotCandidate}
	case s.Up != member || s.Load == nil:
		return Verdict{Code: OutOfContact}
	default:
		return u.judge(place, s)
	}
}

// Accepts is Judge for a member that gets a place without a ranking, as in a rebalance: the placement function has to name it, too.
func (u *Unit) Accepts(place Place, member model.Member) Verdict {
	if v := u.Judge(place, member); v.Code != Fit || u.Function == nil {
		return v
	}
	switch named, usable := u.ask(place); {
	case !usable:
		return Verdict{Code: Unranked}
	case !slices.Contains(named, member):
		return Verdict{Code: LeftOut}
	default:
		return Verdict{}
	}
}

// Fit reports whether a process may become active.
func (u *Unit) Fit(member model.Member) bool { return u.Judge(Active, member).Code == Fit }

// FitStandby reports whether a process may stand by.
func (u *Unit) FitStandby(member model.Member) bool { return u.Judge(Standby, member).Code == Fit }

// judge is Judge for a candidate in contact.
func (u *Unit) judge(place Place, s *Seat) Verdict {
	if v := u.eligible(place, s); v.Code != Fit || !u.Pool.Limited {
		return v
	}
	return u.room(place, s)
}

// eligible judges a candidate in contact as if it had room.
func (u *Unit) eligible(place Place, s *Seat) Verdict {
	if code := u.dismissal(s, s.Leaving); code != Fit {
		return Verdict{Code: code}
	}
	if place == Active && u.Pinned != "" && s.Name != u.Pinned {
		return Verdict{Code: Pinned}
	}
	if u.Paused && !u.hasHeld(s.Name) && !(place == Standby && isRestored(u.Order)) {
		return Verdict{Code: Paused}
	}
	if name, lacks := s.lacks(u.Pool.Run); lacks {
		return Verdict{Lacks, name}
	}
	if name, cannot := u.cannotStart(s); cannot {
		return Verdict{CannotStart, name}
	}
	if _, avoided := u.Avoided(s.Up); avoided {
		return Verdict{Code: Failed}
	}
	return Verdict{}
}

// cannotStart returns the first application whose preflight has failed on a member. What runs there already needs no start: a replica must
// not lose its place because an upgrade has taken its program away for a moment.
func (u *Unit) cannotStart(s *Seat) (string, bool) {
	if s.Program == nil || len(s.Program.Unable) == 0 || (u.Order.Active != nil && u.Order.Active.Member == s.Up) {
		return "", false
	}
	replica := u.Pool.Services != nil && slices.Contains(u.Order.Standby, s.Up)
	for _, name := range u.Pool.Run {
		runs := replica && slices.Contains(u.Pool.Services.Roles, name)
		if !runs && s.Program.CannotStart(u.Name.Group, name) != "" {
			return name, true
		}
	}
	return "", false
}

// Dismissal says by whose order a process has to give back what it holds; Fit if it may keep it.
func (u *Unit) Dismissal(member model.Member) Code {
	s := u.Roster.Seat(member.Name)
	if s == nil {
		s = &Seat{Stranger: true}
	}
	return u.dismissal(s, u.Roster.Leavers[member])
}

func (u *Unit) dismissal(s *Seat, leaving bool) Code {
	switch {
	case u.Halted:
		return Halted
	case u.Pool.Taken(s):
		return Taken
	case leaving:
		return Leaving
	case s.Stranger:
		return Stranger
	case u.Bar(s.Name) != nil:
		return Barred
	case s.Blocked:
		return Blocked
	default:
		return Fit
	}
}

// Bar returns the wish that keeps a member from the unit; nil if there is none.
func (u *Unit) Bar(name string) *model.Wish {
	for _, w := range u.Bars {
		if w.Member == name {
			return w
		}
	}
	return nil
}

// hasHeld reports whether a member has a place of the unit, had the active one last, or is named by a command.
func (u *Unit) hasHeld(name string) bool {
	commanded := u.Command != nil && u.Command.Member == name
	return commanded || u.Order.Last == name || Tried(u.Order, name)
}

// isRestored says whether the record of a unit's data is from a backup. Its copies then have to run, so that they can be compared.
func isRestored(o *record.Order) bool { return o.Service != nil && o.Service.Restored }

// room judges what a member holds already.
func (u *Unit) room(place Place, s *Seat) Verdict {
	p := u.Pool
	alone := p.Exclusive
	if place == Standby {
		alone = p.OneRole
	}
	if alone && s.Load.actives[p] > 0 {
		return Verdict{Code: ActiveForGroup}
	}
	if place == Standby { // a standby takes no room, but is of no use where it could never be active
		if dimension, short := p.short(s.Spec.Capacity, nil); short {
			return Verdict{TooSmall, dimension}
		}
		return Verdict{}
	}
	if p.OneRole && s.Load.standbys[p] > 0 && !u.displacesStandbys(s) {
		return Verdict{Code: StandbyForGroup}
	}
	if dimension, short := p.short(s.Spec.Capacity, s.Load.Used); short {
		return Verdict{NoRoom, dimension}
	}
	return Verdict{}
}

// displacesStandbys reports whether the unit may become active on a member that stands by for others under one_role: that member is
// its own standby, or the unit has lost its active and could run nowhere else.
func (u *Unit) displacesStandbys(s *Seat) bool {
	if slices.Contains(u.Order.Standby, s.Up) {
		return true
	}
	if !u.LacksActive() {
		return false
	}
	for other := range u.Candidates() {
		if other.Load != nil && other.Load.standbys[u.Pool] == 0 && u.judge(Active, other).Code == Fit {
			return false
		}
	}
	return true
}

// LacksActive reports whether the unit has no active in contact.
func (u *Unit) LacksActive() bool {
	return u.Order.Active == nil || !u.Roster.inContact(u.Order.Active.Member)
}
