package genleader

import (
	"context"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/grouptime"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// An Agenda is what a group of package replicated holds beside its state.
type Agenda struct {
	Time    time.Time // the group's time; zero if this replica does not know it
	Waiters int       // calls that wait, or have not confirmed their answers
	Timers  int
	Next    []Timer // the earliest timers, at most ten
}

// A Timer is pending in a group of package replicated.
type Timer struct {
	Name string
	At   time.Time // in the group's time
}

// Agenda returns the waiters and timers that this member's replica has. It is zero for a behaviour with callbacks. A context without a
// deadline gets one of five seconds.
func (g *Group) Agenda(ctx context.Context) (Agenda, error) {
	ctx, cancel := withPatience(ctx)
	defer cancel()
	answer := make(chan Agenda, 1)
	if !g.tell(stewardTask(func(w *steward) { answer <- w.agenda() })) {
		return Agenda{}, g.stopped()
	}
	select {
	case agenda := <-answer:
		return agenda, nil
	case <-g.gone:
		return Agenda{}, g.stopped()
	case <-ctx.Done():
		return Agenda{}, withCause(ErrNoAnswer, context.Cause(ctx))
	}
}

func (w *steward) agenda() Agenda {
	const namedTimers = 10
	if w.typed == nil {
		return Agenda{}
	}
	pending := w.typed.Pending()
	agenda := Agenda{Time: w.shell.group.clock.Time(time.Now()), Waiters: pending.Waiters, Timers: pending.Timers}
	for name, at := range w.typed.Timers {
		if len(agenda.Next) == namedTimers {
			break
		}
		agenda.Next = append(agenda.Next, Timer{name, at})
	}
	return agenda
}

func (g *Group) wallClock() time.Time {
	if h := g.cfg.Host; h != nil && h.cfg.WallClock != nil {
		return h.cfg.WallClock()
	}
	return time.Now()
}

// tellTime puts this replica's clocks into a frame: see package grouptime.
func (w *steward) tellTime(frame *wire.Frame) {
	g := w.shell.group
	frame.WallTime = g.wallClock().UnixNano()
	if at := g.clock.Time(time.Now()); !at.IsZero() {
		frame.GroupTime = at.UnixNano()
	}
}

func (w *steward) hearTime(from Member, frame *wire.Frame) {
	reading := grouptime.Reading{Wall: frame.GetWallTime(), Group: frame.GetGroupTime()}
	var leadsIn uint64
	if from == w.shell.current.Leader && !w.leads() {
		leadsIn = w.shell.current.Term
	}
	w.shell.group.clock.Hear(time.Now(), from.Name, leadsIn, reading)
	w.steerTime()
}

// steerTime must run between the steps of the core.
func (w *steward) steerTime() {
	clock := &w.shell.group.clock
	if w.keepsTime && w.leads() && clock.WantsSteering(time.Now()) {
		clock.Steer(time.Now(), w.pollOfClocks(), w.isCurrent() && w.typed.Pending().Timers == 0)
		w.planDue()
	}
}

func (w *steward) pollOfClocks() grouptime.Poll {
	c := w.shell.core
	poll := grouptime.Poll{Wall: w.shell.group.wallClock()}
	for _, id := range c.members.memberIDs() {
		if id != c.id && !c.members.isLearner(id) {
			poll.Others = append(poll.Others, c.members.memberOf(id).Name)
		}
	}
	return poll
}
