package process

import (
	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// beside is what a Port needs in a system that has an address of its own, and perhaps protoactor's remote.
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
	if t := p.port.Load(); t != nil && t.beside != nil {
		return t.beside.address
	}
	return ""
}

// resolve tells protoactor where to send what is for another address than the system's own.
func (p *plane) resolve(pid *actor.PID) (actor.Process, bool) {
	t := p.port.Load()
	switch {
	case t == nil:
		return nil, false
	case p.local(pid):
		return (*homeProcess)(p), true
	case t.beside != nil && !t.beside.member(pid.GetAddress()):
		return nil, false
	}
	return (*farProcess)(p), true
}

// resolveFirst puts a resolver before the one of protoactor's remote, which takes every address for one of its own.
//
// Protoactor reads the list without a lock, perhaps at this moment. So one word of it is replaced, and who reads it gets the former
// resolver or the new one. Both are right: no address of a member is known here yet. The race detector cannot know that.
//
//go:norace
func resolveFirst(registry *actor.ProcessRegistryValue, resolve actor.AddressResolver) {
	if len(registry.RemoteHandlers) == 0 {
		registry.RegisterAddressResolver(resolve)
		return
	}
	former := registry.RemoteHandlers[0]
	registry.RemoteHandlers[0] = func(pid *actor.PID) (actor.Process, bool) {
		if process, ours := resolve(pid); ours {
			return process, true
		}
		return former(pid)
	}
}

// homeProcess stands for the actors of this system, by the address that they have among members.
type homeProcess plane

var _ actor.Process = (*homeProcess)(nil)

// SendUserMessage passes a message on, to the dead letters if there is no such actor.
func (h *homeProcess) SendUserMessage(pid *actor.PID, envelope any) {
	proc, _ := h.system.ProcessRegistry.GetLocal(pid.GetId())
	sendTo(h.system, proc, pid, envelope)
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

// failureOf encodes an error. Actors of this system have the address in it by which other members know them.
func (t *Port) failureOf(err error) *wire.Failure {
	f := failureOf(err)
	if t.beside == nil {
		return f
	}
	for x := f.GetExit(); x != nil; x = x.GetReason().GetExit() {
		if t.plane.local(actor.NewPID(x.GetAddress(), x.GetId())) {
			x.Address = t.beside.address
		}
	}
	return f
}
