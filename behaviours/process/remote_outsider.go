package process

import (
	"strings"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process/internal/protocol"
)

// An outsider is an actor of a process that is no member. Only protoactor's remote reaches it, and not every member has one. So a member
// that passes an outsider's message on names a proxy of its own as the sender, which takes replies to the remote. A proxy is only a name,
// so nothing has to be kept or to expire. A member with a remote reads the outsider from that name, and answers directly.

const proxyMark = "@gendac-outsider@"

func proxyID(outsider *actor.PID) string { return outsider.GetId() + proxyMark + outsider.GetAddress() }

func (t *connection) hasRemote() bool {
	return t.beside != nil && t.plane.system.Address() != "nonhost"
}

// behindProxy returns the outsider for which a PID stands, if it is a proxy and this member can reach outsiders.
func (t *connection) behindProxy(pid *actor.PID) (outsider *actor.PID, is bool) {
	id, address, isProxy := strings.Cut(pid.GetId(), proxyMark)
	if !isProxy || !t.hasRemote() {
		return nil, false
	}
	return &actor.PID{Address: address, Id: id, RequestId: pid.GetRequestId()}, true
}

// senderOf returns the PID at which this member can answer a message of the member at address, or nil.
func (t *connection) senderOf(address string, n *protocol.Note) (sender *actor.PID) {
	if n.Sender != "" {
		sender = &actor.PID{Address: address, Id: n.Sender, RequestId: n.SenderRequest}
	} else if s := n.Rare.GetStranger(); s != nil {
		sender = &actor.PID{Address: s.GetAddress(), Id: s.GetId(), RequestId: s.GetRequest()}
	}
	if outsider, is := t.behindProxy(sender); is {
		return outsider
	}
	return sender
}

// An outsider cannot reach a member's address either. So a message to it whose sender is on another member names a returnPath as its sender.

// returnPathLasts is how long an outsider can answer an actor of another member, after the latest message of that actor.
const returnPathLasts = 10 * time.Minute

// An outsiderProcess is the process that Proto.Actor's remote has for an outsider.
type outsiderProcess struct {
	actor.Process
	plane *plane
}

func (p *plane) towardsOutsider(remote actor.Process) actor.Process {
	return outsiderProcess{remote, p}
}

// SendUserMessage implements actor.Process.
func (o outsiderProcess) SendUserMessage(pid *actor.PID, msg any) {
	envelope, has := msg.(*actor.MessageEnvelope)
	if has && o.plane.isOnOtherMember(envelope.Sender) {
		msg = &actor.MessageEnvelope{Header: envelope.Header, Message: envelope.Message, Sender: o.plane.returnPathTo(envelope.Sender)}
	}
	o.Process.SendUserMessage(pid, msg)
}

func (p *plane) isOnOtherMember(pid *actor.PID) bool {
	t := p.connection.Load()
	if pid == nil || t == nil || t.beside == nil {
		return false
	}
	return !p.local(pid) && t.beside.member(pid.GetAddress())
}

// A returnPath takes an outsider's replies to an actor of another member. That of a future ends with the reply.
type returnPath struct {
	system *actor.ActorSystem
	to     *actor.PID
	expiry *time.Timer
}

func (p *plane) returnPathTo(sender *actor.PID) *actor.PID {
	self := &actor.PID{Address: p.system.Address(), Id: "gendac/return/" + sender.GetAddress() + "/" + sender.GetId(), RequestId: sender.GetRequestId()}
	path := &returnPath{system: p.system, to: sender, expiry: time.AfterFunc(returnPathLasts, func() { p.system.ProcessRegistry.Remove(self) })}
	if _, isNew := p.system.ProcessRegistry.Add(path, self.GetId()); !isNew {
		path.expiry.Stop()
		known, _ := p.system.ProcessRegistry.GetLocal(self.GetId())
		if known, is := known.(*returnPath); is {
			known.expiry.Reset(returnPathLasts)
		}
	}
	return self
}

// SendUserMessage implements actor.Process.
func (r *returnPath) SendUserMessage(self *actor.PID, msg any) {
	if isFuture(r.to) {
		r.expiry.Reset(0)
	}
	if id := self.GetRequestId(); id != r.to.GetRequestId() { // one slot serves many calls
		r.system.Root.Send(&actor.PID{Address: r.to.GetAddress(), Id: r.to.GetId(), RequestId: id}, msg)
		return
	}
	r.system.Root.Send(r.to, msg)
}

// SendSystemMessage implements actor.Process. A returnPath carries only replies.
func (*returnPath) SendSystemMessage(*actor.PID, any) {}

// Stop implements actor.Process.
func (*returnPath) Stop(*actor.PID) {}
