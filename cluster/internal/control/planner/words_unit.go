package planner

import (
	"fmt"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A voice puts the verdicts about one unit into words. It only reads.
type voice struct {
	*copies
	wishes    *pacing.Wishes
	maintains *model.Wish // by which the unit is in maintenance where it is; nil: none
}

// obstacle says what keeps a process from a place of the unit. Without an obstacle the code is empty.
func (v *voice) obstacle(verdict selection.Verdict, member model.Member) model.Elsewhere {
	name, s := member.Name, v.choice.Roster.Seat(member.Name)
	say := func(code model.Obstacle, why string) model.Elsewhere {
		return model.Elsewhere{Member: name, Code: code, Why: why}
	}
	wished := func(code model.Obstacle, w *model.Wish, why string) model.Elsewhere {
		return model.Elsewhere{Member: name, Code: code, Why: why, Until: w.Until, Wish: w.ID}
	}
	switch verdict.Code {
	case selection.NotCandidate:
		return say(model.NotCandidate, name+" is not a candidate")
	case selection.OutOfContact:
		return say(model.OutOfContact, v.who.describe(member))
	case selection.Halted:
		return wished(model.IsHalted, v.asked.Halted, v.halted())
	case selection.Taken:
		return say(model.NoRoom, name+" is active or standby for "+v.of.rules.AtSpares)
	case selection.Leaving:
		return say(model.Leaving, v.who.call(member)+" is about to leave")
	case selection.Stranger:
		return say(model.NotCandidate, "the specification has no member "+name)
	case selection.Barred:
		w := v.choice.Bar(name)
		return wished(model.IsBarred, w, name+" is not permitted to run it"+asker(w))
	case selection.Blocked:
		w, _ := v.wishes.Block(name)
		if w.What == model.Drain {
			w.Until = time.Time{} // its time is for becoming empty
		}
		return wished(model.IsBlocked, &w, name+" is blocked"+asker(&w))
	case selection.Pinned:
		return say(model.InMaintenance, v.pinned())
	case selection.Paused:
		return wished(model.IsPaused, v.asked.Paused, v.of.name.String()+" is paused"+asker(v.asked.Paused)+", and "+name+" was neither its active nor its standby")
	case selection.Lacks:
		return say(model.LacksIt, cannotRun(member, verdict.Subject))
	case selection.CannotStart:
		return say(model.LacksIt, name+" cannot start "+verdict.Subject+": "+s.Program.CannotStart(v.of.name.Group, verdict.Subject))
	case selection.Failed:
		f, _ := v.choice.Avoided(member)
		if v.of.rules.retries && v.choice.MayFollow(member) && v.isDown() {
			return say(model.HasFailed, f.String()+"; retries go on")
		}
		return model.Elsewhere{Member: name, Code: model.HasFailed, Why: sayAvoided(f), Until: f.Until}
	case selection.ActiveForGroup:
		return say(model.NoRoom, name+" is active for another unit of "+v.of.rules.Group)
	case selection.StandbyForGroup:
		return say(model.NoRoom, name+" stands by for another unit of "+v.of.rules.Group)
	case selection.NoRoom:
		used, has, needs := s.Load.Used[verdict.Subject], s.Spec.Capacity[verdict.Subject], v.of.rules.Uses[verdict.Subject]
		return say(model.NoRoom, fmt.Sprintf("%s has no room: %s %d of %d is in use, and the unit needs %d", name, verdict.Subject, used, has, needs))
	case selection.TooSmall:
		has, needs := s.Spec.Capacity[verdict.Subject], v.of.rules.Uses[verdict.Subject]
		return say(model.NoRoom, fmt.Sprintf("%s could not take over: it has %s %d, and the unit needs %d", name, verdict.Subject, has, needs))
	case selection.LeftOut:
		return say(model.NotCandidate, "the placement function "+v.of.rules.Placement+" refuses "+member.String())
	case selection.Fit, selection.Unranked:
	}
	return say(model.NoObstacle, "")
}

// isDown reports whether the unit has no active, or only one that is being retried.
func (v *voice) isDown() bool {
	if v.choice.LacksActive() {
		return true
	}
	_, isRetried := v.choice.Avoided(v.by.Active.Member)
	return isRetried && !v.running(v.by.Active)
}

// notRunning says how far the application has come that has come least far.
func (v *voice) notRunning(a *record.Activation) string {
	for _, name := range v.works(v.of.runOf(a)) {
		instance := model.Instance{Unit: v.of.name, App: name}.String()
		switch r, ok := v.of.report(a.Member, name, a.Epoch); {
		case !v.mayHaveStarted(a, name):
			return cannotRun(a.Member, name)
		case !ok:
			return v.who.call(a.Member) + " has not answered its order for " + instance
		case r.Phase != record.Running:
			why := instance + " is " + r.Phase.String() + " at " + v.who.call(a.Member)
			if r.Err != "" {
				why += " (" + record.OneLine(r.Err) + ")"
			}
			return why
		}
	}
	return v.who.call(a.Member) + " has not carried out its order yet"
}

// nobody says what keeps the candidates from being chosen.
func (v *voice) nobody() string {
	if v.of.lead != nil && len(v.of.rules.ForActive.Seats) == 0 {
		return v.of.lead.name.String() + " has no standby, and no active that runs"
	}
	var whys []string
	all := 0
	for s := range v.choice.Candidates() {
		if all++; all > maxWhys {
			continue
		}
		switch {
		case s.Load == nil:
			whys = append(whys, s.Name+" is not in contact")
		case v.choice.Fit(s.Up):
			whys = append(whys, v.obstacle(selection.Verdict{Code: selection.LeftOut}, s.Up).Why)
		default:
			whys = append(whys, v.unfit(selection.Active, s.Up))
		}
	}
	if all == 0 {
		return "no member of its types is running"
	}
	if more := all - maxWhys; more > 0 {
		whys = append(whys, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(whys, ", ")
}

// notBack says why the unit does not go on at the member that had it last.
func (v *voice) notBack(last *record.Activation) string {
	if last == nil {
		why := v.by.Last + " is not in contact"
		if member := v.who.up(v.by.Last); member != (model.Member{}) {
			why = v.unfit(selection.Active, member)
		}
		return "it was last active on " + v.by.Last + ", " + why
	}
	if f, failed := v.choice.Failure(last.Member.Name); failed && !v.who.gone(last.Member) {
		return f.String()
	}
	return v.who.describe(last.Member)
}

// unfit says why a process may not have a place.
func (v *voice) unfit(place selection.Place, member model.Member) string {
	return v.obstacle(v.choice.Judge(place, member), member).Why
}

// fault says why an activation is taken back.
func (v *voice) fault(f fault, a *record.Activation) string {
	switch f.kind {
	case hasQuit:
		return sayQuit(f.report)
	case lacksApp:
		return cannotRun(a.Member, f.app)
	case unanswered:
		return fmt.Sprintf("it has not answered its order for %v within %v", model.Instance{Unit: v.of.name, App: f.app}, spec.Duration(v.of.rules.answer))
	case tooSlow:
		return fmt.Sprintf("it does not run within %v: %s", spec.Duration(v.of.rules.start), v.notRunning(a))
	case wasReleased, noFault:
	}
	return "other units may have taken what it held"
}

// forbidden says which wish keeps the unit as it is.
func (v *voice) forbidden(code pacing.Code) string {
	switch code {
	case pacing.Halted:
		return v.halted()
	case pacing.Locked:
		return v.locked()
	default:
		return v.of.name.String() + " is paused" + asker(v.asked.Paused)
	}
}

// wait says for which other units a move waits.
func (v *voice) wait(code pacing.Code, need pacing.Need, claim string, budget int) string {
	switch code {
	case pacing.Needs:
		return v.need(need) + ": it cannot move until then"
	case pacing.Claim:
		return claim + ": it cannot move until then"
	case pacing.Floor:
		return fmt.Sprintf("%v waits for a new standby before it moves: its floor is %d", v.of.name, v.of.rules.Floor)
	default:
		return fmt.Sprintf("%v waits for its turn to move: %d may move at once (move_budget)", v.of.name, budget)
	}
}

func (v *voice) need(n pacing.Need) string {
	return v.of.name.String() + " needs " + n.Unit.String() + ", which is not active"
}

// delay says that the unit waits for a lost member.
func (v *voice) delay(lost model.Member, until time.Time) string {
	if v.of.rules.FailoverDelay >= spec.Never {
		return lost.Name + " has to come back (failover_delay: never)"
	}
	return "failover_delay waits for " + lost.Name + " to come back, " + told(until)
}

func (v *voice) halted() string {
	if v.of.removed {
		return "it was removed from the specification"
	}
	w := v.asked.Halted
	who, why := v.of.name.String(), " is halted"
	if w.What == model.Mode {
		why = " does not run in the mode " + w.Mode
	}
	if v.asked.Needed != (model.Unit{}) {
		who += " needs " + v.asked.Needed.String() + ", which"
	}
	return who + why + asker(w)
}

func (v *voice) locked() string {
	if v.asked.Locked.What == model.Maintain {
		return v.pinned()
	}
	return v.of.name.String() + " is locked to its member" + asker(v.asked.Locked)
}

func (v *voice) pinned() string {
	if v.maintains != nil {
		return v.of.name.String() + " is in maintenance on " + v.choice.Pinned + asker(v.maintains)
	}
	return v.of.name.String() + " may still be active on " + v.choice.Pinned + " since its maintenance"
}

func (v *voice) completed() string {
	return v.of.name.String() + " has completed: run gendac restart to start it again"
}

func (v *voice) preferred() string {
	return "the group prefers " + v.by.Active.Member.Name + " (packed: false), so it would go back at once"
}

// rebalancer is for the end of a reason.
func (v *voice) rebalancer() string {
	if v.asked.Rebalance == nil {
		return " (rebalance_after)"
	}
	return asker(v.asked.Rebalance)
}

// command says by which command a unit goes on that fails over by command only.
func (v *voice) command(to model.Member) string {
	return fmt.Sprintf("%s, and the group fails over by command only. To make %s active: gendac move %v %[2]s", v.notBack(v.last()), to.Name, v.of.name)
}
