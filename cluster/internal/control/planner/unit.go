package planner

import (
	"bytes"
	"cmp"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// A unit is everything that is known of one unit of the specification. What is coupled to others is in rules, seats and loads.
type unit struct {
	name  model.Unit
	rules *rules
	index int // in the order in which units are planned
	place int // in the specification

	removed   bool    // the specification has it no more
	lead      *unit   // the one that this one follows: see AtStandby
	followers []*unit // those that follow this one

	order   record.Order  // as the dictionary has it, or as it is being stored
	storing bool          // it is being stored: the unit waits until that is answered
	before  *record.Order // what the dictionary has meanwhile, so that the unit still counts as one of its members
	reports []record.Report
	stages  []Stage // what it waited for at the end of its last turn
	alarms  []model.Alarm
	overdue model.Member // who is to get no more leases for it; zero: nobody
	fenced  model.Member // who is to be fenced for it; zero: nobody

	retryTurn time.Time // on the monotonic clock: the latest turn that pacing.Retries has given the unit

	onMove bool // it takes a part of the budget for moves
	held   hold // it does not move, or stop, for now

	down      *model.Moved // the unit was active, and does not run again yet; nil: it runs, or has not been active
	downSince time.Time    // on the monotonic clock

	former model.Definition // that it had by the version of the specification before, for Foresee
	renews bool             // it is its turn to start by its changed definition, in the same plan
	rearms bool             // the same for one of its standbys
	evenTo model.Member     // where a Rebalance wants it, until its next turn in the same plan; zero: nowhere
	shifts []standbyShift   // the same for its standbys

	wake time.Time // on the monotonic clock: when the unit is planned again by itself; zero: never
	heap int       // its place among those that are woken; -1: it has none
}

// A hold says what keeps a unit from moving or stopping; empty if nothing does.
type hold string

// suffix is for the end of a reason.
func (h hold) suffix() string {
	if h == "" {
		return ""
	}
	return ": " + string(h)
}

// hear takes the latest report of an instance, and says whether it has changed anything.
func (u *unit) hear(r record.Report) bool {
	i := slices.IndexFunc(u.reports, func(was record.Report) bool { return was.Member == r.Member && was.Instance.App == r.Instance.App })
	switch {
	case r.Phase == record.Unreported && i < 0:
		return false
	case r.Phase == record.Unreported:
		u.reports = slices.Delete(u.reports, i, i+1)
	case i < 0:
		u.reports = append(u.reports, r)
	case compare(r, u.reports[i]) == 0 && r.StopFailed == u.reports[i].StopFailed && r.Maintenance == u.reports[i].Maintenance &&
		(r.Probe == u.reports[i].Probe || reflect.DeepEqual(r.Probe, u.reports[i].Probe)):
		return false
	default:
		u.noteRestart(&u.reports[i], &r)
		u.reports[i] = r
	}
	return true
}

// compare is greater than zero if r is to be believed rather than other: the later one, or the more cautious.
func compare(r, other record.Report) int {
	return cmp.Or(
		cmp.Compare(r.Epoch, other.Epoch),
		cmp.Compare(r.Phase.Progress(), other.Phase.Progress()),
		cmp.Compare(r.Role, other.Role),
		cmp.Compare(r.Lag, other.Lag),
		cmp.Compare(r.Definition, other.Definition),
		bytes.Compare(r.Handover, other.Handover),
		cmp.Compare(r.Err, other.Err),
		r.Since.Compare(other.Since),
	)
}

// report returns what the instance of an application at member said, if it has accepted a goal of epoch or later.
func (u *unit) report(member model.Member, application string, epoch uint64) (record.Report, bool) {
	if r := u.latest(member, application); r != nil {
		return *r, r.Epoch >= epoch
	}
	return record.Report{}, false
}

// latest returns that report of whatever epoch, without a copy; nil if there is none.
func (u *unit) latest(member model.Member, application string) *record.Report {
	for i := range u.reports {
		if r := &u.reports[i]; r.Instance.App == application && r.Member == member && !onlyProbes(r) {
			return r
		}
	}
	return nil
}

// runOf are the applications that an activation has started, or is to start. One that the unit has come to have since waits for the next.
func (u *unit) runOf(a *record.Activation) []string {
	if len(a.Apps) == 0 {
		return u.rules.Run
	}
	return a.Apps
}

// standsByFormer says whether anything stands by at member by a former definition.
func (u *unit) standsByFormer(member model.Member) bool {
	return slices.ContainsFunc(u.reports, func(r record.Report) bool {
		return r.Member == member && r.Phase == record.Running && r.Role == app.Standby && u.differs(r.Definition)
	})
}

// complete says whether the unit has everything that its rules want, so that a member that comes changes nothing for it
// unless the unit returns to better members.
func (u *unit) complete() bool {
	o := &u.order
	return completed(o, u.rules) || o.Active != nil && !o.Quiesce && o.LostAt.IsZero() && o.MoveTo == (model.Member{}) && len(o.Standby) == u.rules.Standbys && len(u.alarms) == 0
}

// bare returns a copy without the handover.
func bare(a *record.Activation) *record.Activation {
	b := *a
	b.Handover = nil
	return &b
}

// clone returns a copy of which a turn may change everything but what an Activation holds.
func clone(o record.Order) record.Order {
	o.Standby, o.Failures = slices.Clone(o.Standby), slices.Clone(o.Failures)
	o.Absent, o.Completed = slices.Clone(o.Absent), slices.Clone(o.Completed)
	return o
}

// tidy gives empty lists their one form, so that an order equals itself after it was stored.
func tidy(o *record.Order) {
	if len(o.Standby) == 0 {
		o.Standby = nil
	}
	if len(o.Failures) == 0 {
		o.Failures = nil
	}
	if len(o.Completed) == 0 {
		o.Completed = nil
	}
	if len(o.Absent) == 0 {
		o.Absent = nil
	}
	if o.Active == nil && o.Previous == nil {
		o.Trial = record.Trial{}
	}
	o.Renews = o.Renews && o.Active != nil
	if !slices.Contains(o.Standby, o.Renewal.Member) {
		o.Renewal = record.Renewal{}
	}
}

// same says whether two orders tell the same.
func same(a, b *record.Order) bool {
	return a.Unit == b.Unit && a.Epoch == b.Epoch && a.Quiesce == b.Quiesce && a.Target == b.Target && a.LostAt.Equal(b.LostAt) && a.Wish == b.Wish && a.MoveTo == b.MoveTo && a.Cause == b.Cause && a.Renews == b.Renews && a.Renewal == b.Renewal &&
		a.StandbyWish == b.StandbyWish && a.Last == b.Last && a.Chosen == b.Chosen && a.Trial == b.Trial && a.TrialPutOff == b.TrialPutOff &&
		sameActivation(a.Active, b.Active) && sameActivation(a.Previous, b.Previous) &&
		slices.Equal(a.Standby, b.Standby) && slices.Equal(a.Failures, b.Failures) && slices.Equal(a.Absent, b.Absent) &&
		slices.Equal(a.Completed, b.Completed) && maps.Equal(a.Stopped, b.Stopped) &&
		(a.Kept == b.Kept || reflect.DeepEqual(a.Kept, b.Kept)) &&
		(a.Service == b.Service || reflect.DeepEqual(a.Service, b.Service)) && (a.Maintenance == b.Maintenance || reflect.DeepEqual(a.Maintenance, b.Maintenance))
}

func sameActivation(a, b *record.Activation) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Member == b.Member && a.Epoch == b.Epoch && a.FenceRequired == b.FenceRequired && a.Kind == b.Kind && a.From == b.From && a.Why == b.Why && a.Definition == b.Definition && slices.Equal(a.Apps, b.Apps) &&
		slices.Equal(a.Addresses, b.Addresses) && a.Fast == b.Fast && a.Released == b.Released &&
		len(a.Handover) == len(b.Handover) && !slices.ContainsFunc(a.Apps, func(name string) bool { return !bytes.Equal(a.Handover[name], b.Handover[name]) })
}
