package entity

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/moving"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/turn"
	"github.com/gendac/gendac/behaviours/process"
)

const (
	maxGrace    = time.Second            // for which the keys of a unit wait for the callback of one of them
	maxPatience = 30 * time.Second       // leaveLimits.patience when the copies or the store change
	retireTick  = 20 * time.Millisecond  // between two looks at the keys that are leaving
	claimAgain  = 100 * time.Millisecond // after a claim that was not stored
)

// leaveLimits is the time that a key has once it must leave. Config.Timeout still bounds each callback.
type leaveLimits struct {
	grace    time.Duration // the time for a callback or an answer
	patience time.Duration // the time for casts, for whatever they wait behind, and for Terminate
}

// of returns the limit of an open job.
func (l leaveLimits) of(j *job) time.Duration {
	if j.kind == turn.Cast {
		return l.patience
	}
	return l.grace
}

// shortLimits returns the limits after the end of the role, which fit into the stop timeout.
func (u *unit) shortLimits() leaveLimits {
	patience := u.stopWithin() / 2
	return leaveLimits{grace: min(maxGrace, patience), patience: patience}
}

func countCasts(jobs []*job) (n int) {
	for _, j := range jobs {
		if j.kind == turn.Cast {
			n++
		}
	}
	return n
}

// hasCasts is called with unit.mu held.
func (s *slot) hasCasts() bool { return countCasts(s.open) > 0 || countCasts(s.queue) > 0 }

// follow keeps the claim as the specification and a move say. The first claim waits for the store: see storeconn.Rule.
func (u *unit) follow() error {
	for {
		news := u.local.moves.News()
		copies, changed := u.copies.Count()
		move := moving.Read(u.dict.View()) // before the group's store is looked up, so that a claim fails if that has changed since
		if !u.claims.HasKeys() && u.conn.ChoosePlace() {
			u.conn.Reopen()
		}
		opened := u.conn.Status()
		duty := moving.DutyOf(move.Record, moving.Unit{
			Group: u.group, Place: opened.Place, IsSettled: u.claims.HasKeys() || u.conn.IsInPlace(opened), IsChecked: u.local.moves.HasChecked(move.Record),
		})
		var reopened <-chan struct{}
		switch duty {
		case moving.Serve:
			u.claim(copies, move)
		case moving.Pause:
			u.claim(0, move)
		case moving.Wait:
			reopened = opened.Replaced
		}
		select {
		case <-changed:
		case <-news:
		case <-reopened:
		case <-u.role.Done():
			return nil
		}
	}
}

// claim gives up the keys that are not this unit's among so many copies, and then claims those that are. It returns early if the role ends,
// or the record of the move changes.
func (u *unit) claim(copies int, move moving.Stored) {
	isPause := copies == 0 && move.Phase == moving.Paused
	if !u.claims.Want(copies, isPause) {
		return
	}
	isOthers := func(key string) bool { return ownership.CopyOf(key, copies) != u.number }
	stuck, isDone := u.vacate(u.role, isOthers)
	if !isDone {
		return
	}
	u.local.monitor.ForgetWrites(func(key string) bool { return u.claims.Covers(key) && isOthers(key) })
	if isPause {
		u.local.monitor.ForgetReply()
		u.attempts.Flush(u.role)
	}
	stuck = u.addWriting(stuck, isOthers)
	for told := false; ; {
		var err error
		if stuck, err = u.holdStuck(stuck); err == nil {
			err = u.claims.Store(u.role, copies, u.conn.UsesDictionary(), move.Unchanged())
		}
		if err == nil {
			hasArrived := move.Phase == moving.Cleaning || move.Phase == moving.Done
			if hasArrived && u.claims.IsPaused() {
				u.conn.WatchSample(maxGrace, isOthers) // calls are waiting
			}
			u.takeKeys(copies)
			return
		}
		u.claims.Delay(err)
		if !told && errors.Is(dictstore.Translate(err), ErrFull) {
			told = true
			u.role.Logger().Error("entities cannot start before the dictionary has room", slog.Any("err", err))
		}
		if moving.Read(u.dict.View()).Rev != move.Rev || !timing.Sleep(u.role, claimAgain) {
			return
		}
	}
}

// takeKeys begins to serve the keys of a claim that is stored.
func (u *unit) takeKeys(copies int) {
	inherited := u.attempts.TakeOver(func(key string) bool { return ownership.CopyOf(key, copies) == u.number }, u.claims.Covers)
	if u.claims.HasKeys() || u.claims.IsPaused() {
		u.conn.Reopen() // to confirm what the keys' former units have left
	}
	u.conn.Doubt() // of the writes of those units
	u.claims.Take()
	for _, key := range inherited { // a message with a recorded failure may be gone, and then the scanner would not find its key
		u.offer(key)
	}
	u.local.scanner.Poke()
}

// holdStuck keeps each key whose actor was abandoned from its next unit, until that actor has ended or has had Config.Timeout, and has no
// write to a journal in flight. It returns the keys that it has yet to hold.
func (u *unit) holdStuck(stuck []*slot) ([]*slot, error) {
	for ; len(stuck) > 0; stuck = stuck[1:] {
		s := stuck[0]
		if !u.mustHold(s) {
			continue
		}
		if err := u.claims.Hold(u.role, s.key); err != nil {
			return stuck, err
		}
		u.role.Go(func() error {
			for timing.Sleep(u.role, claimAgain) && (u.mustHold(s) || u.claims.Release(u.role, s.key) != nil) {
			}
			return nil
		})
	}
	return nil, nil
}

func (u *unit) mustHold(s *slot) bool {
	isWriting := slices.Contains(u.writingKeys(), s.key)
	u.mu.Lock()
	defer u.mu.Unlock()
	return isWriting || (!s.closed && u.clock()-s.leftAt < u.Timeout)
}

// vacate returns the abandoned slots of some keys when those keys have no other slots, or false when ctx ends. A key gets a new slot
// meanwhile for the casts behind an abandoned actor, and for a request through the lateDoor.
func (u *unit) vacate(ctx context.Context, leaves func(key string) bool) (stuck []*slot, isDone bool) {
	for leaving := u.dismiss(leaves); len(leaving) > 0; leaving = u.dismiss(leaves) {
		if len(u.retire(ctx, leaving)) > 0 {
			return nil, false
		}
		stuck = append(stuck, slices.DeleteFunc(leaving, func(s *slot) bool { return !s.abandoned.Load() })...)
	}
	return stuck, true
}

// dismiss lets some keys take no further message. Their queued calls are sent away at once, so that they can go to the next unit.
func (u *unit) dismiss(leaves func(key string) bool) (leaving []*slot) {
	var refused []*job
	u.mu.Lock()
	for key, s := range u.slots {
		if !leaves(key) {
			continue
		}
		s.leaving.Store(true)
		s.unlist()
		s.queue = slices.DeleteFunc(s.queue, func(j *job) bool {
			stays := j.kind == turn.Cast || j.isLate
			if !stays && j.kind == turn.Call {
				refused = append(refused, j)
			}
			return !stays
		})
		if s.watchAt != 0 && s.leftAt == 0 { // its time runs from now, wherever it is in the order
			s.leftAt = u.clock()
			s.wake()
		}
		leaving = append(leaving, s)
	}
	u.mu.Unlock()
	for _, j := range refused {
		j.reply(away(ownership.ErrMoving).reply())
	}
	return leaving
}

// retire returns when dismissed slots are gone or abandoned, or with the remaining ones when ctx ends. It wakes a window of them at a
// time, and more with each tick, so that slow ones hold up no others.
func (u *unit) retire(ctx context.Context, leaving []*slot) (remaining []*slot) {
	tick := time.NewTicker(retireTick)
	defer tick.Stop()
	var window, slow []*slot
	isGone := func(s *slot) bool { return s.closed || s.abandoned.Load() }
	for {
		u.mu.Lock()
		window = slices.DeleteFunc(window, isGone)
		for len(slow) > 0 && isGone(slow[0]) {
			slow = slow[1:]
		}
		for ; len(leaving) > 0 && len(window) < atOnce; leaving = leaving[1:] {
			if s := leaving[0]; !isGone(s) {
				s.leftAt = cmp.Or(s.leftAt, u.clock())
				s.wake()
				window = append(window, s)
			}
		}
		u.mu.Unlock()
		if len(window) == 0 && len(slow) == 0 {
			return nil
		}
		select {
		case <-u.left:
		case <-tick.C:
			window, slow = nil, append(slow, window...)
			u.hurry(slow)
		case <-ctx.Done():
			return slices.Concat(slow, window, leaving)
		}
	}
}

// hurry enforces the limits of slots that are leaving.
func (u *unit) hurry(slow []*slot) {
	if u.role.HeldUntil().IsZero() {
		u.end() // no write can count any more
	}
	u.expire()
	for _, s := range slow {
		var dropped []*job
		u.mu.Lock()
		if u.clock()-s.leftAt >= u.limits.patience {
			dropped, s.queue = s.queue, nil
		}
		u.mu.Unlock()
		s.dropQueued(dropped)
	}
}

func (u *unit) stopWithin() time.Duration {
	return cmp.Or(u.role.StopTimeout(), process.DefaultTimeout)
}

// stop ends all entities. One that does not end in time is abandoned: it can neither answer nor store, and its role is not active.
func (u *unit) stop() {
	defer u.end()
	u.unserve()
	u.system.ProcessRegistry.Remove(u.lateTo)
	u.quit()
	if u.role.HeldUntil().IsZero() {
		u.end()
	}
	ctx, cancel := context.WithTimeout(context.Background(), u.stopWithin()*9/10)
	defer cancel()
	u.mu.Lock()
	u.stopped = true
	u.limits = u.shortLimits()
	u.mu.Unlock()
	var abandoned []abandonment
	remaining := u.retire(ctx, u.dismiss(func(string) bool { return true }))
	u.mu.Lock()
	for _, s := range remaining {
		if !s.closed && !s.abandoned.Load() {
			a := u.abandon(s)
			a.wasStopping = true
			abandoned = append(abandoned, a)
		}
	}
	u.mu.Unlock()
	if len(abandoned) > 0 {
		u.role.Logger().Error("entities have not ended within the stop timeout, and are abandoned",
			slog.Int("items", len(abandoned)), slog.String("actor", abandoned[0].slot.name()))
	}
	for _, a := range abandoned {
		a.tell()
	}
	if lost := (*drain)(u).Lost(); lost > 0 {
		u.role.Logger().Error("the unit has stopped without storing some casts, or what entities changed as they ended", slog.Int("items", lost))
	}
	u.local.monitor.ForgetWrites(u.claims.Covers)
	u.attempts.Flush(ctx)
	u.conn.RaiseWatermark(ctx)
	u.system.ProcessRegistry.Remove(u.replyTo)
}
