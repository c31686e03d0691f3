package protocol

import (
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/buffers"
	"github.com/gendac/gendac/behaviours/plumbing/quota"
	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// maxTargets bounds the targets that are remembered for one member.
const maxTargets = 4096

// A Peer is one incarnation of another member, as the caller of all its calls to a Handler. It keeps nothing for a call, so it
// sends every answer, and the other member takes the first one.
type Peer struct {
	port    *Port
	address string
	born    uint64                // the other member's incarnation
	targets map[string]*actor.PID // the targets of its calls and notes, by id, to save allocations; only Arrived uses it
}

func (t *Port) peerAt(address string, incarnation uint64) *Peer {
	if known, ok := t.peers.Load(address); ok && known.(*Peer).born == incarnation {
		return known.(*Peer)
	}
	m := &Peer{port: t, address: address, born: incarnation, targets: map[string]*actor.PID{}}
	t.peers.Store(address, m)
	return m
}

// anyPeerAt is peerAt for a frame that names no incarnation.
func (t *Port) anyPeerAt(address string) *Peer {
	if known, ok := t.peers.Load(address); ok {
		return known.(*Peer)
	}
	return t.peerAt(address, 0)
}

// Target returns the PID of an actor of this member. It may be called only within Port.Arrived.
func (m *Peer) Target(id []byte) *actor.PID {
	if pid, ok := m.targets[string(id)]; ok {
		return pid
	}
	pid := actor.NewPID(m.port.system.Address(), string(id))
	if _, exists := m.port.system.ProcessRegistry.GetLocal(pid.GetId()); exists {
		if len(m.targets) == maxTargets {
			clear(m.targets)
		}
		m.targets[pid.GetId()] = pid
	}
	return pid
}

func (t *Port) asked(from *Peer, seq uint64, target []byte, req Payload, within time.Duration) {
	if string(target) == partingID {
		from.parts(seq)
		return
	}
	t.local.Asked(from, seq, target, req, within)
}

// Incarnation returns that of the other member.
func (m *Peer) Incarnation() uint64 { return m.born }

// System returns the actor system of this member.
func (m *Peer) System() *actor.ActorSystem { return m.port.system }

// Reply answers a call.
func (m *Peer) Reply(seq uint64, reply Payload) error {
	head := buffers.Get(0)
	defer buffers.Put(head)
	*head = appendReplyHead(*head, Ref{m.born, seq}, reply)
	return m.port.carry(m.address, quota.Flow{Kind: quota.Replies}, *head, reply.Body.Data)
}

// Fail answers a call with an error, and reports whether that could be sent.
func (m *Peer) Fail(seq uint64, failure error) bool {
	answer := &wire.Answer{Ref: wireRef(Ref{m.born, seq}), Failure: m.port.local.FailureOf(failure)}
	err := m.port.send(m.address, &wire.Frame{What: &wire.Frame_Answer{Answer: answer}})
	if err != nil {
		m.port.system.Logger().Debug("answer not sent", slog.String("addr", m.address), slog.Any("err", err))
	}
	return err == nil
}

// A Served call waits for an actor of this member.
type Served interface {
	// Cancel ends the wait, because the caller's member is down.
	Cancel()
}

// Serve keeps a call until Served is called, or its member is down.
func (m *Peer) Serve(seq uint64, call Served) {
	m.port.mu.Lock()
	defer m.port.mu.Unlock()
	m.port.serving[remoteRef{m.address, Ref{m.born, seq}}] = call
}

// Served undoes Serve.
func (m *Peer) Served(seq uint64) {
	m.port.mu.Lock()
	defer m.port.mu.Unlock()
	delete(m.port.serving, remoteRef{m.address, Ref{m.born, seq}})
}
