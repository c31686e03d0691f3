package process

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/process/internal/protocol"
)

// An UnsentError says that a call to the PID in its field To has never left this member: no connection to that member was there or could be
// made, or that member is stopping. It wraps ErrNodeDown.
type UnsentError = protocol.UnsentError

func (p *plane) callRemote(ctx context.Context, to *actor.PID, req any) (any, error) {
	if err := ctx.Err(); err != nil {
		return nil, callError(to, req, err)
	}
	if p.connection.Load() == nil {
		return nil, fmt.Errorf("%w: call of %T to %s: %w", ErrNodeDown, req, to, errNoCarrier)
	}
	buf := protocol.NewBuffer()
	defer buf.Release()
	body, err := buf.Encode(req)
	if err != nil {
		gotypes.UsesOf(p.system).NoteFailure(err)
		return nil, fmt.Errorf("process: call to %s: %w", to, err)
	}
	s := p.slots.get()
	defer p.slots.put(s)
	out, err := p.exchangeRemote(ctx, s, to, body, patienceOf(ctx, EncodedCall{}))
	if err != nil {
		return nil, callError(to, req, err)
	}
	if out.encoded {
		out = outcomeOf(s.reply)
	}
	return out.value, out.err
}

// exchangeRemote calls a process of another member. The error says why the caller has given up.
func (p *plane) exchangeRemote(ctx context.Context, s *slot, to *actor.PID, req protocol.Payload, wait patience) (outcome, error) {
	t := p.connection.Load()
	if t == nil {
		return outcome{err: fmt.Errorf("%w: call of %s to %s: %w", ErrNodeDown, req.Body.Type, to, errNoCarrier)}, nil
	}
	seq, dropped := s.openEncoded(), t.port.Drops()
	t.port.Call(s, seq, to, req, time.Until(wait.deadline))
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
