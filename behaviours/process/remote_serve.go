package process

import (
	"fmt"
	"time"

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
	if out.err != nil {
		return m.peer().Fail(seq, out.err)
	}
	buf := protocol.NewBuffer()
	defer buf.Release()
	reply, err := buf.Encode(out.value)
	if err != nil {
		return m.peer().Fail(seq, fmt.Errorf("%w: %w", ErrBadReply, err))
	}
	return m.deliverPayload(seq, reply)
}

func (m *remoteCaller) deliverPayload(seq uint64, reply protocol.Payload) bool {
	if err := m.peer().Reply(seq, reply); err != nil { // the reply may be too large: the caller need not wait for it
		return m.peer().Fail(seq, fmt.Errorf("%w: %v", ErrBadReply, err)) //nolint:errorlint // ErrUnsupported would say that the call was not handled
	}
	return true
}

// A servedCall is one call of another member, for which a relay waits.
type servedCall struct {
	member *remoteCaller
	seq    uint64
}

var _ waiter = servedCall{}

func (c servedCall) answered(out outcome) bool { return c.member.deliver(c.seq, out) }
func (c servedCall) expired()                  {} // it knows the time itself
func (c servedCall) closed(*relay)             { c.member.peer().Served(c.seq) }
