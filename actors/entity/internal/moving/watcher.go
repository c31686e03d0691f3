package moving

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/gdict"
)

// A notifier wakes all goroutines that wait for something to change.
type notifier struct {
	mu      sync.Mutex
	changed chan struct{}
}

// next returns a channel that the next notify closes.
func (n *notifier) next() <-chan struct{} {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.changed == nil {
		n.changed = make(chan struct{})
	}
	return n.changed
}

func (n *notifier) notify() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.changed != nil {
		close(n.changed)
		n.changed = nil
	}
}

// checkTries is how often a member tries to open the store of a move before it has the move undone.
const checkTries = 3

// lookEvery is the time between two looks at a move that is on.
const lookEvery = 100 * time.Millisecond

// A Watcher looks after moves for one group on one member: it checks that the member can follow, ends a pause that is too long, and
// starts the mover.
type Watcher struct {
	group string
	units func() []*Participant

	news        notifier
	checkedMove atomic.Int64 // the start time of the move that this member can follow
	isChecking  atomic.Bool

	// These belong to the goroutine of Run.
	pauseRev uint64 // the revision of the record of the latest pause
	pauseEnd time.Time
}

// NewWatcher returns the watcher of a group. Units returns the group's present units on this member.
func NewWatcher(group string, units func() []*Participant) *Watcher {
	return &Watcher{group: group, units: units}
}

// News returns a channel that is closed when the record of the move changes, or this member has checked the move.
func (w *Watcher) News() <-chan struct{} { return w.news.next() }

// Run follows the record of the move until ctx ends.
func (w *Watcher) Run(ctx context.Context, dict *gdict.Dict) {
	watch := dict.Watch(moveKey)
	defer watch.Close()
	for isOpen := true; isOpen; {
		var again <-chan time.Time
		if at := Read(dict.View()); at.IsOn() {
			again = time.After(w.act(at))
		}
		select {
		case _, isOpen = <-watch.Events():
			w.news.notify()
		case <-again:
		case <-ctx.Done():
			return
		}
	}
}

// act returns how long it is until the next look.
func (w *Watcher) act(at Stored) time.Duration {
	units := w.units()
	if len(units) == 0 {
		return lookEvery
	}
	for _, u := range units {
		if u.isMover(at.Record) && u.isMoving.CompareAndSwap(false, true) {
			go func() {
				defer u.isMoving.Store(false)
				u.move(&w.news)
			}()
		}
	}
	isCheckDue := at.Moves(w.group) && at.IsUndecided() && at.Store != "" && !w.HasChecked(at.Record)
	if isCheckDue && w.isChecking.CompareAndSwap(false, true) {
		go w.check(units[0], at.Record)
	}
	if at.Phase != Paused {
		return lookEvery
	}
	if at.Rev != w.pauseRev {
		w.pauseRev, w.pauseEnd = at.Rev, time.Now().Add(at.MaxPause)
	}
	if left := time.Until(w.pauseEnd); left > 0 {
		return min(left, lookEvery)
	}
	awaited := "the last pass"
	if group := units[0].awaitedBy(units[0].Dict.View(), at.Record); group != "" {
		awaited = "the units of " + group + ", which must be active and give up their keys"
	}
	units[0].tryMoveChange(at, at.Overrun(awaited))
	return lookEvery
}

// HasChecked reports whether this member has found that it can follow a move.
func (w *Watcher) HasChecked(r Record) bool {
	return r.IsOn() && w.checkedMove.Load() == r.Began.UnixNano()
}

// check finds out whether this member could serve the group in the target, and has the move undone if not.
func (w *Watcher) check(u *Participant, r Record) {
	defer w.isChecking.Store(false)
	_, err := u.bulkStore()
	for tries := 0; tries < checkTries && !errors.Is(err, errImmovable); tries++ {
		if _, err = u.openForMove(u.Role, u.Owner, r.Store); err == nil {
			w.checkedMove.Store(r.Began.UnixNano())
			w.news.notify()
			return
		}
		if !timing.Sleep(u.Role, storeconn.MaxPause) {
			return
		}
	}
	// The mover fails at the same pace, so its write may overtake the first attempt every time.
	for at := Read(u.Dict.View()); at.Began.Equal(r.Began) && at.IsUndecided(); at = Read(u.Dict.View()) {
		u.tryMoveChange(at, at.Undone(fmt.Sprintf("%s cannot follow: %.500v", u.Role.Member(), err)))
		if !timing.Sleep(u.Role, storeconn.MinPause) {
			return
		}
	}
}
