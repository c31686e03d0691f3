package entity

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/turn"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/process"
)

// A request is the part of a job that does not change when it is queued again.
type request struct {
	kind   turn.Way
	starts uint8 // actors that were started for it
	isLate bool  // the request has come through the lateDoor

	from        process.From
	id, name    string // name is the type of body
	body, trace []byte
	came        time.Duration // on the unit's clock
	within, age time.Duration // as in wire.Request

	letter *delivery.Attempt // the durable message; nil for a call or a cast
	tag    delivery.Tag      // names the durable message whose handling has made this call
}

// A job is one attempt to have an actor handle a request. It is queued, then open from when its slot takes it, and closed when its
// outcome is known. It has all that the attempt needs, so that a call costs one allocation.
type job struct {
	request
	turn.Job // belongs to the goroutine of the slot
	slot     *slot

	// These are guarded by unit.mu.
	began  time.Duration      // when it was opened
	ctx    context.Context    // nil until the actor asks for it
	cancel context.CancelFunc // of ctx
	cost   int64              // the bytes that slot.charge has counted for the job

	// These belong to the goroutine of the slot.
	entity    *Entity
	digest    []byte // of a request with an id
	isFirst   bool   // its actor was started for it
	seen      bool   // it has reached the actor
	leaseLost bool   // it has not, because the role has ended

	watch stopwatch

	progress  atomic.Uint32 // of the answer
	replied   atomic.Bool   // the caller has been told something
	isCounted atomic.Bool   // the outcome is in the tally of the group
	answer    reply         // for others once progress is hasAnswer
	answerErr error

	call     process.Request
	back     process.Return
	envelope actor.MessageEnvelope
	sender   actor.PID // for Respond of protoactor; RequestId is its number in unit.calls

	bodyRoom, answerRoom [32]byte // most messages are small

	isReadAhead bool // see slot.queuedIDs
}

// The values of job.progress.
const (
	noAnswer uint32 = iota
	takingAnswer
	hasAnswer
)

var _ process.Awaiter = (*job)(nil)

// jobOf returns a new attempt at a request.
func jobOf(r request, s *slot) *job {
	return &job{request: r, slot: s, Job: turn.Job{Way: r.kind, HasID: r.id != ""}}
}

// newJob copies what it needs of a request.
func newJob(from process.From, r *wire.LeanRequest[[]byte], now time.Duration) *job {
	j := &job{request: request{
		from: from, id: string(r.ID), name: internType(r.Type), trace: append([]byte(nil), r.Trace...),
		came: now, within: time.Duration(r.Within), age: time.Duration(r.Age), tag: delivery.Tag(r.Tag),
	}}
	j.body = append(j.bodyRoom[:0], r.Body...)
	if r.Cast {
		j.kind, j.from, j.id = turn.Cast, process.From{}, ""
	}
	j.Way, j.HasID = j.kind, j.id != ""
	return j
}

// waited says how much of its caller's time a call has spent in queues. It is never outcome.Prompt: a prompt call says nothing about the
// backlogs of other keys.
func (j *job) waited() outcome.Wait {
	switch waited := j.began - j.came; {
	case waited >= j.within:
		return outcome.Gone
	case waited >= outcome.LateAfter(j.within):
		return outcome.Late
	}
	return outcome.InTime
}

// Awaits implements process.Awaiter.
func (j *job) Awaits() bool { return j.progress.Load() == noAnswer && !j.replied.Load() }

// Answered implements process.Awaiter. It encodes the answer at once, because that may be part of the actor's state.
func (j *job) Answered(value any, err error) bool {
	if j.entity.isOwnEnd(err) {
		return false // the slot sees the actor's end by itself
	}
	if j.replied.Load() || !j.progress.CompareAndSwap(noAnswer, takingAnswer) {
		return false
	}
	if errors.Is(err, process.ErrForwarded) && !errors.Is(err, active.ErrUncertain) {
		err = &worded{outcomeIsUnknown + err.Error(), []error{active.ErrUncertain, err}}
	}
	j.answer, j.answerErr = answered(j.answerRoom[:0], value, err, isJSON(j.name))
	j.progress.Store(hasAnswer)
	if s := j.slot; !s.running.Load() {
		s.touch()
	}
	return true
}

// reply tells the caller, unless that has been done.
func (j *job) reply(r reply) {
	j.countReply(&r)
	took := j.finish(r.Error)
	if j.kind != turn.Call || !j.replied.CompareAndSwap(false, true) {
		return
	}
	u := j.slot.unit
	if o := u.member.observer.Load(); o != nil && o.Answered != nil {
		o.Answered(u.group, took)
	}
	if isJSON(j.name) {
		r = replyInJSON(r)
	}
	r.Took = int64(took)
	respond(j.from, r)
}

// fail notes that the actor has answered a cast or a durable message with an error.
func (j *job) fail(err error) {
	switch j.kind {
	case turn.Durable:
		j.Answer, j.answerErr = turn.Voids, err
	case turn.Cast:
		j.count(wire.Outcome_OUTCOME_FAILED, err)
		j.slot.unit.role.Logger().Warn("an entity has failed to handle a cast",
			slog.String("actor", j.slot.name()), slog.String("type", j.name), slog.Any("err", err))
	case turn.Call, turn.Wake:
	}
}

// replies is the process to which an actor's Respond sends. Each unit has one.
type replies unit

var _ actor.Process = (*replies)(nil)

// SendUserMessage implements actor.Process.
func (r *replies) SendUserMessage(to *actor.PID, envelope any) {
	r.mu.Lock()
	j := r.calls[to.GetRequestId()]
	r.mu.Unlock()
	if j == nil {
		return
	}
	switch msg := actor.UnwrapEnvelopeMessage(envelope).(type) {
	case *actor.DeadLetterResponse: // the entity has forwarded the call to an actor that has ended
		j.Answered(nil, process.ErrForwarded)
	default:
		j.Answered(msg, nil)
	}
}

// SendSystemMessage implements actor.Process.
func (*replies) SendSystemMessage(*actor.PID, any) {}

// Stop implements actor.Process.
func (*replies) Stop(*actor.PID) {}
