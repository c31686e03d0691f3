package process

import (
	"errors"
	"fmt"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/buffers"
	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/process/internal/protocol"
)

// A remoteCaller is another member, as the caller of all its calls to a Handler.
type remoteCaller protocol.Peer

var (
	_ caller        = (*remoteCaller)(nil)
	_ payloadCaller = (*remoteCaller)(nil)
)

// Asked implements protocol.Local.
func (t *connection) Asked(from *protocol.Peer, seq uint64, id []byte, req protocol.Payload, within time.Duration) {
	m, to := (*remoteCaller)(from), from.Target(id)
	proc, ok := t.plane.system.ProcessRegistry.GetLocal(to.GetId())
	if !ok {
		m.deliver(seq, outcome{err: &ExitError{Who: to, Reason: ErrNoProc}})
		return
	}
	if handler, is := proc.(Handler); is && req.As == "" && handler.HandleEncoded(From{m, seq}, req.Body) {
		return
	}
	body, err := req.Decode()
	if err != nil {
		countCall(proc, nil).answered(err)
		m.deliver(seq, outcome{err: fmt.Errorf("process: call to %s: %w", to, err)})
		return
	}
	r := t.plane.newRelay(Ref{from.Incarnation(), seq}, servedCall{m, seq}, to, proc)
	from.Serve(seq, r)
	if body == (inspection{}) {
		r.probe()
		r.arm(within)
		return
	}
	r.call(body, within)
}

// Cancel implements protocol.Served.
func (r *relay) Cancel() { r.close() }

func (m *remoteCaller) peer() *protocol.Peer { return (*protocol.Peer)(m) }
func (m *remoteCaller) incarnation() uint64  { return m.peer().Incarnation() }
func (m *remoteCaller) waits(uint64) bool    { return true }

func (m *remoteCaller) deliver(seq uint64, out outcome) bool {
	isSent, _ := m.answer(seq, out)
	return isSent
}

// answer sends an outcome, and returns the error that the caller gets.
func (m *remoteCaller) answer(seq uint64, out outcome) (isSent bool, err error) {
	if out.err != nil {
		return m.peer().Fail(seq, out.err), out.err
	}
	reply, buf, err := encodePayload(out.value)
	if err != nil {
		gotypes.UsesOf(m.peer().System()).NoteFailure(err)
		return m.answer(seq, outcome{err: badReply(err)})
	}
	defer buffers.Put(buf)
	return m.answerWith(seq, reply)
}

func (m *remoteCaller) answerWith(seq uint64, reply protocol.Payload) (isSent bool, _ error) {
	switch err := m.peer().Reply(seq, reply); {
	case errors.Is(err, ErrUnsupported): // the reply is too large
		return m.answer(seq, outcome{err: badReply(err)})
	case err != nil: // the caller's member is lost, which is no failure of the target. A full link may still take the short answer
		return m.peer().Fail(seq, badReply(err)), nil
	}
	return true, nil
}

func (m *remoteCaller) deliverPayload(seq uint64, reply protocol.Payload) bool {
	isSent, _ := m.answerWith(seq, reply)
	return isSent
}

// A servedCall is one call of another member, for which a relay waits.
type servedCall struct {
	member *remoteCaller
	seq    uint64
}

var _ waiter = servedCall{}

func (c servedCall) answered(out outcome) (bool, error) { return c.member.answer(c.seq, out) }

func (c servedCall) expired()      {} // it knows the time itself
func (c servedCall) closed(*relay) { c.member.peer().Served(c.seq) }
