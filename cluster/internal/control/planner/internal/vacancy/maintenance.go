package vacancy

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// In maintenance a service may stay active without its member, and so without a lease. The order says that before any member acts on it,
// and goes on saying it until the member has reported the opposite: withdrawing the wish does not end a service.

// Maintained returns the first of the wishes that puts a unit into maintenance at a member; nil if none does. A switchover away from the
// member that has begun is finished first.
func Maintained(wishes []*model.Wish, o *record.Order, member string) *model.Wish {
	if o.Quiesce && o.Target.Name != member && o.Active.Member.Name == member {
		return nil
	}
	for _, w := range wishes {
		if w.Member == "" || w.Member == member {
			return w
		}
	}
	return nil
}

// WithMembers returns the maintenance on the given members. If those differ, its number differs from that of all earlier maintenances,
// which are not kept.
func WithMembers(m record.Maintenance, members []string, now time.Time) record.Maintenance {
	members = slices.Compact(slices.Sorted(slices.Values(members)))
	if !slices.Equal(members, m.Members) {
		m.Members = members
		m.Number = max(m.Number+1, uint64(max(now.UnixMilli(), 0)))
	}
	return m
}

// Heard reports whether all instances that run at a member have carried out the maintenance of that number.
func Heard(reports []record.Report, member model.Member, number uint64) bool {
	return !slices.ContainsFunc(reports, func(r record.Report) bool {
		return r.Member == member && !r.Phase.Over() && r.Maintenance != number
	})
}

// A Service is the latest activation of a unit as maintenance sees it.
type Service struct {
	Member   string // empty: the unit has no activation
	Outlives bool   // one of its applications can go on without its member
	Stopped  bool   // its end is confirmed
	Guarded  bool   // it runs, and has carried out the present maintenance
}

// A Keeping says for which member a unit is kept because its service may be active there without a lease.
type Keeping uint8

// The verdicts of Keep.
const (
	Unchanged     Keeping = iota
	KeepForHolder         // the service is in maintenance
	EndedStopped          // the service has stopped
	EndedGuarded          // the lease guards the service again
)

// Keep reports what becomes of m.Unguarded.
func Keep(m *record.Maintenance, s Service) Keeping {
	switch {
	case s.Member != "" && m.Covers(s.Member) && s.Outlives:
		return KeepForHolder
	case m.Unguarded == "" || m.Covers(m.Unguarded):
		return Unchanged
	case s.Member == "" || s.Stopped:
		return EndedStopped
	case s.Guarded:
		return EndedGuarded
	default:
		return Unchanged
	}
}

// Abandoned reports whether a service may still be active since a maintenance that is over.
func Abandoned(m *record.Maintenance, h Holder) bool {
	return m != nil && m.Unguarded != "" && !m.Covers(m.Unguarded) && !h.Confirmed
}

// An Adoption says whether a member's process would find the commands that an earlier one has left running.
type Adoption uint8

// The verdicts of JudgeAdoption.
const (
	Adoptable    Adoption = iota // the process finds the commands that still run
	Undescribed                  // the process has yet to say where it looks
	OutOfItsView                 // the process would find none, and start them a second time
)

// JudgeAdoption compares the directory in which commands were left with that of a later process. The program is nil until that process
// has described itself. A release that names no directory is trusted.
func JudgeAdoption(left record.GuardDir, later *record.Program) Adoption {
	switch {
	case left == record.GuardDir{}:
		return Adoptable
	case later == nil:
		return Undescribed
	case later.GuardDir == record.GuardDir{}:
		return Adoptable
	}
	rebooted := later.GuardDir.Boot != left.Boot
	if later.GuardDir.Machine == left.Machine && (rebooted || later.GuardDir.Path == left.Path) {
		return Adoptable
	}
	return OutOfItsView
}
