package process

import (
	"errors"
	"log/slog"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/plumbing/routers"
	"github.com/gendac/gendac/behaviours/process/internal/protocol"
	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// remoteProcess stands for every actor on another member, towards protoactor. PIDs keep it, so it outlives a connection.
type remoteProcess plane

// A Routed process takes the messages of a router of package active; programs have no use for it.
type Routed interface {
	actor.Process
	// SendRouted is SendUserMessage with the address of the router's member, and its number for the message. Zero is no number.
	SendRouted(to *actor.PID, envelope any, router string, number uint64)
}

// SendUserMessage sends a message to another member. If that fails, the message becomes a dead letter.
func (f *remoteProcess) SendUserMessage(pid *actor.PID, envelope any) {
	if reportLoss := f.SendNumbered(pid, envelope, 0); reportLoss != nil {
		reportLoss()
	}
}

// SendNumbered sends a router's message to a Routed process on another member, which knows the router's address from the link. If that
// fails, it returns the function that makes the dead letter. The router calls that without its lock, since a subscriber may send to it.
func (f *remoteProcess) SendNumbered(pid *actor.PID, envelope any, number uint64) (reportLoss func()) {
	t := f.connection.Load()
	if t == nil {
		return func() { f.system.DeadLetter.SendUserMessage(pid, envelope) }
	}
	header, msg, sender := actor.UnwrapEnvelope(envelope)
	buf := protocol.NewBuffer()
	defer buf.Release()
	body, err := buf.Encode(msg)
	if err == nil {
		note := &wire.Note{To: pid.GetId(), ToRequest: pid.GetRequestId(), Body: body.Wire(), Routed: number}
		if header != nil && header.Length() > 0 {
			note.Header = header.ToMap()
		}
		switch {
		case sender == nil:
		case t.plane.local(sender):
			note.Sender, note.SenderRequest = sender.GetId(), sender.GetRequestId()
		case t.hasRemote() && !t.beside.member(sender.GetAddress()):
			note.Sender, note.SenderRequest = proxyID(sender), sender.GetRequestId()
		default:
			note.Stranger = &wire.Stranger{Address: sender.GetAddress(), Id: sender.GetId(), Request: sender.GetRequestId()}
		}
		err = t.port.SendNote(pid.GetAddress(), note)
	}
	if err == nil {
		return nil
	}
	return f.lossOf(pid, envelope, err)
}

// lossOf returns the function that logs a message which was not sent, and makes a dead letter of it.
func (f *remoteProcess) lossOf(pid *actor.PID, envelope any, why error) func() {
	return func() {
		if _, isRefusal := actor.UnwrapEnvelopeMessage(envelope).(*actor.DeadLetterResponse); errors.Is(why, ErrUnsupported) && !isRefusal {
			f.unsendable(pid, why)
		}
		f.system.Logger().Debug("message not sent", slog.String("actor", pid.String()), slog.Any("err", why))
		f.system.DeadLetter.SendUserMessage(pid, envelope)
	}
}

// unsendable reports a message that cannot cross members, which is a mistake of the program. A future that waits for the message fails.
func (f *remoteProcess) unsendable(pid *actor.PID, why error) {
	f.system.Logger().Error("message not sent", slog.String("actor", pid.String()), slog.Any("err", why))
	gotypes.UsesOf(f.system).NoteFailure(why)
	if isFuture(pid) {
		f.SendUserMessage(pid, &actor.DeadLetterResponse{})
	}
}

// Noted implements protocol.Local.
func (t *connection) Noted(address string, n *wire.Note) {
	system := t.plane.system
	to := actor.NewPID(system.Address(), n.GetTo())
	to.RequestId = n.GetToRequest()
	sender := t.senderOf(address, n)
	msg, err := protocol.PayloadOf(n.GetBody()).Decode()
	if err != nil {
		system.Logger().Warn("dropped a message that is not readable", slog.String("actor", to.GetId()), slog.String("addr", address), slog.Any("err", err))
		if sender != nil {
			system.Root.Send(sender, &actor.DeadLetterResponse{Target: to})
		}
		if isFuture(to) { // it need not wait for its timeout
			system.Root.Send(to, &actor.DeadLetterResponse{})
		}
		return
	}
	proc, exists := system.ProcessRegistry.Get(to) // or the dead letters
	if !exists {
		if outsider, is := t.behindProxy(to); is {
			proc, _ = system.ProcessRegistry.Get(outsider)
			proc.SendUserMessage(outsider, &actor.MessageEnvelope{Header: n.GetHeader(), Message: msg}) // an outsider cannot reach the sender
			return
		}
	}
	envelope := &actor.MessageEnvelope{Header: n.GetHeader(), Message: orRemoteError(msg, n.GetHeader()), Sender: sender}
	if routed, is := proc.(Routed); is && n.GetRouted() != 0 {
		routed.SendRouted(to, envelope, address, n.GetRouted())
		return
	}
	routers.Send(system, proc, to, envelope)
}
