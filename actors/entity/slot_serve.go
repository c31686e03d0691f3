package entity

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity/internal/metadata"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/turn"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/plumbing/journal"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/process"
)

var (
	errBusy          = errors.New("entity: the entity was busy with earlier messages")
	errRecordChanged = errors.New("entity: the record has been changed by someone else")
)

var operationType = string(proto.MessageName(&wire.Operation{}))

// serve posts an open job to the actor, which it starts if need be, or closes the job.
func (s *slot) serve(j *job) {
	var msg any
	j.Alone = j.name == operationType || (j.letter != nil && j.letter.Name != "") // these read the store, which has to have the earlier turns
	if s.followsBatch(j) && !s.endBatch() {
		return
	}
	if j.letter != nil && s.interruptPass(j) {
		return
	}
	r := s.refresh(j)
	if !j.Closed {
		s.beginStages(j)
	}
	if r == nil && !j.Closed {
		msg, r = s.prepare(j)
	}
	if r == nil && !j.Closed {
		r = s.verify(j)
	}
	if r == nil && !j.Closed && j.letter != nil {
		s.beginAttempt(j)
	}
	if r == nil && !j.Closed && s.live == nil {
		j.isFirst = true
		j.starts++
		j.watch.hasSpawn.Store(true)
		r = s.spawn()
	}
	switch {
	case r != nil:
		s.refuse(j, r)
	case j.Closed:
	case j.kind == turn.Wake && !j.isFirst:
		s.settle()
	default:
		s.post(j, msg)
	}
}

// prepare returns the message of a job, or why the actor is not to get it. It closes a job whose reply is remembered.
func (s *slot) prepare(j *job) (msg any, r *refusal) {
	isOverloaded := j.kind == turn.Call && s.unit.local.tally.IsOverloaded(j.waited())
	switch {
	case s.leaving.Load() && j.kind != turn.Cast && !s.unit.needsLate(j):
		return nil, away(ownership.ErrMoving) // its caller can take it to the next unit
	case j.kind == turn.Call && j.waited() == outcome.Gone:
		countOutcome(s.unit, s.key, j, outcome.Retryable, errBusy)
		return nil, away(errBusy)
	case isOverloaded && j.name != operationType:
		return nil, failed(fmt.Errorf("%w: %w", process.ErrOverload, errBusy))
	case j.kind == turn.Wake:
		return nil, nil
	}
	msg, err := s.unit.app.decode(j.name, j.body)
	if err == nil && j.kind == turn.Durable {
		err = s.unit.local.types.check(s.unit, "", msg)
	}
	if err != nil {
		return nil, failed(err)
	}
	if op, is := msg.(*wire.Operation); is && j.kind == turn.Call {
		return nil, s.operate(j, op)
	}
	if j.id != "" {
		r = s.recall(j, msg)
	}
	return msg, r
}

// verify drops an actor whose record has changed behind its back: by an operator, by a restore, or by a write that a predecessor had given
// up. The job then waits for the next actor. A store that knows the version at no cost is asked each time. Another one is asked only while
// the unit has a doubt or has heard of an operator's write; apart from that, the store's condition refuses the actor's next write, and so a batch.
func (s *slot) verify(j *job) *refusal {
	e, u := s.live, s.unit
	if e == nil || e.state == nil || s.batch != nil {
		return nil
	}
	version, isKnown := u.conn.Version(s.address())
	if !isKnown && !u.conn.MayHaveChanged(s.address(), e.verifiedAt, e.stored.Version > e.loadedVersion) {
		return nil
	}
	if !isKnown {
		record, err := s.load()
		if err != nil {
			return u.refusalOfRead(err)
		}
		version, e.verifiedAt = record.Version, j.began
	}
	if version != e.stored.Version {
		s.requeue(j)
		s.discard(uncertain(errRecordChanged))
	}
	return nil
}

// post puts a job into the actor's mailbox.
func (s *slot) post(j *job, msg any) {
	e, u := s.live, s.unit
	j.entity, j.Waiting, s.posted = e, true, j
	switch {
	case j.kind == turn.Wake:
		return // the start of the actor is all that it is for
	case j.kind == turn.Call:
		j.call = process.Request{From: j.back.Open(u.system, j), Body: msg}
		j.envelope = actor.MessageEnvelope{Message: &j.call, Sender: &j.sender}
		u.expect(j)
	case e.wantsCast:
		if e.machine != nil || j.isFirst { // Init may yet make the actor a machine, which keeps the originals of its casts
			msg = inOwnBox(msg)
		}
		j.call.Body = msg
		genserver.Cast(castInto{envelope: &j.envelope}, nil, msg)
	default:
		j.envelope.Message = msg
	}
	j.envelope.Header = metadata.HeaderIn(j.trace)
	e.proc.SendUserMessage(e.pid, &j.envelope)
}

// castInto takes the message that genserver.Cast sends.
type castInto struct {
	actor.SenderContext
	envelope *actor.MessageEnvelope
}

func (c castInto) Send(_ *actor.PID, msg any) { c.envelope.Message = msg }

// refuse closes a job without an answer of its entity.
func (s *slot) refuse(j *job, r *refusal) {
	j.Closed = true
	j.count(r.outcome, r.why)
	switch j.kind {
	case turn.Call:
		if j.IsExposed() {
			r = uncertain(r.why)
		}
		j.reply(r.reply())
	case turn.Cast:
		j.finish(process.MarshalError(r.why))
		if j.Ran && errors.Is(r.why, ErrCrashed) { // the cast's own fault
			s.warn(r.why)
		} else {
			s.lose(1, r.why)
		}
	case turn.Durable, turn.Wake:
		j.finish(process.MarshalError(r.why))
		s.undelivered(j, r)
	}
}

// spawn makes the actor, with what is stored of it. That is the latest: see package ownership.
func (s *slot) spawn() *refusal {
	u := s.unit
	if r := s.outrankStuck(); r != nil {
		return r
	}
	loadedAt := u.clock()
	record, err := s.load()
	if err != nil {
		return u.refusalOfRead(err)
	}
	token := u.dict.View().Rev()
	if !u.role.Active() { // after the record and the token, or those might be a successor's
		return away(storeconn.ErrNotActive)
	}
	e := &Entity{slot: s, token: token, stored: record, loadedVersion: record.Version, verifiedAt: loadedAt}
	name := s.name()
	err = e.spawn(name, u.props)
	for n := 2; errors.Is(err, actor.ErrNameExists); n++ { // an abandoned actor has the name
		substitute := name + "#" + strconv.Itoa(n)
		err = e.spawn(substitute, u.props.Clone(journal.StandIn(substitute, name)))
	}
	if err != nil {
		e.detach()
		return failed(fmt.Errorf("%w: %w", ErrCrashed, err))
	}
	s.live = e
	u.live.Add(1)
	if o := u.member.observer.Load(); o != nil && o.Activated != nil {
		o.Activated(u.group)
	}
	return nil
}

// maxStuck is how many abandoned actors a key may have on one member. Each holds a goroutine.
const maxStuck = 3

// outrankStuck prepares the start of an actor beside abandoned ones. It writes to the dictionary, which raises the token.
func (s *slot) outrankStuck() *refusal {
	u := s.unit
	switch stuck := u.member.countStuck(s.address()); {
	case stuck == 0:
		return nil
	case stuck >= maxStuck:
		return failed(fmt.Errorf("%w: %d earlier actors of the key are still in a callback", ErrCrashed, stuck))
	}
	s.stopClock()
	defer s.startClock()
	if err := u.claims.Release(u.life, s.key); err != nil { // the key has no hold, so this write changes nothing
		return away(err)
	}
	return nil
}
