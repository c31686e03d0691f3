package planner

import (
	"fmt"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/vacancy"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// Verdicts become text here, in words_unit.go and in service_words.go. Nothing reads that text but people.

// call is how a reason names a process: by its member, unless a later process of that member is in contact.
func (c *census) call(member model.Member) string {
	if up := c.up(member.Name); up != (model.Member{}) && up != member {
		return member.String()
	}
	return member.Name
}

// describe says what is known about a member, for a reason.
func (c *census) describe(member model.Member) string {
	m, listed := c.members[member]
	switch {
	case !listed:
		return c.call(member) + " is no longer known"
	case m.State == model.Up && c.up(member.Name) != member:
		return c.call(member) + " has restarted"
	case m.State == model.Suspect:
		return c.call(member) + " is silent"
	case m.State == model.Dead:
		return "the process of " + c.call(member) + " is gone"
	case m.State == model.Left:
		return c.call(member) + " has left"
	default:
		return c.call(member) + " is up"
	}
}

// sayVacancy says why a holder is gone, or what is awaited until when.
func (c *census) sayVacancy(code vacancy.Code, holder model.Member, until time.Time) string {
	switch code {
	case vacancy.Unconfirmed:
		return "the stop at " + c.call(holder) + " has yet to be confirmed"
	case vacancy.Stopping:
		return c.call(holder) + " has yet to say that it has stopped, " + told(until)
	case vacancy.LeaseRuns:
		return c.describe(holder) + ": its lease may still be valid, " + told(until)
	case vacancy.Releasing:
		return c.describe(holder) + ": its stop may still be running, " + told(until)
	case vacancy.Stopped:
		return c.call(holder) + " has stopped"
	case vacancy.DeadAndFast:
		return c.describe(holder) + ", and the group has fast failover"
	case vacancy.GuardProof:
		return c.describe(holder) + ", and its guard has confirmed that all its processes have ended"
	case vacancy.Fenced:
		return c.describe(holder) + ", and the fence command has succeeded"
	case vacancy.LeaseOver:
		return c.describe(holder) + ", and its lease has run out"
	case vacancy.Left:
	}
	return c.describe(holder)
}

// sayDoubt returns the alarm of a doubt, and its reason.
func (c *census) sayDoubt(d vacancy.Doubt, unit model.Unit, until time.Time) (alarm, why string) {
	switch d.Kind {
	case vacancy.FailedStop:
		return StopFailed, fmt.Sprintf("%v has failed to stop at %s (%s)", d.Instance, d.Member.Name, record.OneLine(d.Err))
	case vacancy.LeftActive:
		why = fmt.Sprintf("%v may still be active on %s, where it was left in maintenance", unit, d.Member.Name)
		if d.GuardDir != "" {
			why += ". To adopt it, start the member on its former machine, with the directory that has " + d.GuardDir
		}
		return Unguarded, why
	case vacancy.Unreleased:
		return NotActive, c.sayVacancy(vacancy.Releasing, d.Member, until)
	case vacancy.FenceMissing:
	}
	return FenceRequired, c.describe(d.Member) + ", and the group requires its fence"
}

func saySettlement(s vacancy.Settlement) string {
	switch s.Proof {
	case vacancy.ByFence:
		return "the fence command has succeeded"
	case vacancy.ByGuard:
		return "its guard has confirmed that all its processes have ended"
	case vacancy.ByOperator:
		return "an operator has confirmed it" + asker(s.Wish)
	case vacancy.NoProof:
	}
	return ""
}

// sayClaim says for which claim a unit waits.
func (p *situation) sayClaim(c vacancy.Claim, unit model.Unit) string {
	if _, kept := p.spans[c.Group]; kept && c.Group != unit.Group {
		return c.Group + " has yet to give up " + c.Resource.String() + ", which it holds under an earlier version of the specification"
	}
	return c.Group + " has yet to stop " + c.Resource.String() + " in units that were removed from the specification"
}

// sayQuit says how an instance has ended.
func sayQuit(r record.Report) string {
	ended := " has stopped on "
	switch r.Phase {
	case record.Failed:
		ended = " has failed on "
	case record.Completed:
		ended = " has completed on "
	default:
	}
	why := r.Instance.String() + ended + r.Member.Name
	if r.Err != "" {
		why += " (" + r.Err + ")"
	}
	return why
}

// asker says who asked for something, and why, in brackets; nothing if nobody said.
func asker(w *model.Wish) string {
	switch why := record.OneLine(w.Why); {
	case w.By == "" && why == "":
		return ""
	case w.By == "" || why == "":
		return " (" + w.By + why + ")"
	default:
		return " (" + w.By + ": " + why + ")"
	}
}

// told says until when something is waited for.
func told(at time.Time) string {
	if at.IsZero() {
		return "for an unknown time"
	}
	return "until " + clock(at)
}

// clock writes a moment so that it stays the same when it is computed again, to the full second that follows.
func clock(at time.Time) string {
	return at.Add(time.Second - 1).Truncate(time.Second).UTC().Format(time.RFC3339)
}

func cannotRun(member model.Member, application string) string {
	return member.Name + " cannot run " + application + ": its program has no application of that name"
}

func sayAvoided(f *record.Failure) string {
	return f.String() + "; next attempt at " + clock(f.Until)
}

func (c *census) sayLapse(l selection.Lapse, f record.Failure) string {
	switch l {
	case selection.MemberLeft:
		return c.describe(f.Member)
	case selection.Redefined:
		return "its definition has changed since"
	case selection.MadeUp:
		return "it has since run there without a failure"
	case selection.Old, selection.Counts:
	}
	return "the failure has expired"
}

func sayPreempted(by model.Unit) string {
	return by.String() + " has a higher priority, and no member has room for it (preempt)"
}
