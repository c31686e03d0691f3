package process

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// farCall is a call from here to another member.
type farCall struct {
	caller caller
	to     *actor.PID
}

func (p *plane) callFar(ctx context.Context, to *actor.PID, req any) (any, error) {
	if err := ctx.Err(); err != nil {
		return nil, callError(to, req, err)
	}
	if p.port.Load() == nil {
		return nil, fmt.Errorf("%w: call of %T to %s: %w", ErrNodeDown, req, to, errNoCarrier)
	}
	buf := newBuffer()
	defer buf.release()
	body, err := buf.encode(req)
	if err != nil {
		return nil, fmt.Errorf("process: call to %s: %w", to, err)
	}
	s := p.slots.get()
	defer p.slots.put(s)
	out, err := p.exchangeFar(ctx, s, to, body, patienceOf(ctx, EncodedCall{}))
	if err != nil {
		return nil, callError(to, req, err)
	}
	if out.encoded {
		out = s.reply.outcome()
	}
	return out.value, out.err
}

// exchangeFar calls a process of another member. The error says why the caller has given up.
func (p *plane) exchangeFar(ctx context.Context, s *slot, to *actor.PID, req payload, wait patience) (outcome, error) {
	t := p.port.Load()
	if t == nil {
		return outcome{err: fmt.Errorf("%w: call of %s to %s: %w", ErrNodeDown, req.body.Type, to, errNoCarrier)}, nil
	}
	seq, dropped := s.openEncoded(), t.dropped.Load()
	t.call(From{s, seq}, farCall{s, to}, req, time.Until(wait.deadline))
	wasCarriedFirst := t.dropped.Load() == dropped
	out, err := s.waitFor(ctx, seq, wait)
	if wasCarriedFirst && errors.Is(out.err, errDropped) {
		out.err = &UnsentError{To: to}
	}
	if err != nil || !out.encoded { // a reply has removed its call itself
		t.takeCall(seq)
	}
	return out, err
}

// call sends a call and awaits its answer. If the call is not sent, it answers the caller.
func (t *Port) call(from From, c farCall, req payload, within time.Duration) {
	err := errParted
	if t.await(from.Ref().Seq, c) {
		err = t.sendCall(from, c.to, req, within)
	}
	switch {
	case errors.Is(err, ErrNodeDown):
		Respond(from, nil, &UnsentError{To: c.to, cause: err})
	case err != nil:
		Respond(from, nil, fmt.Errorf("call of %s to %s: %w", req.body.Type, c.to, err))
	}
}

// await is false if the member of the target has parted.
func (t *Port) await(seq uint64, c farCall) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.hasParted(c.to.GetAddress()) {
		return false
	}
	t.calls[seq] = c
	return true
}

func (t *Port) takeCall(seq uint64) (farCall, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	c, ok := t.calls[seq]
	delete(t.calls, seq)
	return c, ok
}

// sendCall sends a call in the best frame that the other member reads.
func (t *Port) sendCall(from From, to *actor.PID, req payload, within time.Duration) error {
	head := newBuffer()
	defer head.release()
	head.bytes = appendCallHead(head.bytes, from.Ref(), within, to.GetId(), req)
	sent, err := t.sendLean(to.GetAddress(), head.bytes, req.body.Data)
	if !sent && err == nil {
		ask := &wire.Ask{Ref: wireRef(from.Ref()), To: to.GetId(), Body: req.wire(), Within: int64(within)}
		err = t.send(to.GetAddress(), &wire.Frame{What: &wire.Frame_Ask{Ask: ask}})
	}
	return err
}

// sendLean returns false and no error if the member has to be sent a wire.Frame instead.
func (t *Port) sendLean(address string, head, body []byte) (sent bool, err error) {
	if t.lean == nil {
		return false, nil
	}
	switch err := t.lean.CarryLean(address, head, body); {
	case err == nil:
		return true, nil
	case errors.Is(err, errors.ErrUnsupported):
		return false, nil
	default:
		return false, carrierError(err)
	}
}

// carrierError is ErrNodeDown, unless the carrier has refused the frame itself.
func carrierError(err error) error {
	if errors.Is(err, ErrUnsupported) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrNodeDown, err)
}

// answered takes the answer to a call, unless the call was of a former incarnation or has been given up.
func (t *Port) answered(ref Ref, reply payload, failure error) {
	if ref.Incarnation != t.plane.incarnation {
		return
	}
	c, ok := t.takeCall(ref.Seq)
	switch {
	case !ok:
	case failure != nil:
		c.caller.deliver(ref.Seq, outcome{err: failure})
	default:
		deliverPayload(c.caller, ref.Seq, reply)
	}
}
