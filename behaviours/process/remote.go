package process

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/routers"
	"github.com/gendac/gendac/behaviours/process/internal/protocol"
)

// These types are for the carriers that take frames between members. Programs have no use for them.
type (
	// A Carrier takes frames to other members.
	Carrier = protocol.Carrier
	// A LeanCarrier also takes the frames that carry calls and replies with less work.
	LeanCarrier = protocol.LeanCarrier
	// A Port takes the frames that a carrier has received.
	Port = protocol.Port
)

// A connection is the actors of a system, as its Port sees them.
type connection struct {
	port   *Port
	plane  *plane
	beside *beside // nil: the system's address is the one that other members know
}

var _ protocol.Local = (*connection)(nil)

var errNoCarrier = errors.New("nothing carries messages to other members: see process.Connect")

// Connect lets calls, monitors, links, inspections and messages reach other members from system, and system from them.
// A system has one connection at a time. Make it before you spawn an actor whose PID other members use: from then on, generated
// PIDs are numbered from the clock, so they differ from those of an earlier process at the same address.
func Connect(system *actor.ActorSystem, carrier Carrier) *Port { return connect(system, carrier, nil) }

func connect(system *actor.ActorSystem, carrier Carrier, beside *beside) *Port {
	p := planeOf(system)
	t := &connection{plane: p, beside: beside}
	t.port = protocol.NewPort(system, p.incarnation, t, carrier)
	if !p.connection.CompareAndSwap(nil, t) {
		panic("process: Connect twice for one actor system")
	}
	p.resolves.Do(func() { resolveFirst(system.ProcessRegistry, p.resolve, p.towardsOutsider) })
	skipUsedIDs(system.ProcessRegistry, time.Now())
	return t.port
}

// skipUsedIDs keeps new futures and unnamed actors from having the PIDs of an earlier process at the same address. Proto.Actor numbers
// them from 1, so a late reply to that process would answer another request of this one.
func skipUsedIDs(registry *actor.ProcessRegistryValue, now time.Time) {
	atomic.AddUint64(&registry.SequenceID, uint64(now.UnixNano()))
}

// Disconnect implements protocol.Local.
func (t *connection) Disconnect(down func()) {
	if t.plane.connection.CompareAndSwap(t, nil) {
		down()
		t.plane.slots.drop()
	}
}

// NewRef implements protocol.Local.
func (t *connection) NewRef() protocol.Ref { return protocol.Ref(t.plane.newRef()) }

// beside is what a connection needs in a system that has an address of its own, and perhaps protoactor's remote.
type beside struct {
	address string                    // ours among members
	member  func(address string) bool // says whether it is that of a member
}

// ConnectBeside is Connect for a system that keeps the address and the remote that it has. Other members know its actors by address, see
// PublicPID. What is sent to an address for which member returns false is left to that remote. member is called by many goroutines.
func ConnectBeside(system *actor.ActorSystem, carrier Carrier, address string, member func(address string) bool) *Port {
	return connect(system, carrier, &beside{address, member})
}

// PublicPID returns the PID by which actors on other members reach an actor of this system. Use it for PIDs within messages: senders are
// translated by themselves. In a system with Connect it is the PID that the actor has anyway.
func PublicPID(system *actor.ActorSystem, pid *actor.PID) *actor.PID {
	p := planeOf(system)
	address := p.besideAddress()
	if address == "" || !p.local(pid) {
		return pid
	}
	public := actor.NewPID(address, pid.GetId())
	public.RequestId = pid.GetRequestId()
	return public
}

// IsLocal says whether pid names an actor of this system, by whichever address.
func IsLocal(system *actor.ActorSystem, pid *actor.PID) bool { return planeOf(system).local(pid) }

// besideAddress is empty if the system has no other address among members than its own.
func (p *plane) besideAddress() string {
	if t := p.connection.Load(); t != nil && t.beside != nil {
		return t.beside.address
	}
	return ""
}

// resolve tells protoactor where to send what is for another address than the system's own.
func (p *plane) resolve(pid *actor.PID) (actor.Process, bool) {
	t := p.connection.Load()
	switch {
	case t == nil:
		return nil, false
	case p.local(pid):
		return (*homeProcess)(p), true
	case t.beside != nil && !t.beside.member(pid.GetAddress()):
		return nil, false
	}
	return (*remoteProcess)(p), true
}

// resolveFirst puts a resolver before the one of protoactor's remote, which takes every address for one of its own.
//
// Protoactor reads the list without a lock, perhaps at this moment. So one word of it is replaced, and who reads it gets the former
// resolver or the new one. Both are right: no address of a member is known here yet. The race detector cannot know that.
//
//go:norace
func resolveFirst(registry *actor.ProcessRegistryValue, resolve actor.AddressResolver, wrapOthers func(actor.Process) actor.Process) {
	if len(registry.RemoteHandlers) == 0 {
		registry.RegisterAddressResolver(resolve)
		return
	}
	former := registry.RemoteHandlers[0]
	registry.RemoteHandlers[0] = func(pid *actor.PID) (actor.Process, bool) {
		if process, ours := resolve(pid); ours {
			return process, true
		}
		process, isFound := former(pid)
		if isFound {
			process = wrapOthers(process)
		}
		return process, isFound
	}
}

// homeProcess stands for the actors of this system, by the address that they have among members.
type homeProcess plane

var _ actor.Process = (*homeProcess)(nil)

// SendUserMessage passes a message on, to the dead letters if there is no such actor.
func (h *homeProcess) SendUserMessage(pid *actor.PID, envelope any) {
	proc, _ := h.system.ProcessRegistry.GetLocal(pid.GetId())
	routers.Send(h.system, proc, pid, envelope)
}

// SendSystemMessage passes it on likewise.
func (h *homeProcess) SendSystemMessage(pid *actor.PID, msg any) {
	proc, _ := h.system.ProcessRegistry.GetLocal(pid.GetId())
	proc.SendSystemMessage(pid, msg)
}

// Stop passes it on likewise.
func (h *homeProcess) Stop(pid *actor.PID) {
	proc, _ := h.system.ProcessRegistry.GetLocal(pid.GetId())
	proc.Stop(pid)
}
