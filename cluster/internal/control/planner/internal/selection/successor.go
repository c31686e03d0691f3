package selection

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
)

// A Reserve is a standby of a unit, and how far it has come.
type Reserve struct {
	Member model.Member
	Ready  bool // its applications stand by
	Lag    time.Duration

	Usable  bool // it could take over now. Successors does not read this
	Emptied bool // its member has to give the place back. Successors does not read this
}

// Successors yields the members that could be activated, best first. reserves are the unit's standbys, and unstarted says that its
// active has not come past its first start.
func (u *Unit) Successors(reserves []Reserve, unstarted bool) iter.Seq[model.Member] {
	return func(yield func(model.Member) bool) { u.eachSuccessor(reserves, unstarted, yield) }
}

// Successor returns the first of the Successors that MayFollow, leaving one member out.
func (u *Unit) Successor(reserves []Reserve, unstarted bool, except string) (next model.Member, found bool) {
	u.eachSuccessor(reserves, unstarted, func(member model.Member) bool {
		if member.Name != except && u.MayFollow(member) {
			next, found = member, true
		}
		return !found
	})
	return next, found
}

func (u *Unit) eachSuccessor(reserves []Reserve, unstarted bool, yield func(model.Member) bool) {
	o := u.Order
	if o.Quiesce && u.Fit(o.Target) && !yield(o.Target) {
		return
	}
	if u.Pool.FailoverDelay > 0 && u.LacksActive() { // the command is why the unit does not wait
		if called, fit := u.Called(); fit && !yield(called) {
			return
		}
	}
	for _, r := range leastBehind(reserves) {
		if (u.Fit(r.Member) || u.standsIn(r, reserves)) && !yield(r.Member) {
			return
		}
	}
	if former, can := u.Predecessor(); unstarted && can && !yield(former) {
		return
	}
	more := true
	var later, unproven, last []model.Member
	u.eachRanked(Active, func(member model.Member) bool {
		if _, shunned := u.Shunned(member); shunned {
			last = append(last, member)
		} else if u.unproven(member.Name) {
			unproven = append(unproven, member)
		} else if u.doubted(member.Name) {
			later = append(later, member)
		} else {
			more = yield(member)
		}
		return more
	})
	last = slices.Concat(later, unproven, last)
	for i := 0; more && i < len(last); i++ {
		more = yield(last[i])
	}
}

// leastBehind returns the standbys in the order in which they take over: those that are ready first, and of those the least behind.
func leastBehind(reserves []Reserve) []Reserve {
	if len(reserves) < 2 {
		return reserves
	}
	return slices.SortedStableFunc(slices.Values(reserves), func(a, b Reserve) int {
		switch {
		case a.Ready == b.Ready:
			return cmp.Compare(a.Lag, b.Lag)
		case a.Ready:
			return -1
		default:
			return 1
		}
	})
}

// standsIn reports whether a standby that is no candidate any more may succeed a lost or failed active, because no other is ready.
// The unit then moves on like any misplaced one.
func (u *Unit) standsIn(r Reserve, all []Reserve) bool {
	s := u.Roster.Seat(r.Member.Name)
	present := s != nil && s.Up == r.Member && r.Ready
	if !present || !u.LacksActive() || u.Pinned != "" || u.IsCandidate(s.Name) {
		return false
	}
	if _, lacks := s.lacks(u.Pool.Run); lacks || u.Dismissal(r.Member) != Fit || u.room(Active, s).Code != Fit {
		return false
	}
	return !slices.ContainsFunc(all, func(other Reserve) bool { return other.Ready && u.Fit(other.Member) })
}

// Predecessor returns the member from which a lost active was taking over, and whether that one could go on.
func (u *Unit) Predecessor() (model.Member, bool) {
	a := u.Order.Active
	if a == nil || a.Kind != app.Takeover || !u.LacksActive() {
		return model.Member{}, false
	}
	former := u.Roster.Up(a.From)
	return former, u.Fit(former)
}

// MayFollow reports whether the group's way of failing over lets the unit go to a member. One that fails over by command only goes back
// to its own member, where somebody wants it, and anywhere if somebody has sent it away from where it was.
func (u *Unit) MayFollow(member model.Member) bool {
	o := u.Order
	if !u.Pool.Manual || u.CalledTo(member.Name) {
		return true
	}
	last := cmp.Or(o.Active, o.Previous)
	if last == nil {
		return o.Last == "" || o.Last == member.Name || u.Dismissal(model.Member{Name: o.Last}) != Fit
	}
	chosen := o.Quiesce && o.Target == member
	sentAway := u.Roster.States[last.Member] == model.Left || u.Dismissal(last.Member) != Fit
	return last.Member.Name == member.Name || chosen || sentAway
}

// CalledTo reports whether a Move to a member is open that the unit has not begun.
func (u *Unit) CalledTo(name string) bool {
	w := u.Command
	return w != nil && w.What == model.Move && w.Member == name && w.ID > u.Order.Wish
}

// Called returns the member of such a Move, and whether there is one that may become active.
func (u *Unit) Called() (model.Member, bool) {
	if u.Command == nil || !u.CalledTo(u.Command.Member) {
		return model.Member{}, false
	}
	member := u.Roster.Up(u.Command.Member)
	return member, u.Fit(member)
}
