package selection

import (
	"iter"
	"math"

	"github.com/gendac/gendac/cluster/model"
)

// noTier is the tier of a member that is no candidate: worse than all others.
const noTier = math.MaxInt16

// Tier returns a member's tier for the active place: 1 for the best.
func (u *Unit) Tier(name string) int {
	if s := u.Roster.Seat(name); s != nil && u.Pool.ForActive.Of[s.Index] > 0 {
		return int(u.Pool.ForActive.Of[s.Index])
	}
	return noTier
}

// IsCandidate reports whether the specification names a member for the active place.
func (u *Unit) IsCandidate(name string) bool { return u.Tier(name) != noTier }

// IsStandbyCandidate reports whether the specification names a member for a standby place.
func (u *Unit) IsStandbyCandidate(name string) bool {
	s := u.Roster.Seat(name)
	return s != nil && u.Pool.ForStandby.Of[s.Index] > 0
}

// Better reports whether the unit prefers one member to another for its active place. Members of one tier are equals.
func (u *Unit) Better(name, than string) bool { return u.Tier(name) < u.Tier(than) }

// Candidates yields the members that the specification names for the active place, best tier first.
func (u *Unit) Candidates() iter.Seq[*Seat] { return u.seats(u.Pool.ForActive.Seats) }

// Preferred yields the candidates of all tiers that are better than that of a member.
func (u *Unit) Preferred(to string) iter.Seq[*Seat] {
	tiers := u.Pool.ForActive.Seats
	return u.seats(tiers[:min(u.Tier(to)-1, len(tiers))])
}

// Rivals yields the candidates for a place that may rank before a member: those of its tier and of the better ones. A placement function may
// prefer any candidate.
func (u *Unit) Rivals(place Place, of string) iter.Seq[*Seat] {
	tiers := u.Pool.tiers(place)
	if s := u.Roster.Seat(of); s != nil && tiers.Of[s.Index] > 0 && u.Pool.Placement == "" {
		return u.seats(tiers.Seats[:tiers.Of[s.Index]])
	}
	return u.seats(tiers.Seats)
}

func (u *Unit) seats(tiers [][]int) iter.Seq[*Seat] {
	return func(yield func(*Seat) bool) {
		for _, tier := range tiers {
			for _, seat := range tier {
				if !yield(&u.Roster.Seats[seat]) {
					return
				}
			}
		}
	}
}

// AnyUp reports whether a candidate is in contact.
func (u *Unit) AnyUp() bool {
	for s := range u.Candidates() {
		if s.Load != nil {
			return true
		}
	}
	return false
}

// Misplaced reports whether the active is no candidate. It was one by an earlier specification, and goes on until another can take over.
func (u *Unit) Misplaced() bool {
	a := u.Order.Active
	return a != nil && !u.Removed && u.Pool.AtStandby == "" && !u.IsCandidate(a.Member.Name)
}

// Returns reports whether the active moves to a better member as soon as it can: by the rules unless a Move has overruled them, or
// because it is misplaced.
func (u *Unit) Returns() bool { return (u.Pool.Returns && u.Order.Chosen == "") || u.Misplaced() }

// WouldReturnFrom reports whether the rules would take the unit back from a member to where it is active.
func (u *Unit) WouldReturnFrom(name string) bool {
	return u.Pool.Returns && u.Better(u.Order.Active.Member.Name, name)
}

// StaysAway reports whether the unit belongs to one member alone, and that member is not to have it now.
func (u *Unit) StaysAway() bool {
	tiers := u.Pool.ForActive.Seats
	if len(tiers) != 1 || len(tiers[0]) != 1 {
		return false
	}
	s := &u.Roster.Seats[tiers[0][0]]
	if u.Pool.SpareOf != nil && (u.Pool.Taken(s) || s.Load == nil) { // an absent member is no spare
		return true
	}
	if u.Pool.Open && u.Name.Copy == s.Name && (s.Load == nil || s.Leaving) { // the unit comes and goes with its member
		return true
	}
	return u.Order.Active == nil && (s.Blocked || u.Bar(s.Name) != nil)
}

// Awaited returns the absent candidates that would be better than choice for the unit's first start. With all, any candidate may be.
func (u *Unit) Awaited(choice model.Member, all bool) []string {
	tiers, tier := u.Pool.ForActive.Seats, u.Tier(choice.Name)
	if all || u.Pool.Placement != "" || tier == noTier { // the function may prefer any of them
		return u.absent(tiers)
	}
	names := u.absent(tiers[:tier-1])
	if len(names) == 0 && u.Roster.Seat(choice.Name).Load.Actives > 0 { // an idle equal would be better
		return u.absent(tiers[tier-1 : tier])
	}
	return names
}

func (u *Unit) absent(tiers [][]int) (names []string) {
	for _, tier := range tiers {
		for _, seat := range tier {
			if s := &u.Roster.Seats[seat]; s.Load == nil {
				names = append(names, s.Name)
			}
		}
	}
	return names
}

// EqualStandbyMayCome reports whether a standby candidate as good as choice has yet to be heard of.
func (u *Unit) EqualStandbyMayCome(choice model.Member) bool {
	tiers := &u.Pool.ForStandby
	for _, seat := range tiers.Seats[tiers.Of[u.Roster.Seat(choice.Name).Index]-1] {
		if !u.Roster.Seats[seat].Listed {
			return true
		}
	}
	return false
}

// IsReserve reports whether standby_on names a member, and the unit prefers others for its active place.
func (u *Unit) IsReserve(name string) bool {
	return u.Pool.StandbyOn != nil && u.IsStandbyCandidate(name) && u.Tier(name) > 1
}

// BlocksReserve reports whether the unit lacks a standby because it is active on the reserve that would stand by. It then returns to a
// better member even if the group is packed, unless a command has put it there or has to move it.
func (u *Unit) BlocksReserve() bool {
	o := u.Order
	if o.Active == nil || !u.IsReserve(o.Active.Member.Name) || o.Chosen != "" || u.Pool.Manual {
		return false
	}
	return u.Vacancies() > 0 && !u.StandbyMayCome()
}

// Underused reports whether a candidate is active for less than its tier's even share of the group's units.
func (u *Unit) Underused(member model.Member) bool {
	tier := u.Pool.ForActive.Seats[u.Tier(member.Name)-1]
	return u.Roster.LoadOf(member).actives[u.Pool]*len(tier) < u.Pool.Units
}
