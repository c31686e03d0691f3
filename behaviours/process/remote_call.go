package process

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/buffers"
	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/process/internal/protocol"
)

// An UnsentError says that a call to the PID in its field To has never left this member: no connection to that member was there or could be
// made, or that member is stopping. It wraps ErrNodeDown.
type UnsentError = protocol.UnsentError

// An abandoning context gives a Call to another member its EncodedCall.Abandon. Package active has one.
type abandoning interface{ Abandon() func() bool }

func (p *plane) callRemote(ctx context.Context, to *actor.PID, req any) (any, error) {
	if err := ctx.Err(); err != nil {
		return nil, callError(to, req, err)
	}
	if p.connection.Load() == nil {
		return nil, fmt.Errorf("%w: call of %T to %s: %w", ErrNodeDown, req, to, errNoCarrier)
	}
	body, buf, err := encodePayload(req)
	if err != nil {
		gotypes.UsesOf(p.system).NoteFailure(err)
		return nil, fmt.Errorf("process: call to %s: %w", to, err)
	}
	s := p.slots.get()
	defer p.slots.put(s)
	var call EncodedCall
	if watched, is := ctx.(abandoning); is {
		call.Abandon = watched.Abandon()
	}
	out, err := p.exchangeRemote(ctx, s, remoteRequest{to: to, body: body, lent: buf}, p.patienceOf(ctx, call))
	if err != nil {
		return nil, callError(to, req, err)
	}
	if out.encoded {
		out = outcomeOf(s.reply)
	}
	return out.value, out.err
}

// A remoteRequest is a call to a process of another member.
type remoteRequest struct {
	to   *actor.PID
	body protocol.Payload
	// lent has the body, and goes back before the wait. It is nil for a caller that encodes and decodes by itself.
	lent *[]byte
}

// exchangeRemote makes a call. The error says why the caller has given up.
func (p *plane) exchangeRemote(ctx context.Context, s *slot, req remoteRequest, wait patience) (outcome, error) {
	t, to := p.connection.Load(), req.to
	if t == nil {
		return outcome{err: fmt.Errorf("%w: call of %s to %s: %w", ErrNodeDown, req.body.Body.Type, to, errNoCarrier)}, nil
	}
	keeps := math.MaxInt
	if req.lent != nil {
		keeps = maxIdleReply // a larger reply is decoded at once, which saves a copy
	}
	seq, dropped := s.openEncoded(keeps), t.port.Drops()
	t.port.Call(s, seq, to, req.body, time.Until(wait.deadline))
	if req.lent != nil {
		buffers.Put(req.lent)
	}
	wasCarriedFirst := t.port.Drops() == dropped
	out, err := s.waitFor(ctx, seq, wait)
	if wasCarriedFirst && errors.Is(out.err, protocol.ErrDropped) {
		out.err = &UnsentError{To: to}
	}
	if err != nil || !out.encoded { // a reply has removed its call itself
		t.port.Forget(seq)
	}
	return out, err
}

// Answered implements protocol.Caller.
func (s *slot) Answered(seq uint64, reply protocol.Payload) { s.deliverPayload(seq, reply) }

// Failed implements protocol.Caller.
func (s *slot) Failed(seq uint64, err error) { s.deliver(seq, outcome{err: err}) }

// Answered implements protocol.Caller.
func (r *relay) Answered(seq uint64, reply protocol.Payload) { r.deliver(seq, outcomeOf(reply)) }

// Failed implements protocol.Caller.
func (r *relay) Failed(seq uint64, err error) { r.deliver(seq, outcome{err: err}) }
