// Package roles lets a program follow the roles that its own member holds, without polling. Node.WatchRoles returns a Watch:
//
//	w := n.WatchRoles()
//	defer w.Close()
//	for range w.Changed() {
//		for _, s := range w.Take() {
//			fmt.Println(s) // billing/3 active, epoch 17
//		}
//	}
//
// A watch is advice for the world outside: a status line, a label, a tag. It lags, and a paused process tells nobody anything. Before
// an act, ask app.Context.Active.
//
// A slow reader delays nobody, and gets only the latest state of each unit. A change of one unit costs the work of one unit for each watch.
package roles

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/cluster/model"
)

// A State is the role of this member for one unit. A member holds a role while all applications of that role run on it. For the active
// role it must also hold the lease.
type State struct {
	Unit  model.Unit
	Held  bool // false: the member has no role for the unit, and Role and Epoch mean nothing
	Role  app.Role
	Epoch uint64
}

// String is, for example, "billing/3 active, epoch 17" or "billing/3 has no role here".
func (s State) String() string {
	if !s.Held {
		return s.Unit.String() + " has no role here"
	}
	return fmt.Sprintf("%v %v, epoch %d", s.Unit, s.Role, s.Epoch)
}

// A Source is the member's side of all watches. Its methods are for any goroutine, and none waits for a reader.
type Source struct {
	// Term returns the term in which the member holds its lease now, or zero. With it, a reader that wakes from a pause learns of the end
	// of the lease without waiting for a Touch. It may be nil. Set it before the first Watch.
	Term func() lease.Term
	// Lease returns the length of a lease, which a new specification may change. It may be nil. Set it before the first Watch.
	Lease func() time.Duration

	look  func(model.Unit) State
	units func() []model.Unit

	mu      sync.Mutex
	watches map[*Watch]bool
	closed  bool
}

// NewSource returns a Source. Look returns the state of a unit at this instant. Units lists all units for which the member may hold a
// role. The readers' goroutines call both.
func NewSource(look func(model.Unit) State, units func() []model.Unit) *Source {
	return &Source{look: look, units: units, watches: map[*Watch]bool{}}
}

// Touch says that the state of a unit may have changed.
func (s *Source) Touch(unit model.Unit) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for w := range s.watches {
		w.touched[unit] = true
		w.signal()
	}
}

// TouchAll says that the state of any unit may have changed.
func (s *Source) TouchAll() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for w := range s.watches {
		w.all = true
		w.signal()
	}
}

// Close says that the member has ended. Each watch reports the end of all roles, and then its channel is closed.
func (s *Source) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	for w := range s.watches {
		w.all = true
		w.signal()
		close(w.changed)
	}
	clear(s.watches)
}

// Watch begins a watch. Its channel is ready at once, and the first Take returns all roles that the member holds.
func (s *Source) Watch() *Watch {
	w := &Watch{source: s, changed: make(chan struct{}, 1), all: true, touched: map[model.Unit]bool{}, held: map[model.Unit]State{}}
	w.signal()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		close(w.changed)
	} else {
		s.watches[w] = true
	}
	return w
}

// A Watch follows the roles of one member. Take and Held are for one goroutine, Close is for any.
type Watch struct {
	source  *Source
	changed chan struct{}
	touched map[model.Unit]bool // under source.mu
	all     bool                // under source.mu: every unit counts as touched
	held    map[model.Unit]State
	term    lease.Term // at the last Take
}

// Lease is the present value of Self.Lease; zero if the source does not say.
func (w *Watch) Lease() time.Duration {
	if w.source.Lease == nil {
		return 0
	}
	return w.source.Lease()
}

func (w *Watch) signal() {
	select {
	case w.changed <- struct{}{}:
	default:
	}
}

// Changed is ready when Take may have something new. It is closed after Close, and after the member has ended.
func (w *Watch) Changed() <-chan struct{} { return w.changed }

// Take returns the states that have changed since the last Take, in the order of their units. There may be none. It does not wait.
func (w *Watch) Take() []State {
	s := w.source
	s.mu.Lock()
	touched, all, closed := w.touched, w.all, s.closed
	w.touched, w.all = map[model.Unit]bool{}, false
	s.mu.Unlock()
	if s.Term != nil {
		term := s.Term()
		all, w.term = all || term != w.term, term
	}
	if all {
		for _, unit := range slices.AppendSeq(s.units(), maps.Keys(w.held)) {
			touched[unit] = true
		}
	}
	var changes []State
	for _, unit := range slices.SortedFunc(maps.Keys(touched), model.Unit.Compare) {
		now := State{Unit: unit}
		if !closed {
			now = s.look(unit)
		}
		switch was := w.held[unit]; {
		case now.Held && now != was:
			w.held[unit] = now
		case !now.Held && was.Held:
			delete(w.held, unit)
		default:
			continue
		}
		changes = append(changes, now)
	}
	return changes
}

// Held returns all roles that the member held at the last Take, in the order of their units.
func (w *Watch) Held() []State {
	return slices.SortedFunc(maps.Values(w.held), func(a, b State) int { return a.Unit.Compare(b.Unit) })
}

// Close ends the watch. A second call does nothing.
func (w *Watch) Close() {
	w.source.mu.Lock()
	defer w.source.mu.Unlock()
	if w.source.watches[w] {
		delete(w.source.watches, w)
		close(w.changed)
	}
}
