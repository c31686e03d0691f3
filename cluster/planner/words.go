package planner

import (
	"fmt"
	"time"

	"github.com/gendac/gendac/cluster/internal/selection"
	"github.com/gendac/gendac/cluster/internal/vacancy"
	"github.com/gendac/gendac/cluster/model"
)

// Verdicts become text here. Nothing reads that text but people.

// call is how a reason names a process: by its member, unless a later process of that member is in contact.
func (p *Planner) call(member model.Member) string {
	if up := p.up(member.Name); up != (model.Member{}) && up != member {
		return member.String()
	}
	return member.Name
}

// describe says what is known about a member, for a reason.
func (p *Planner) describe(member model.Member) string {
	m, listed := p.members[member]
	switch {
	case !listed:
		return p.call(member) + " is not known any more"
	case m.State == model.Up && p.up(member.Name) != member:
		return p.call(member) + " has a later incarnation"
	case m.State == model.Suspect:
		return p.call(member) + " is silent"
	case m.State == model.Dead:
		return "the process of " + p.call(member) + " is gone"
	case m.State == model.Left:
		return p.call(member) + " has left"
	default:
		return p.call(member) + " is up"
	}
}

// sayVacancy says why a holder is gone, or what is awaited until when.
func (p *Planner) sayVacancy(code vacancy.Code, holder model.Member, until time.Time) string {
	switch code {
	case vacancy.Unconfirmed:
		return "the stop at " + p.call(holder) + " has yet to be confirmed"
	case vacancy.Stopping:
		return p.call(holder) + " has yet to say that it has stopped, " + told(until)
	case vacancy.LeaseRuns:
		return p.describe(holder) + ": its lease may run on, " + told(until)
	case vacancy.Stopped:
		return p.call(holder) + " has stopped"
	case vacancy.DeadAndFast:
		return p.describe(holder) + ", and the group is fast"
	case vacancy.GuardProof:
		return p.describe(holder) + ", and its guard has shown that nothing of it runs"
	case vacancy.Fenced:
		return p.describe(holder) + ", and the fence command has succeeded"
	case vacancy.LeaseOver:
		return p.describe(holder) + ", and its lease has run out"
	case vacancy.Left:
	}
	return p.describe(holder)
}

// sayDoubt returns the alarm of a doubt, and its reason.
func (p *Planner) sayDoubt(d vacancy.Doubt, unit model.Unit) (alarm, why string) {
	switch d.Kind {
	case vacancy.FailedStop:
		return StopFailed, fmt.Sprintf("%v has failed to stop at %s (%s)", d.Instance, d.Member.Name, model.OneLine(d.Err))
	case vacancy.LeftActive:
		return Unguarded, fmt.Sprintf("%v may still be active on %s, where it was left in maintenance", unit, d.Member.Name)
	case vacancy.FenceMissing:
	}
	return FenceRequired, p.describe(d.Member) + ", and the group requires its fence"
}

func saySettlement(s vacancy.Settlement) string {
	switch s.Proof {
	case vacancy.ByFence:
		return "the fence command has succeeded"
	case vacancy.ByGuard:
		return "its guard has shown that nothing of it runs"
	case vacancy.ByOperator:
		return "an operator has confirmed it" + asker(s.Wish)
	case vacancy.NoProof:
	}
	return ""
}

// sayClaim says for which claim a unit waits.
func (p *Planner) sayClaim(c vacancy.Claim, unit model.Unit) string {
	if _, kept := p.spans[c.Group]; kept && c.Group != unit.Group {
		return c.Group + " has yet to give up " + c.Resource.String() + ", which it holds by an earlier version of the specification"
	}
	return c.Group + " has yet to stop " + c.Resource.String() + " in units that the specification has no more"
}

// sayQuit says how an instance has ended.
func sayQuit(r model.Report) string {
	why := r.Instance.String() + " is " + r.Phase.String() + " there"
	if r.Err != "" {
		why += ": " + r.Err
	}
	return why
}

// asker says who asked for something, and why, in brackets; nothing if nobody said.
func asker(w *model.Wish) string {
	switch why := model.OneLine(w.Why); {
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
		return "and it is not known here for how long"
	}
	return "until " + clock(at)
}

// clock writes a moment so that it stays the same when it is computed again, to the full second that follows.
func clock(at time.Time) string {
	return at.Add(time.Second - 1).Truncate(time.Second).UTC().Format(time.RFC3339)
}

func cannotRun(member model.Member, application string) string {
	return member.Name + " cannot run " + application + ": its program has none of that name"
}

// sayObstacle says what keeps a process from a place of the unit. Without an obstacle the code is empty.
func (t *turn) sayObstacle(v selection.Verdict, member model.Member) model.Elsewhere {
	name, s := member.Name, t.roster.Seat(member.Name)
	say := func(code model.Obstacle, why string) model.Elsewhere {
		return model.Elsewhere{Member: name, Code: code, Why: why}
	}
	wished := func(code model.Obstacle, w *model.Wish, why string) model.Elsewhere {
		return model.Elsewhere{Member: name, Code: code, Why: why, Until: w.Until, Wish: w.ID}
	}
	switch v.Code {
	case selection.NotCandidate:
		return say(model.NotCandidate, name+" is no candidate")
	case selection.OutOfContact:
		return say(model.OutOfContact, t.describe(member))
	case selection.Halted:
		return wished(model.IsHalted, t.halted, t.whyHalted())
	case selection.Taken:
		return say(model.NoRoom, name+" has a place of "+t.rules.AtSpares)
	case selection.Leaving:
		return say(model.Leaving, t.call(member)+" is about to leave")
	case selection.Stranger:
		return say(model.NotCandidate, "the specification has no member "+name)
	case selection.Barred:
		w := t.choice.Bar(name)
		return wished(model.IsBarred, w, name+" is barred from it"+asker(w))
	case selection.Blocked:
		w, _ := t.blocked(name)
		if w.What == model.Drain {
			w.Until = time.Time{} // its time is for becoming empty
		}
		return wished(model.IsBlocked, &w, name+" is blocked"+asker(&w))
	case selection.Pinned:
		return say(model.InMaintenance, t.whyPinned())
	case selection.Paused:
		return wished(model.IsPaused, t.paused, t.name.String()+" is paused"+asker(t.paused)+", and "+name+" has held no place of it")
	case selection.Lacks:
		return say(model.LacksIt, cannotRun(member, v.Subject))
	case selection.Failed:
		f, _ := t.choice.Avoided(member)
		return model.Elsewhere{Member: name, Code: model.HasFailed, Why: sayAvoided(f), Until: f.Until}
	case selection.ActiveForGroup:
		return say(model.NoRoom, name+" is active for another unit of "+t.rules.Group)
	case selection.StandbyForGroup:
		return say(model.NoRoom, name+" stands by for another unit of "+t.rules.Group)
	case selection.NoRoom:
		used, has, needs := s.Load.Used[v.Subject], s.Spec.Capacity[v.Subject], t.rules.Uses[v.Subject]
		return say(model.NoRoom, fmt.Sprintf("%s has no room: %s %d of %d is in use, and the unit needs %d", name, v.Subject, used, has, needs))
	case selection.TooSmall:
		has, needs := s.Spec.Capacity[v.Subject], t.rules.Uses[v.Subject]
		return say(model.NoRoom, fmt.Sprintf("%s could not take over: it has %s %d, and the unit needs %d", name, v.Subject, has, needs))
	case selection.Fit:
	}
	return say(model.NoObstacle, "")
}

// whyNot says why a process may not have a place.
func (t *turn) whyNot(place selection.Place, member model.Member) string {
	return t.sayObstacle(t.choice.Judge(place, member), member).Why
}

// whySentAway says why a process has to give back what it holds.
func (t *turn) whySentAway(member model.Member) string {
	return t.sayObstacle(t.dismissal(member), member).Why
}

func sayAvoided(f *model.Failure) string {
	return f.String() + ", it is tried again at " + clock(f.Until)
}

func (p *Planner) sayLapse(l selection.Lapse, f model.Failure) string {
	switch l {
	case selection.MemberLeft:
		return p.describe(f.Member)
	case selection.Redefined:
		return "its definition has changed since"
	case selection.MadeUp:
		return "it has been well there since"
	case selection.Old, selection.Counts:
	}
	return "it is long ago"
}
