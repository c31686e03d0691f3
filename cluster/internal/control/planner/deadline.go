package planner

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

const (
	// orderMargin is added to every deadline: for an order and its answer to travel, also past a change of leaders.
	orderMargin = 5 * time.Second
	// grace is how long a start or a quiesce may take before it is an alarm.
	grace = time.Second
	// longest bounds what deadlines are made of, so that sums of them cannot overflow.
	longest = 365 * 24 * time.Hour
)

// Every order has a deadline, which follows from what the controllers of the instances promise.
//
//   - An order is answered once a callback that is under way has ended: start_timeout + stop_timeout, and the margin.
//     That is also for reporting that an instance has stopped or quiesced, which may also take drain_timeout.
//   - A start has succeeded or failed after (restarts + 1) times (start_timeout + stop_timeout), and the margin. Each phase of a
//     start may take start_timeout as well.
//
// The longest of the unit's applications counts, or their sum if the unit is ordered.

// queueing is added to every deadline of a large cluster: an order may wait behind those of all other units, at the leader and at its
// member. Taking that for silence would add more orders to the queue, and in the end withhold the lease of every member.
func queueing(units int) time.Duration { return time.Duration(units/1000) * 2 * time.Second }

// answerWithin is how long a member may take to answer any order of a unit.
func answerWithin(s *spec.Spec, r *spec.Rules) time.Duration {
	return orderMargin + r.Together(func(name string) time.Duration {
		a := s.Applications[name]
		return s.StartWithin(a) + a.StopWithin()
	})
}

// startWithin is how long it may take to bring a unit's instances to run, or to fail.
func startWithin(s *spec.Spec, r *spec.Rules) time.Duration {
	return orderMargin + r.Together(func(name string) time.Duration {
		a := s.Applications[name]
		steps := time.Duration(1 + len(r.Phases))
		if s.StartWithin(a) > longest/steps {
			return longest
		}
		attempt, attempts := steps*s.StartWithin(a)+a.StopWithin(), time.Duration(a.MaxRestarts())+1
		if attempt > 0 && attempts > longest/attempt {
			return longest
		}
		return attempt * attempts
	})
}

// A Stage is what a unit waits for, and since when the leader has seen it wait for just that. It is the leader's own
// memory and not part of an Order: a new leader counts from its first plan.
type Stage struct {
	What   Waiting
	Epoch  uint64       // that it belongs to; zero for standbys
	Member model.Member // of whom; zero for the active
	Since  time.Time
	Why    string // of Strayed
}

// Waiting is what a unit can wait for.
type Waiting uint8

// What a unit can wait for.
const (
	ToStart     Waiting = iota // the unit's active does not run yet
	ToRun                      // nothing: its active runs
	ToQuiesce                  // the unit's active is to leave its role to a successor
	ToEnd                      // who was active has yet to say that it acts no more
	ToStandBy                  // a standby does not stand by yet
	StoodBy                    // nothing: a standby stands by
	Strayed                    // nothing: its group's own placement function was of no use in this epoch
	ToFollow                   // groups that come first at a start
	ToOutlast                  // others that need it, to stop first
	ToMove                     // the end of whatever holds back the unit's move
	ToAnswer                   // a probe, in the survey whose number is its Epoch
	ToCatchUp                  // the target of a switchover, to reach the final position
	ToQualify                  // a standby that its probes do not allow to take over; with an Epoch, an active that cannot take writes
	ToRecover                  // a service that has crashed, to tell its position
	toBeProbed                 // an active whose probe fails, or with a Member its predecessor
	toBeRetried                // the end of the pause after a failure, while every candidate is in a back-off
)

func ends(a *record.Activation) Stage          { return Stage{What: ToEnd, Epoch: a.Epoch} }
func standsBy(member model.Member) Stage       { return Stage{What: StoodBy, Member: member} }
func comesToStandBy(member model.Member) Stage { return Stage{What: ToStandBy, Member: member} }
func (s Stage) is(other Stage) bool {
	return s.What == other.What && s.Epoch == other.Epoch && s.Member == other.Member
}

// keepStages notes the stages of the finished order for the next turn.
func (t *turn) keepStages() {
	t.keepStrayed()
	switch ph := t.phase(); {
	case ph == vacant:
	case ph == ending:
		t.remember(ends(t.last()))
	case t.order.Quiesce: // also of a lost active
		t.remember(t.quiesces())
	case ph == lost:
		if len(t.rules.Fence) > 0 {
			t.remember(ends(t.last()))
		}
	case !t.running(t.last()):
		t.remember(t.starts())
	default:
		t.runsAgain()
		t.remember(t.runs())
		if t.out.held != "" {
			t.remember(t.movesLater())
		}
		for _, member := range t.order.Standby {
			if t.ready(member) {
				t.remember(standsBy(member))
			} else {
				t.remember(comesToStandBy(member))
			}
		}
	}
}

// nextDeadline is when the first stage, failure or silence of the finished order runs out. So a rule that only reads these returns no time.
func (t *turn) nextDeadline() time.Time {
	o := &t.order
	next := firstAfter(t.now, t.choice.RetryAt(), t.silenceEnds())
	for _, stage := range t.current {
		switch stage.What {
		case ToRun, StoodBy, Strayed, ToRecover: // these only measure time
		case ToMove:
			next = firstAfter(t.now, next, t.since(stage).Add(grace))
		case ToStart:
			since := t.since(stage)
			next = firstAfter(t.now, next, since.Add(grace), since.Add(t.rules.answer), t.deadline(stage))
		case ToQuiesce:
			next = firstAfter(t.now, next, t.since(stage).Add(grace), t.deadline(stage))
		case ToEnd:
			if t.phase() == ending && stage.is(ends(t.last())) && !t.ended(t.last()) {
				next = firstAfter(t.now, next, t.deadline(stage))
			}
		default:
			next = firstAfter(t.now, next, t.deadline(stage))
		}
	}
	for _, f := range o.Failures {
		next = firstAfter(t.now, next, t.madeUp(f))
		if !selection.Tried(o, f.Member.Name) {
			next = firstAfter(t.now, next, selection.LongAgo(f))
		}
	}
	return next
}

// limit is how long a stage may last.
func (t *turn) limit(stage Stage) time.Duration {
	var within time.Duration
	switch stage.What {
	case ToStart, ToStandBy, ToRecover:
		within = t.rules.start + t.advisedDelay(t.unit)
	case ToFollow:
		within = t.rules.ties.Follow
	case ToOutlast:
		within = t.rules.ties.Outlast
	case ToAnswer:
		within = t.probeWithin()
	case ToCatchUp:
		within = min(max(t.rules.Services.MaxLag, minCatchUp), maxCatchUp)
		if !slices.ContainsFunc(t.probed(), func(name string) bool { return t.mark(name).HasPosition }) { // only a probe is awaited
			within = max(within, t.probeWithin())
		}
	case ToQualify, toBeProbed:
		within = min(t.rules.Services.MaxLag, maxCatchUp)
	case toBeRetried:
		within = pacing.RetryPause
	case ToQuiesce, ToEnd:
		within = t.stopWithin() + t.advisedDelay(t.unit)
	case ToRun, StoodBy, Strayed, ToMove:
		within = t.rules.answer + t.advisedDelay(t.unit)
	}
	return within
}

// stopWithin is how long the last active may take to say that it has stopped. Once it has begun to, its drain comes on top.
func (t *turn) stopWithin() time.Duration {
	a := t.last()
	if a == nil {
		return t.rules.answer
	}
	hasBegun := slices.ContainsFunc(t.runOf(a), func(name string) bool {
		r, _ := t.report(a.Member, name, a.Epoch)
		return r.Phase == record.Quiescing || r.Phase == record.Stopping
	})
	if !hasBegun {
		return t.rules.answer
	}
	return t.rules.answer + t.rules.Together(func(name string) time.Duration { return t.spec.Applications[name].DrainWithin() })
}

// A fault is why the activation of a member in contact is taken back.
type fault struct {
	kind   faultKind
	app    string        // with lacksApp and unanswered
	report record.Report // with hasQuit
}

type faultKind uint8

const (
	noFault     faultKind = iota
	wasReleased           // other units may have taken what it held
	hasQuit               // an application has ended or failed
	lacksApp              // the member's program does not have an application
	unanswered            // the member has not answered its order in time
	tooSlow               // the unit does not run in time
)

// faultOf finds the fault of an activation. A member that is only slow keeps the unit if nobody else could take over: an alarm says so.
func (t *turn) faultOf(a *record.Activation) fault {
	if a.Released {
		return fault{kind: wasReleased}
	}
	runs := t.running(a)
	if runs && !t.mayLack(a.Member) {
		return fault{}
	}
	if r, quit := t.quit(a); quit {
		return fault{kind: hasQuit, report: r}
	}
	if name, is := t.unstartable(a); is && (t.ended(a) || t.another(a.Member)) {
		return fault{kind: lacksApp, app: name}
	}
	waited := t.now.Sub(t.since(t.starts()))
	if runs || waited < min(t.rules.answer, t.rules.start) || !t.another(a.Member) {
		return fault{}
	}
	for _, name := range t.works(t.runOf(a)) {
		if _, answered := t.report(a.Member, name, a.Epoch); !answered && waited >= t.rules.answer {
			return fault{kind: unanswered, app: name}
		}
	}
	if t.over(t.starts()) {
		return fault{kind: tooSlow}
	}
	return fault{}
}
