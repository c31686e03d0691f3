package process

import (
	"context"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/behaviours/process/internal/protocol"
)

const (
	// watchAfter is when a call without an answer begins to watch its target. An actor made with Props answers by
	// itself when it ends, so that the watch is for plain actors, and quick calls need not pay for it.
	watchAfter = 20 * time.Millisecond

	maxIdleSlots = 256
	maxIdleReply = 4 << 10 // bytes that an idle slot keeps for its next reply
)

// A slot takes the reply of one call at a time. It stays registered as a process and serves many calls. Every reply
// brings the number of its call; if the slot waits for another call or for none, it drops the reply.
type slot struct {
	plane   *plane
	id      string
	use     atomic.Uint64 // the call that waits; 0 is none
	done    chan outcome  // has room for the one that turns use to 0
	timer   *time.Timer
	expiry  expiry
	watched atomic.Pointer[message] // the call that last watched its target
	lateness

	keeps atomic.Int64     // the call that waits decodes a reply itself, if that has fewer bytes
	reply protocol.Payload // of such a call; its bytes are used again
}

var (
	_ actor.Process = (*slot)(nil)
	_ caller        = (*slot)(nil)
	_ payloadCaller = (*slot)(nil)
)

// A message is everything that a call sends, in one piece, and is not used again.
type message struct {
	request  Request
	envelope actor.MessageEnvelope
	sender   actor.PID // the slot; its RequestId is the number of the call, for plain actors' ctx.Respond
	to       *actor.PID
	proc     actor.Process
}

// open makes the slot wait for call number seq.
func (s *slot) open(seq uint64, to *actor.PID, proc actor.Process) *message {
	m := &message{to: to, proc: proc}
	m.request.From = From{caller: s, seq: seq}
	m.sender.Address, m.sender.Id, m.sender.RequestId = s.plane.system.Address(), s.id, uint32(seq)
	m.envelope.Sender = &m.sender
	s.keeps.Store(0)
	s.use.Store(seq)
	return m
}

// openEncoded makes the slot wait for a new call, whose reply it keeps encoded, and returns the number of that call. It decodes a reply
// of keeps bytes or more.
func (s *slot) openEncoded(keeps int) uint64 {
	seq := s.plane.seq.Add(1)
	s.keeps.Store(int64(keeps))
	s.use.Store(seq)
	return seq
}

func (s *slot) incarnation() uint64   { return s.plane.incarnation }
func (s *slot) waits(seq uint64) bool { return s.use.Load() == seq }

func (s *slot) deliver(seq uint64, out outcome) bool {
	if seq == 0 || !s.use.CompareAndSwap(seq, 0) {
		return false
	}
	s.done <- out
	return true
}

func (s *slot) deliverPayload(seq uint64, reply protocol.Payload) bool {
	if int64(len(reply.Body.Data)) >= s.keeps.Load() {
		return s.deliver(seq, outcomeOf(reply))
	}
	if seq == 0 || !s.use.CompareAndSwap(seq, 0) {
		return false
	}
	reply.Body.Data = append(s.reply.Body.Data[:0], reply.Body.Data...)
	s.reply = reply
	s.done <- outcome{encoded: true}
	return true
}

// deliverTo is deliver for plain actors, whose replies bring only the low half of the number. That suffices, because a
// slot does not serve 2^32 calls while a reply is under way.
func (s *slot) deliverTo(low uint32, out outcome) {
	if seq := s.use.Load(); uint32(seq) == low {
		s.deliver(seq, out)
	}
}

// wait returns the outcome, or the error of ctx if no answer can be taken any more. The slot is free then. One timer
// serves first the watch and then, if ctx has no deadline, the default one.
func (s *slot) wait(ctx context.Context, m *message, count countedCall) (outcome, error) {
	s.timer.Reset(watchAfter)
	select {
	case out := <-s.done:
		s.timer.Stop()
		return out, nil
	case <-ctx.Done():
		s.timer.Stop()
		return s.giveUp(m.request.From.seq, ctx.Err())
	case <-s.timer.C:
	}
	count.waits()
	defer count.waitsNoMore()
	left := waits.Of(s.plane.system).Call - watchAfter
	deadline, hasDeadline := ctx.Deadline()
	if hasDeadline {
		left = time.Until(deadline)
	}
	s.setFor(left)
	s.watched.Store(m)
	m.proc.SendSystemMessage(m.to, &actor.Watch{Watcher: &m.sender})
	if m.envelope.Message == any(&m.request) {
		follow(m.to, m.proc, &m.sender, m.request.From)
	}
	defer func() {
		s.at.Store(nil)
		s.watched.Store(nil)
		m.proc.SendSystemMessage(m.to, &actor.Unwatch{Watcher: &m.sender})
	}()
	if !hasDeadline {
		s.timer.Reset(left)
		defer s.timer.Stop()
	}
	select {
	case out := <-s.done:
		return out, nil
	case <-ctx.Done():
		return s.giveUp(m.request.From.seq, ctx.Err())
	case <-s.timer.C: // set only if ctx has no deadline
		return s.giveUp(m.request.From.seq, context.DeadlineExceeded)
	}
}

// waitFor is wait without the watch, for a call to a Handler or to another member.
func (s *slot) waitFor(ctx context.Context, seq uint64, wait patience) (outcome, error) {
	if !wait.byContext {
		s.expireAt(seq, wait.deadline)
	}
	if ctx.Done() == nil && wait.abandon == nil {
		return (<-s.done).unlessExpired()
	}
	var ask <-chan time.Time
	if wait.abandon != nil {
		ask = s.timer.C
		s.timer.Reset(abandonEvery)
		defer s.timer.Stop()
	}
	for {
		select {
		case out := <-s.done:
			return out.unlessExpired()
		case <-ctx.Done():
			return s.giveUp(seq, ctx.Err())
		case <-ask:
		}
		if wait.abandon() {
			return s.giveUp(seq, context.Canceled)
		}
		s.timer.Reset(abandonEvery)
	}
}

func (out outcome) unlessExpired() (outcome, error) {
	if out.expired {
		return outcome{}, context.DeadlineExceeded
	}
	return out, nil
}

// giveUp ends the wait with err, unless an answer was taken at the same moment.
func (s *slot) giveUp(seq uint64, err error) (outcome, error) {
	if s.use.CompareAndSwap(seq, 0) {
		return outcome{}, err
	}
	return (<-s.done).unlessExpired()
}

// SendUserMessage takes the reply of a plain actor that answers with ctx.Respond.
func (s *slot) SendUserMessage(me *actor.PID, envelope any) {
	switch msg := actor.UnwrapEnvelopeMessage(envelope).(type) {
	case *actor.DeadLetterResponse:
		s.deliverTo(me.GetRequestId(), outcome{err: &ExitError{Who: msg.GetTarget(), Reason: ErrNoProc}, isDeadLetter: true})
	case *followUp:
	default:
		s.deliverTo(me.GetRequestId(), outcome{value: msg})
	}
}

// SendSystemMessage learns of the target's end.
func (s *slot) SendSystemMessage(me *actor.PID, msg any) {
	gone, ok := msg.(*actor.Terminated)
	m := s.watched.Load()
	if !ok || m == nil || m.sender.GetRequestId() != me.GetRequestId() {
		return
	}
	s.deliver(m.request.From.seq, outcome{err: s.plane.goneError(m.to, m.proc, gone)})
}

// Stop does nothing: a call ends by itself.
func (s *slot) Stop(*actor.PID) {}

// slots are the reply slots of a system that no call uses.
type slots struct {
	plane *plane
	mu    sync.Mutex
	idle  []*slot
	made  uint64
}

func (all *slots) get() *slot {
	all.mu.Lock()
	if n := len(all.idle); n > 0 {
		s := all.idle[n-1]
		all.idle = all.idle[:n-1]
		all.mu.Unlock()
		return s
	}
	all.made++
	made := all.made
	all.mu.Unlock()
	s := &slot{plane: all.plane, id: all.plane.callPrefix + strconv.FormatUint(made, 36), done: make(chan outcome, 1)}
	s.timer = time.NewTimer(watchAfter)
	s.timer.Stop()
	all.plane.system.ProcessRegistry.Add(s, s.id)
	return s
}

// drop takes those that no call uses out of the registry.
func (all *slots) drop() {
	all.mu.Lock()
	idle := all.idle
	all.idle = nil
	all.mu.Unlock()
	for _, s := range idle {
		s.retire()
	}
}

func (all *slots) put(s *slot) {
	if cap(s.reply.Body.Data) > maxIdleReply {
		s.reply = protocol.Payload{}
	}
	all.mu.Lock()
	if len(all.idle) < maxIdleSlots {
		all.idle = append(all.idle, s)
		s = nil
	}
	all.mu.Unlock()
	if s != nil {
		s.retire()
	}
}

// retire ends a slot that no call uses.
func (s *slot) retire() {
	s.expiry.stop()
	s.plane.system.ProcessRegistry.Remove(actor.NewPID("", s.id))
}
