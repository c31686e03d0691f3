package entity

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/moving"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/gdict"
)

// A bell wakes all goroutines that wait for something to change.
type bell struct {
	mu   sync.Mutex
	rung chan struct{}
}

// next returns a channel that the next ring closes.
func (b *bell) next() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.rung == nil {
		b.rung = make(chan struct{})
	}
	return b.rung
}

func (b *bell) ring() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.rung != nil {
		close(b.rung)
		b.rung = nil
	}
}

// checkTries is how often a member tries to open the store of a move before it has the move undone.
const checkTries = 3

// An escort is the goroutine of a station that looks after a move: it checks that this member can follow, ends a pause that is too long,
// and starts the mover.
type escort struct {
	*station
	pauseRev uint64 // of the record of the latest pause
	pauseEnd time.Time
}

func (st *station) escortMoves(ctx context.Context, dict *gdict.Dict) {
	watch := dict.Watch(moveKey)
	defer watch.Close()
	e := escort{station: st}
	for isOpen := true; isOpen; {
		var again <-chan time.Time
		if at := readMove(dict.View()); at.IsOn() {
			again = time.After(e.act(at))
		}
		select {
		case _, isOpen = <-watch.Events():
			st.moveNews.ring()
		case <-again:
		case <-ctx.Done():
			return
		}
	}
}

// act returns how long it is until the next look.
func (e *escort) act(at storedMove) time.Duration {
	units := e.allUnits()
	if len(units) == 0 {
		return claimAgain
	}
	for _, u := range units {
		if u.isMover(at.Record) && u.isMoving.CompareAndSwap(false, true) {
			go func() {
				defer u.isMoving.Store(false)
				u.move()
			}()
		}
	}
	isCheckDue := at.Moves(e.group) && at.IsUndecided() && at.Store != "" && !e.hasChecked(at.Record)
	if isCheckDue && e.isChecking.CompareAndSwap(false, true) {
		go e.check(units[0], at.Record)
	}
	if at.Phase != moving.Paused {
		return claimAgain
	}
	if at.rev != e.pauseRev {
		e.pauseRev, e.pauseEnd = at.rev, time.Now().Add(at.MaxPause)
	}
	if left := time.Until(e.pauseEnd); left > 0 {
		return min(left, claimAgain)
	}
	awaited := "the last pass"
	if group := units[0].awaitedBy(units[0].dict.View(), at.Record); group != "" {
		awaited = "the units of " + group + ", which must be active and give up their keys"
	}
	units[0].tryMoveChange(at, at.Overrun(awaited))
	return claimAgain
}

// tryMoveChange ignores a failure, after which the escort looks again.
func (u *unit) tryMoveChange(at storedMove, next moving.Record) {
	ctx, cancel := context.WithTimeout(u.role, storeWithin(u.Config))
	defer cancel()
	_, _ = at.replace(ctx, u.dict, next)
}

func (st *station) hasChecked(r moving.Record) bool {
	return r.IsOn() && st.checkedMove.Load() == r.Began.UnixNano()
}

// check finds out whether this member could serve the group in the target, and has the move undone if not.
func (st *station) check(u *unit, r moving.Record) {
	defer st.isChecking.Store(false)
	_, err := u.bulkStore()
	for tries := 0; tries < checkTries && !errors.Is(err, errImmovable); tries++ {
		if _, err = u.openForMove(u.role, u.owner, r.Store); err == nil {
			st.checkedMove.Store(r.Began.UnixNano())
			st.moveNews.ring()
			return
		}
		if !timing.Sleep(u.role, storeconn.MaxPause) {
			return
		}
	}
	if at := readMove(u.dict.View()); at.Began.Equal(r.Began) {
		u.tryMoveChange(at, at.Undone(fmt.Sprintf("%s cannot follow: %.500v", u.role.Member(), err)))
	}
}

// stalledMove returns the problem of a group's move that has not advanced for a while.
func stalledMove(view gdict.View, group string) storeconn.Trouble {
	r := readMove(view)
	if !r.Moves(group) || r.Problem == "" || time.Since(r.ProblemSince) < stallAfter {
		return storeconn.Trouble{}
	}
	return storeconn.Trouble{Since: r.ProblemSince, Why: fmt.Sprintf("its move is still %s: %s", r.Phase, r.Problem)}
}
