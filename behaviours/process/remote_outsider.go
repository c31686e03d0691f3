package process

import (
	"strings"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process/internal/wire"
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
func (t *connection) senderOf(address string, n *wire.Note) (sender *actor.PID) {
	if n.GetSender() != "" {
		sender = &actor.PID{Address: address, Id: n.GetSender(), RequestId: n.GetSenderRequest()}
	} else if s := n.GetStranger(); s != nil {
		sender = &actor.PID{Address: s.GetAddress(), Id: s.GetId(), RequestId: s.GetRequest()}
	}
	if outsider, is := t.behindProxy(sender); is {
		return outsider
	}
	return sender
}
