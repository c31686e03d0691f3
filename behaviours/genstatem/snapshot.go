package genstatem

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// A Machine is a running machine as seen by code that stores it, such as package entity. Use it only in the actor's turn or between two
// turns.
type Machine struct{ host anyHost }

// anyHost is a host of any state and data.
type anyHost interface {
	newState() any
	resume(from *Snapshot) error
	snapshot() (Snapshot, bool)
	postpones(call From) bool
}

// Of returns the machine that an actor runs. It is false if the actor is no genstatem, or has not begun to start.
func Of(a actor.Actor) (Machine, bool) {
	h, is := process.HostOf(a).(anyHost)
	return Machine{h}, is
}

// A Snapshot is all of a machine but its data and its postponed calls and infos.
type Snapshot struct {
	State     any       // a pointer to the state
	Initial   bool      // the state is the one that Init has returned; Resume ignores it
	Timeouts  []Timeout // the earliest first
	Postponed []any     // the messages of postponed casts, the oldest first
	Enter     bool      // for Resume: keep the timeouts of Init, and make the state enter call, as at a first start
}

// A Timeout is a timeout that runs: the event that it will become, and when.
type Timeout struct {
	Event Event
	At    time.Time
}

// NewState returns a pointer to a new zero state, to decode Snapshot.State into.
func (m Machine) NewState() any { return m.host.newState() }

// Resume makes the machine go on from a snapshot, or start as usual if that is nil. It must be called during Init. The snapshot replaces
// the state and the timeouts that Init returns, and there is no state enter call. Timeouts whose time has passed are handled at once.
func (m Machine) Resume(from *Snapshot) error { return m.host.resume(from) }

// Snapshot returns the machine as it is. It is false unless Init has called Resume and has succeeded.
func (m Machine) Snapshot() (Snapshot, bool) { return m.host.snapshot() }

// Postpones reports whether the event of a call waits for a change of the state.
func (m Machine) Postpones(call From) bool { return m.host.postpones(call) }

// saved is what a host needs only for snapshots.
type saved[S comparable] struct {
	from      *Snapshot // until Init has returned
	initial   S
	deadlines map[timer]time.Time // of the timers that were armed last under each name
	resumed   map[timer]time.Time // the deadlines of the snapshot, until their timers are armed
}

// armed notes the deadline of a timer. A resumed timer keeps its deadline exactly, so that an unchanged machine has an equal snapshot.
func (s *saved[S]) armed(a arm) {
	if s == nil {
		return
	}
	at, isResumed := s.resumed[a.timer]
	if !isResumed {
		at = time.Now().Add(a.after)
	}
	delete(s.resumed, a.timer)
	if s.deadlines == nil {
		s.deadlines = map[timer]time.Time{}
	}
	s.deadlines[a.timer] = at
}

func (h *host[S, D]) newState() any { return new(S) }

func (h *host[S, D]) resume(from *Snapshot) error {
	if h.core.phase != starting {
		return errors.New("genstatem: Resume: Init has returned")
	}
	if from != nil {
		if _, is := from.State.(*S); !is {
			return fmt.Errorf("genstatem: Resume: the state is a %T, and must be a %T", from.State, new(S))
		}
	}
	h.saved = &saved[S]{from: from}
	return nil
}

// resumed returns the result of Init with the snapshot in place of its state and timeouts.
func (h *host[S, D]) resumed(init Result[S]) Result[S] {
	if h.saved == nil || init.move == stop {
		return init
	}
	from := h.saved.from
	h.saved.from, h.saved.initial = nil, init.next
	if from == nil {
		return init
	}
	r := Result[S]{move: next, next: *from.State.(*S), actions: slices.Clone(init.actions)}
	if !from.Enter {
		r.actions = slices.DeleteFunc(r.actions, isAboutTimer)
		h.core.resume = true
	}
	h.saved.resumed = map[timer]time.Time{}
	for _, t := range from.Timeouts {
		action := set{timer: timer{t.Event.Kind, t.Event.Name}, after: time.Until(t.At), content: t.Event.Content}
		if action.after > 0 {
			h.saved.resumed[action.timer] = t.At
		}
		r.actions = append(r.actions, action)
	}
	for _, msg := range from.Postponed {
		h.core.postponed = append(h.core.postponed, Event{Kind: CastEvent, Content: msg})
	}
	return r
}

func isAboutTimer(a Action) bool {
	switch a.(type) {
	case set, cancel, update:
		return true
	}
	return false
}

func (h *host[S, D]) snapshot() (Snapshot, bool) {
	if h.saved == nil || !h.inited {
		return Snapshot{}, false
	}
	state := h.core.state
	s := Snapshot{State: &state, Initial: state == h.saved.initial}
	for _, t := range h.core.timers {
		at := h.saved.deadlines[t.timer]
		if t.due { // the machine has ended before it could handle the timeout
			at = time.Now()
		}
		s.Timeouts = append(s.Timeouts, Timeout{Event{Kind: t.kind, Name: t.name, Content: t.content}, at})
	}
	slices.SortStableFunc(s.Timeouts, func(a, b Timeout) int { return a.At.Compare(b.At) })
	if len(h.saved.deadlines) > 2*len(h.core.timers) {
		h.forgetDeadlines()
	}
	for _, event := range slices.Concat(h.core.postponed, h.core.queue) {
		if event.Kind == CastEvent {
			s.Postponed = append(s.Postponed, event.Content)
		}
	}
	return s, true
}

// forgetDeadlines drops the deadlines of timers that have fired or were cancelled.
func (h *host[S, D]) forgetDeadlines() {
	for t := range h.saved.deadlines {
		if h.core.find(t) < 0 {
			delete(h.saved.deadlines, t)
		}
	}
}

func (h *host[S, D]) postpones(call From) bool {
	isCall := func(event Event) bool { return event.From == call }
	return slices.ContainsFunc(h.core.postponed, isCall) || slices.ContainsFunc(h.core.queue, isCall)
}
