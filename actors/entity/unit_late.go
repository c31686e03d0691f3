package entity

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/turn"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/process"
)

// A lateDoor takes the requests of handlers to a unit whose planned stop has closed its door. The work that the unit waits for may wait
// for such a request: directly, through other entities, or through another unit that stops. These rules keep the stop finite:
//
//  1. The door is open only while the unit owes work, which is a cast, or a job that it has opened before the stop.
//  2. A late call is not owed. It is sent away if the owed work ends before its turn.
//  3. A late cast is owed, so it may come only from a job that its own unit has accepted before a planned stop.
type lateDoor unit

var _ process.Handler = (*lateDoor)(nil)

// lateSuffix follows the ID of a unit's door in that of its lateDoor.
const lateSuffix = "/late"

// HandleEncoded implements process.Handler.
func (d *lateDoor) HandleEncoded(from process.From, req process.Encoded) bool {
	return (*unit)(d).takeEncoded(from, req, true)
}

// SendUserMessage implements actor.Process.
func (*lateDoor) SendUserMessage(me *actor.PID, envelope any) {
	doors.Refuse(me, actor.UnwrapEnvelopeMessage(envelope))
}

// SendSystemMessage implements actor.Process.
func (*lateDoor) SendSystemMessage(*actor.PID, any) {}

// Stop implements actor.Process.
func (*lateDoor) Stop(*actor.PID) {}

func isOwed(j *job) bool { return j.kind == turn.Cast || !j.isLate }

// takesLate is called with mu held.
func (u *unit) takesLate() bool {
	owes := func(s *slot) bool { return slices.ContainsFunc(s.open, isOwed) || countCasts(s.queue) > 0 }
	return u.isDraining && u.role.Active() && slices.ContainsFunc(u.watched, owes)
}

// needsLate reports whether a job has come through the lateDoor, and owed work may still wait for it.
func (u *unit) needsLate(j *job) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return j.isLate && u.takesLate()
}

// lateSlotOf is slotOf for the lateDoor. The actor of a new slot ends as soon as it has nothing to do.
func (u *unit) lateSlotOf(key string) (*slot, *refusal) {
	if !u.takesLate() {
		return nil, away(ownership.ErrMoving)
	}
	if s := u.slots[key]; s != nil {
		return s, nil
	}
	s, r := u.newSlot(key)
	if r == nil {
		s.leaving.Store(true)
		s.leftAt = u.clock()
	}
	return s, r
}

// lateRights says whether a request of the key's actor may use a lateDoor, and how long it waits for a unit if the key has to move.
func (s *slot) lateRights(isCast bool) (mayBeLate bool, patience time.Duration) {
	u := s.unit
	u.mu.Lock()
	defer u.mu.Unlock()
	drains := u.isDraining && u.role.Active()
	mayBeLate = len(s.open) > 0
	if isCast {
		mayBeLate = drains && slices.ContainsFunc(s.open, func(j *job) bool { return !j.isLate })
	}
	if mayBeLate && drains && slices.ContainsFunc(s.open, isOwed) {
		return true, process.DefaultTimeout
	}
	return mayBeLate, movingPatience
}

// callLate offers a request to the lateDoor of a unit whose door has refused it. If there is none, the error is that refusal.
func callLate(ctx context.Context, target *active.Target, call process.EncodedCall, refused error) (process.Encoded, error) {
	door, isKnown := target.PID()
	if !isKnown {
		return process.Encoded{}, refused
	}
	reply, err := process.CallEncoded(ctx, target.System(), actor.NewPID(door.GetAddress(), door.GetId()+lateSuffix), call)
	_, isUnsent := errors.AsType[*process.UnsentError](err)
	if exit, is := errors.AsType[*process.ExitError](err); isUnsent || (is && !exit.Taken) {
		return process.Encoded{}, refused
	}
	return reply, err
}
