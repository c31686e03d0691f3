package process

import (
	"fmt"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// maxTargets bounds the targets that are remembered for one member.
const maxTargets = 4096

// A farMember is one incarnation of another member, as the caller of all its calls to a Handler. It keeps nothing for a call, so it
// sends every answer, and the other member takes the first one.
type farMember struct {
	port    *Port
	address string
	born    uint64                // its incarnation
	targets map[string]*actor.PID // of its calls, by id, to save allocations; only Arrived uses it
}

var (
	_ caller        = (*farMember)(nil)
	_ payloadCaller = (*farMember)(nil)
)

func (t *Port) memberAt(address string, incarnation uint64) *farMember {
	if known, ok := t.members.Load(address); ok && known.(*farMember).born == incarnation {
		return known.(*farMember)
	}
	m := &farMember{port: t, address: address, born: incarnation, targets: map[string]*actor.PID{}}
	t.members.Store(address, m)
	return m
}

func (m *farMember) target(id []byte) *actor.PID {
	if pid, ok := m.targets[string(id)]; ok {
		return pid
	}
	pid := actor.NewPID(m.port.plane.system.Address(), string(id))
	if _, exists := m.port.plane.system.ProcessRegistry.GetLocal(pid.GetId()); exists {
		if len(m.targets) == maxTargets {
			clear(m.targets)
		}
		m.targets[pid.GetId()] = pid
	}
	return pid
}

// asked hands a call of the member to its target.
func (m *farMember) asked(seq uint64, id []byte, req payload, within time.Duration) {
	t, to := m.port, m.target(id)
	proc, ok := t.plane.system.ProcessRegistry.GetLocal(to.GetId())
	if !ok && to.GetId() == partingID {
		m.parts(seq)
		return
	}
	if !ok {
		m.deliver(seq, outcome{err: &ExitError{Who: to, Reason: ErrNoProc}})
		return
	}
	if handler, is := proc.(Handler); is && req.as == "" && handler.HandleEncoded(From{m, seq}, req.body) {
		return
	}
	body, err := req.decode()
	if err != nil {
		countCall(proc, nil).answered(err)
		m.deliver(seq, outcome{err: fmt.Errorf("process: call to %s: %w", to, err)})
		return
	}
	key := farRef{m.address, Ref{m.born, seq}}
	r := t.plane.newRelay(key.ref, farCaller{m, seq}, to, proc)
	t.mu.Lock()
	t.serving[key] = r
	t.mu.Unlock()
	if body == (inspection{}) {
		r.probe()
		r.arm(within)
		return
	}
	r.call(body, within)
}

func (m *farMember) incarnation() uint64 { return m.born }
func (m *farMember) waits(uint64) bool   { return true }

func (m *farMember) deliver(seq uint64, out outcome) bool {
	if out.err != nil {
		return m.fail(seq, out.err)
	}
	buf := newBuffer()
	defer buf.release()
	reply, err := buf.encode(out.value)
	if err != nil {
		return m.fail(seq, fmt.Errorf("%w: %w", ErrBadReply, err))
	}
	return m.deliverPayload(seq, reply)
}

func (m *farMember) deliverPayload(seq uint64, reply payload) bool {
	ref := Ref{m.born, seq}
	head := newBuffer()
	defer head.release()
	head.bytes = appendReplyHead(head.bytes, ref, reply)
	sent, err := m.port.sendLean(m.address, head.bytes, reply.body.Data)
	if !sent && err == nil {
		err = m.send(&wire.Answer{Ref: wireRef(ref), Body: reply.wire()})
	}
	if err != nil { // the reply may be too large: the caller need not wait for it
		return m.fail(seq, fmt.Errorf("%w: %v", ErrBadReply, err)) //nolint:errorlint // ErrUnsupported would say that the call was not handled
	}
	return true
}

func (m *farMember) fail(seq uint64, failure error) bool {
	err := m.send(&wire.Answer{Ref: wireRef(Ref{m.born, seq}), Failure: m.port.failureOf(failure)})
	if err != nil {
		m.port.plane.system.Logger().Debug("answer not sent", slog.String("addr", m.address), slog.Any("err", err))
	}
	return err == nil
}

func (m *farMember) send(a *wire.Answer) error {
	return m.port.send(m.address, &wire.Frame{What: &wire.Frame_Answer{Answer: a}})
}

// farCaller is one call of another member, for which a relay waits.
type farCaller struct {
	member *farMember
	seq    uint64
}

var _ waiter = farCaller{}

func (c farCaller) answered(out outcome) bool { return c.member.deliver(c.seq, out) }
func (c farCaller) expired()                  {} // it knows the time itself

func (c farCaller) closed(r *relay) {
	t := c.member.port
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.serving, farRef{c.member.address, r.ref})
}
