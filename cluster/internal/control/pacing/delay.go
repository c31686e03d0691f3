package pacing

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/spec"
)

// A Loss is what decides whether a unit waits for the member that has lost it.
type Loss struct {
	At    time.Time // zero: the member was not lost
	Delay spec.Duration

	Chosen    bool // a successor was chosen before the loss
	Commanded bool // an operator wants the unit on another member, which may have it
	SentAway  bool // the member would have to give the unit back anyway
	Undone    bool // it was taking over, never ran, and the former active can go on
	Repeated  bool // it was lost before, and again before the unit came to run
	Fit       bool // a process of the member is in contact, and may have the unit
	InContact bool // the lost process itself is in contact again
}

// A Delay is the verdict on a loss.
type Delay uint8

// The verdicts.
const (
	FailOver Delay = iota // the unit goes to the next member
	Await                 // there is still time for the member to come back
	Resume                // the member is back in time
)

// FailoverDelay reports whether a unit waits for its lost member, and until when. A member that dies in every start would keep the unit
// down for ever if it restarted within a finite delay each time, so it is not waited for.
func FailoverDelay(l Loss, now time.Time) (Delay, time.Time) {
	until := l.At.Add(l.Delay.Std())
	over := l.At.IsZero() || !now.Before(until) || l.At.After(now.Add(l.Delay.Std())) // the clock of a former leader may have been ahead
	crashes := l.Repeated && l.Delay < spec.Never
	switch {
	case l.Delay == 0, over, l.Chosen, l.Commanded, l.SentAway, l.Undone, crashes:
		return FailOver, time.Time{}
	case l.Fit:
		return Resume, time.Time{}
	case l.InContact:
		return FailOver, time.Time{}
	default:
		return Await, until
	}
}

// Arrivals is how long no member must have come before copies on an open type first start, within the time to settle. Nobody knows how
// many members are starting together, and the first would get all copies only to give most of them away.
const Arrivals = 500 * time.Millisecond

// Within returns the end of a wait that began at a stored time, and whether it is yet to come.
func Within(since time.Time, wait spec.Duration, now time.Time) (until time.Time, waits bool) {
	until = since.Add(wait.Std())
	return until, now.Before(until) && !since.After(now)
}

// Absences are the lost members for which standby places are kept, for replace_after. Their methods reuse the slice.
type Absences []record.Absence

// Has reports whether a place is kept for a member.
func (as Absences) Has(member string) bool {
	return slices.ContainsFunc(as, func(a record.Absence) bool { return a.Member == member })
}

func (as Absences) without(member string) Absences {
	return slices.DeleteFunc(as, func(a record.Absence) bool { return a.Member == member })
}

// With adds the loss of a member.
func (as Absences) With(member string, since time.Time) Absences {
	return append(as.without(member), record.Absence{Member: member, Since: since})
}

// Filled returns the absences after a member has got a place. Only vacant places are kept: the member that has been away for longest
// loses its place first.
func (as Absences) Filled(member string, vacancies int) Absences {
	as = as.without(member)
	slices.SortStableFunc(as, func(a, b record.Absence) int { return a.Since.Compare(b.Since) })
	return slices.Delete(as, 0, max(0, len(as)-vacancies))
}

// KeepAll reports whether all vacant places are kept for members that may come back, and when the first is no longer.
func (as Absences) KeepAll(vacancies int, wait spec.Duration, now time.Time) (first time.Time, all bool) {
	kept := 0
	for _, a := range as {
		until, waits := Within(a.Since, wait, now)
		if !waits {
			continue
		}
		kept++
		if first.IsZero() || until.Before(first) {
			first = until
		}
	}
	return first, kept > 0 && kept >= vacancies
}

// ArrivalsFor returns how long no member must have come before a unit of so many first starts, and the bound of that wait. A group
// that never rebalances has only this chance to spread, so it waits for longer before it joins another active on its member.
func ArrivalsFor(r *spec.Rules, units int, sharesMember bool, settle time.Duration) (calm, atMost time.Duration) {
	switch {
	case r.Open && r.RebalanceAfter == 0 && sharesMember:
		return settle, 5 * settle
	case r.Open && units > 1:
		return Arrivals, settle
	}
	return 0, 0
}
