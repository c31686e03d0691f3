package process

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/behaviours/process/internal/protocol"
)

// A Handler is a process that takes calls without a mailbox. It is offered the calls of CallEncoded, and all calls of protobuf messages
// from other members.
type Handler interface {
	actor.Process
	// HandleEncoded runs in the goroutine that reads from the caller's member, or in that of a local caller. It must not block, and
	// must not keep req.Data. If it returns true, it must answer once, now or later: nothing watches the call for it. If it returns
	// false, the process gets a *Request by SendUserMessage.
	HandleEncoded(from From, req Encoded) (taken bool)
}

// An EncodedCall is what CallEncoded sends, and how it waits.
type EncodedCall struct {
	Request Encoded
	// Deadline ends the wait if the context has not ended by then. Zero means that of the context, or DefaultTimeout.
	Deadline time.Time
	// Buffer is where the reply is put, if there is room. It may share memory with Request.
	Buffer []byte
	// Abandon, if set, is asked every 100 ms while a Handler or another member has the call. True ends the call with context.Canceled.
	Abandon func() bool
}

// CallEncoded is Call for a caller that encodes and decodes by itself. A call to a Handler allocates nothing, on this member or another
// one. Any other target gets the decoded message. The errors are those of Call.
func CallEncoded(ctx context.Context, system *actor.ActorSystem, to *actor.PID, call EncodedCall) (Encoded, error) {
	if err := ctx.Err(); err != nil {
		return Encoded{}, callError(to, call.Request, err)
	}
	p := planeOf(system)
	s := p.slots.get()
	defer p.slots.put(s)
	var out outcome
	var err error
	if to != nil && !p.local(to) {
		out, err = p.exchangeRemote(ctx, s, remoteRequest{to: to, body: protocol.Payload{Body: call.Request}}, p.patienceOf(ctx, call))
	} else {
		out, err = p.exchangeEncoded(ctx, s, to, call)
	}
	switch {
	case err != nil:
		return Encoded{}, callError(to, call.Request, err)
	case out.err != nil:
		return Encoded{}, out.err
	case out.encoded:
		return Encoded{Type: s.reply.Body.Type, Data: append(call.Buffer[:0], s.reply.Body.Data...)}, nil
	}
	msg, isProto := out.value.(proto.Message)
	if !isProto && out.value != nil {
		return Encoded{}, fmt.Errorf("%w: from %s: %T is no protobuf message", ErrBadReply, to.GetId(), out.value)
	}
	reply, err := Encode(call.Buffer[:0], msg)
	if err != nil {
		return Encoded{}, fmt.Errorf("%w: from %s: %w", ErrBadReply, to.GetId(), err)
	}
	return reply, nil
}

// exchangeEncoded calls a process of this system. The error says why the caller has given up.
func (p *plane) exchangeEncoded(ctx context.Context, s *slot, to *actor.PID, call EncodedCall) (outcome, error) {
	proc, ok := p.system.ProcessRegistry.GetLocal(to.GetId())
	if !ok {
		return outcome{err: &ExitError{Who: to, Reason: ErrNoProc}}, nil
	}
	if handler, is := proc.(Handler); is {
		seq := s.openEncoded(math.MaxInt)
		if handler.HandleEncoded(From{s, seq}, call.Request) {
			return s.waitFor(ctx, seq, p.patienceOf(ctx, call))
		}
		if !s.use.CompareAndSwap(seq, 0) { // it has answered nevertheless
			return <-s.done, nil
		}
	}
	req, err := protocol.Payload{Body: call.Request}.Decode()
	if err != nil {
		return outcome{err: fmt.Errorf("process: call to %s: %w", to, err)}, nil
	}
	if !call.Deadline.IsZero() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, call.Deadline)
		defer cancel()
	}
	value, err := p.exchange(ctx, to, proc, req, nil)
	return outcome{value: value, err: err}, nil
}

// RespondEncoded is Respond with a reply that is encoded already. It does not keep reply.Data.
func RespondEncoded(from From, reply Encoded) bool {
	return from.caller != nil && deliverPayload(from.caller, from.seq, protocol.Payload{Body: reply})
}

// A payloadCaller is a caller that can take a reply before that is decoded.
type payloadCaller interface {
	deliverPayload(seq uint64, reply protocol.Payload) bool
}

func deliverPayload(c caller, seq uint64, reply protocol.Payload) bool {
	if direct, is := c.(payloadCaller); is {
		return direct.deliverPayload(seq, reply)
	}
	return c.deliver(seq, outcomeOf(reply))
}

// abandonEvery is how often EncodedCall.Abandon is asked.
const abandonEvery = 100 * time.Millisecond

// patience is how long a call waits.
type patience struct {
	deadline  time.Time
	byContext bool // the context ends at the deadline, so the call needs no timer for that
	abandon   func() bool
}

func (p *plane) patienceOf(ctx context.Context, call EncodedCall) patience {
	deadline, has := ctx.Deadline()
	switch {
	case has && (call.Deadline.IsZero() || !call.Deadline.Before(deadline)):
		return patience{deadline: deadline, byContext: true, abandon: call.Abandon}
	case call.Deadline.IsZero():
		return patience{deadline: time.Now().Add(waits.Of(p.system).Call), abandon: call.Abandon}
	}
	return patience{deadline: call.Deadline, abandon: call.Abandon}
}
