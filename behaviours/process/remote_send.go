package process

import (
	"errors"
	"log/slog"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/buffers"
	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/plumbing/quota"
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
	if err := f.SendNumbered(pid, envelope, 0); err != nil {
		f.ReportLoss(pid, envelope, err)
	}
}

// SendBack is SendUserMessage for a message that an instance returns to a router.
func (f *remoteProcess) SendBack(router *actor.PID, envelope any) {
	if err := f.send(router, envelope, 0, quota.Returns); err != nil {
		f.ReportLoss(router, envelope, err)
	}
}

// SendNumbered sends a router's message to a Routed process on another member, which knows the router's address from the link. After an
// error, the router keeps the message or calls ReportLoss.
func (f *remoteProcess) SendNumbered(pid *actor.PID, envelope any, number uint64) error {
	return f.send(pid, envelope, number, quota.Messages)
}

func (f *remoteProcess) send(pid *actor.PID, envelope any, number uint64, kind quota.Kind) error {
	t := f.connection.Load()
	if t == nil {
		return errNoCarrier
	}
	header, msg, sender := actor.UnwrapEnvelope(envelope)
	body, buf, err := encodePayload(msg)
	if err != nil {
		return err
	}
	defer buffers.Put(buf)
	note := protocol.Note{To: pid, Body: body, Routed: number}
	var stranger *wire.Stranger
	switch {
	case sender == nil:
	case t.plane.local(sender):
		note.Sender, note.SenderRequest = sender.GetId(), sender.GetRequestId()
	case t.hasRemote() && !t.beside.member(sender.GetAddress()):
		note.Sender, note.SenderRequest = proxyID(sender), sender.GetRequestId()
	default:
		stranger = &wire.Stranger{Address: sender.GetAddress(), Id: sender.GetId(), Request: sender.GetRequestId()}
	}
	if header != nil && header.Length() > 0 {
		note.Rare = &wire.Note{Header: header.ToMap(), Stranger: stranger}
	} else if stranger != nil {
		note.Rare = &wire.Note{Stranger: stranger}
	}
	return t.port.SendNote(note, kind)
}

// ReportLoss logs a message that was not sent, and makes a dead letter of it. It may run user code.
func (f *remoteProcess) ReportLoss(pid *actor.PID, envelope any, why error) {
	if errors.Is(why, ErrUnsupported) { // a mistake of the program
		f.system.Logger().Error("message not sent", slog.String("actor", pid.String()), slog.Any("err", why))
		gotypes.UsesOf(f.system).NoteFailure(why)
	}
	if errors.Is(why, quota.ErrLinkFull) {
		if overflow := QuotaOf(f.system).CountDrop(pid.GetAddress()); overflow.Refused == 1 {
			f.system.Logger().Warn("messages are refused, because too many wait", slog.String("actor", pid.String()), slog.String("reason", overflow.String()))
		}
	}
	f.system.Logger().Debug("message not sent", slog.String("actor", pid.String()), slog.Any("err", why))
	f.system.DeadLetter.SendUserMessage(pid, envelope)
}

// Noted implements protocol.Local.
func (t *connection) Noted(address string, n protocol.Note) {
	system, to, header := t.plane.system, n.To, n.Rare.GetHeader()
	sender := t.senderOf(address, &n)
	msg, err := n.Body.Decode()
	if err != nil {
		system.Logger().Warn("dropped a message that is not readable", slog.String("actor", to.GetId()), slog.String("addr", address), slog.Any("err", err))
		if sender != nil {
			system.Root.Send(sender, &actor.DeadLetterResponse{Target: to})
		}
		return
	}
	proc, exists := system.ProcessRegistry.Get(to) // or the dead letters
	if !exists {
		if outsider, is := t.behindProxy(to); is {
			proc, _ = system.ProcessRegistry.Get(outsider)
			proc.SendUserMessage(outsider, &actor.MessageEnvelope{Header: header, Message: msg}) // an outsider cannot reach the sender
			return
		}
	}
	envelope := orRemoteError(msg, header)
	if header != nil || sender != nil || msg == nil { // a mailbox takes nil for its end
		envelope = &actor.MessageEnvelope{Header: header, Message: envelope, Sender: sender}
	}
	if routed, is := proc.(Routed); is && n.Routed != 0 {
		routed.SendRouted(to, envelope, address, n.Routed)
		return
	}
	routers.Send(system, proc, to, envelope)
}
