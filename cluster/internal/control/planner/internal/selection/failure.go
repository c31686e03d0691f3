package selection

import (
	"cmp"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// After a failure a member is not chosen for a while, which doubles with each in a row. A move that only the specification
// wants, away from an active that is well, is put off for longer: it costs an outage each time.
const (
	FirstBackoff  = 30 * time.Second
	MaxBackoff    = 5 * time.Minute
	maxPreference = 24 * time.Hour
)

// waitedOut returns how long a failure is waited out, if never longer than limit. The first loss of a process costs
// nothing: a machine that has failed once gets its groups back when it returns.
func waitedOut(f record.Failure, limit time.Duration) time.Duration {
	count := f.Count
	if f.Lost {
		count--
	}
	if count < 1 {
		return 0
	}
	wait := FirstBackoff
	for ; count > 1 && wait < limit; count-- {
		wait *= 2
	}
	return min(wait, limit)
}

// Backoff returns how long a failure keeps its member from being chosen.
func Backoff(f record.Failure) time.Duration { return waitedOut(f, MaxBackoff) }

// PreferAgain returns from when on a healthy active may be moved to where a failure was.
func PreferAgain(f record.Failure) time.Time {
	return f.Until.Add(waitedOut(f, maxPreference) - Backoff(f))
}

// LongAgo returns from when on the failure of a member that is not tried again no longer counts for the row. A machine may take long to
// start again after its process was lost, so that counts for as long as the longest wait.
func LongAgo(f record.Failure) time.Time {
	if f.Lost {
		return PreferAgain(f).Add(maxPreference)
	}
	return PreferAgain(f).Add(MaxBackoff)
}

// Count adds a failure to the row of its member, of which only the latest is kept. It returns the new list, which reuses the old one,
// and the failure with its count and time. A retry during the member's back-off does not prolong that back-off.
func Count(failures []record.Failure, f record.Failure, now time.Time) ([]record.Failure, record.Failure) {
	if i := slices.IndexFunc(failures, func(was record.Failure) bool { return was.Member.Name == f.Member.Name }); i >= 0 {
		was := failures[i]
		f.Count, f.Active = was.Count, f.Active || was.Active
		if bans(&was, f.Member, now) && !f.Lost && f.Epoch > was.Epoch {
			f.Until = was.Until
			failures[i] = f
			return failures, f
		}
		failures = slices.Delete(failures, i, i+1)
	}
	f.Count++
	f.Until = now.Add(Backoff(f))
	failures = append(failures, f)
	slices.SortFunc(failures, func(a, b record.Failure) int { return a.Member.Compare(b.Member) })
	return failures, f
}

// Tried reports whether an order gives a member something to do, in whatever process.
func Tried(o *record.Order, name string) bool {
	holds := func(a *record.Activation) bool { return a != nil && a.Member.Name == name }
	standsBy := slices.ContainsFunc(o.Standby, func(s model.Member) bool { return s.Name == name })
	return o.Target.Name == name || standsBy || holds(o.Active) || holds(o.Previous)
}

// A Lapse says why a failure no longer counts.
type Lapse uint8

// The verdicts of Unit.Lapse.
const (
	Counts     Lapse = iota
	MemberLeft       // its process has left in order
	Redefined        // it was a failure of another definition
	Old              // the member was not tried again for long, or the clock has been set back
	MadeUp           // the unit has been well there since
)

// Lapse reports whether a failure still counts. madeUp is when the unit will have been well there for long enough; zero if it does not
// run there. While the member is being tried the failure is kept, and a new process of the member does not end it.
func (u *Unit) Lapse(f record.Failure, madeUp time.Time) Lapse {
	switch present := u.Pool.Definition; {
	case u.Roster.States[f.Member] == model.Left:
		return MemberLeft
	case f.Definition != "" && present != "" && f.Definition != present:
		return Redefined
	case f.Until.Sub(u.Now) > MaxBackoff:
		return Old
	case !madeUp.IsZero() && !u.Now.Before(madeUp):
		return MadeUp
	case !Tried(u.Order, f.Member.Name) && !u.Now.Before(LongAgo(f)):
		return Old
	default:
		return Counts
	}
}

// Failure returns what is remembered of a member, in whatever process it failed.
func (u *Unit) Failure(name string) (record.Failure, bool) {
	for i := range u.Order.Failures {
		if f := &u.Order.Failures[i]; f.Member.Name == name {
			return *f, true
		}
	}
	return record.Failure{}, false
}

// Avoided returns the failure for which a process gets no place for now.
func (u *Unit) Avoided(member model.Member) (*record.Failure, bool) {
	for i := range u.Order.Failures {
		if f := &u.Order.Failures[i]; bans(f, member, u.Now) && member != u.Retried {
			return f, true
		}
	}
	return nil, false
}

func bans(f *record.Failure, member model.Member, now time.Time) bool {
	return f.Member == member && !f.Lost && now.Before(f.Until)
}

// NextRetry returns the process to try if only back-offs keep a unit from having a successor: the one that was tried longest ago.
func (u *Unit) NextRetry() (model.Member, bool) {
	supposed := *u
	byAge := slices.SortedStableFunc(slices.Values(u.Order.Failures), func(a, b record.Failure) int { return cmp.Compare(a.Epoch, b.Epoch) })
	for _, f := range byAge {
		supposed.Retried = f.Member
		if bans(&f, f.Member, u.Now) && u.MayFollow(f.Member) && slices.Contains(slices.Collect(supposed.Ranking(Active)), f.Member) {
			return f.Member, true
		}
	}
	return model.Member{}, false
}

// Shunned returns the failure for which a healthy active is not moved to a member yet, and for which the member is chosen last where
// nobody is active. A process that was only silent and is in contact again was not lost.
func (u *Unit) Shunned(member model.Member) (record.Failure, bool) {
	f, failed := u.Failure(member.Name)
	return f, failed && u.Now.Before(PreferAgain(f)) && (!f.Lost || f.Member != member)
}

// RetryAt returns when the first avoided process may be tried again; zero if none is avoided.
func (u *Unit) RetryAt() (at time.Time) {
	for _, f := range u.Order.Failures {
		avoided := !f.Lost && u.Now.Before(f.Until) && u.Roster.Up(f.Member.Name) == f.Member
		if avoided && (at.IsZero() || f.Until.Before(at)) {
			at = f.Until
		}
	}
	return at
}
