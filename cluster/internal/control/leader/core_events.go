package leader

import (
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// An event is a look at the group and the dictionary, and what else has happened.
type event struct {
	now     time.Time // with its monotonic reading
	term    uint64    // in which this member leads; zero: it does not
	leader  model.Member
	follows bool // another member leads
	facts   planner.Facts
	changes store.Changes // since the event before
	what    any           // written, woken, fenced, or nil

	// listedAfter are the members of a view that was read after the changes. The facts are older than the changes, so they lack a process that has
	// joined and written in between.
	listedAfter []genleader.MemberStatus
}

type (
	// written is the outcome of the write of that generation, record by record.
	written struct {
		gen      uint64
		outcomes []store.Outcome
	}
	// woken says that the time has come that a wake asked for.
	woken struct{}
	// fenced is the end of that run of a fence; without a reason it has succeeded.
	fenced struct {
		fence    planner.Fence
		run      uint64
		why      string
		forGroup bool // the command reads its group, so it has done nothing for others
	}
)

// lookAt makes an event of what the group's view says and of what has changed in the dictionary.
//
// The caller must have read now before it read the view, and the changes after it. A member's SafeAt counts until the group grants
// that member another lease, and the group shows a later SafeAt before it grants. So if SafeAt had passed when now was read, the
// lease that it speaks of had ended, and what is granted later begins another term. With the two readings the other way round, a
// caller that is held up between them takes a lease for ended that was renewed meanwhile.
func lookAt(now time.Time, view genleader.View, changes store.Changes) event {
	ev := event{now: now, changes: changes, follows: view.Phase == genleader.Following && view.Leader.Name != "", facts: planner.Facts{UnknownSafeAt: view.ForeignSafeAt}}
	if view.Phase == genleader.Leading {
		ev.term, ev.leader = view.Term, model.Member(view.Leader)
	}
	if !view.Bootstrapped.IsZero() {
		ev.facts.EpochsAbove = epochFloor(view)
	}
	for _, s := range view.Members {
		ev.facts.Members = append(ev.facts.Members, planner.MemberFacts{
			Member: model.Member(s.Member), State: StateOf(s.State), SafeAt: s.SafeAt, Ended: s.Ended,
		})
	}
	return ev
}

// compare says whether two looks at the members are the same, and whether a member has come, gone, or changed its state.
func compare(was, is planner.Facts) (same, moved bool) {
	if len(was.Members) != len(is.Members) {
		return false, true
	}
	same = was.UnknownSafeAt.Equal(is.UnknownSafeAt) && was.EpochsAbove == is.EpochsAbove && was.EpochsErased == is.EpochsErased && was.Version == is.Version
	same = same && was.ClockOffset == is.ClockOffset
	for i, a := range was.Members {
		b := is.Members[i]
		moved = moved || a.Member != b.Member || a.State != b.State
		same = same && a.SafeAt.Equal(b.SafeAt) && a.Expected.Equal(b.Expected) && a.Ended == b.Ended && a.Program == b.Program && slices.Equal(a.Fenced, b.Fenced)
	}
	return same && !moved, moved
}

// StateOf is what a group knows about a member, in the words of the cluster.
func StateOf(s genleader.State) model.MemberState {
	switch s {
	case genleader.Up:
		return model.Up
	case genleader.Dead:
		return model.Dead
	case genleader.Left:
		return model.Left
	case genleader.Suspect:
		return model.Suspect
	case genleader.StateUnknown:
	}
	return model.Unknown
}

type effect interface {
	effect()
	String() string
}

type (
	// write stores records in that term only, each guarded one only if what it was planned from is still there. What was planned on
	// a leader's knowledge must not be done by its successor.
	write struct {
		gen     uint64
		term    uint64
		records []store.Record
	}
	// wake asks to be woken, then and at no other time.
	wake struct{ at time.Time }
	// withhold has the group give these members no leases in that term, and all others again.
	withhold struct {
		term    uint64
		members []model.Member
	}
	// fence runs the command of a group against a member that is lost, if this member still leads in that term. It is of no use
	// after until.
	fence struct {
		planner.Fence
		run     uint64
		term    uint64
		command []string
		pause   time.Duration // before it runs
		until   time.Time
	}
	// cancelFence kills the command of that run.
	cancelFence struct {
		run uint64
		why string
	}
	// note tells people what was planned and why, and how many more steps there were.
	note struct {
		steps []model.Step
		more  int
	}
	complain struct{ what string } // tells people
	// overlooked tells people of planner.Plan.Overlooked.
	overlooked struct{ units []model.Unit }
	// dropHandover tells people of one of planner.Plan.Dropped.
	dropHandover struct{ model.Step }
)

func (write) effect()        {}
func (wake) effect()         {}
func (withhold) effect()     {}
func (fence) effect()        {}
func (note) effect()         {}
func (complain) effect()     {}
func (overlooked) effect()   {}
func (dropHandover) effect() {}

func (e write) String() string {
	text := fmt.Sprintf("write #%d in term %d", e.gen, e.term)
	for _, r := range e.records {
		text += "\n  " + r.String()
	}
	return text
}

func (e wake) String() string { return "wake at " + e.at.Format(time.StampMilli) }

func (e withhold) String() string {
	return fmt.Sprintf("withhold leases in term %d from %v", e.term, e.members)
}

func (e fence) String() string {
	return fmt.Sprintf("fence #%d in term %d: %v for %s by %s until %s", e.run, e.term, e.Member, e.Group, e.command, e.until.Format(time.StampMilli))
}

func (cancelFence) effect() {}

func (e cancelFence) String() string { return fmt.Sprintf("cancel fence #%d: %s", e.run, e.why) }

func (e note) String() string {
	text := "note"
	for _, s := range e.steps {
		text += "\n  " + s.String()
	}
	if e.more > 0 {
		text += fmt.Sprintf("\n  and %d more", e.more)
	}
	return text
}

func (e overlooked) String() string { return fmt.Sprint("overlooked: ", e.units) }

func (e complain) String() string { return "complain: " + e.what }
