package process

import (
	"log/slog"
	"strings"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// farProcess stands for every actor on another member, towards protoactor. PIDs keep it, so it outlives a Port.
type farProcess plane

var _ actor.Process = (*farProcess)(nil)

// SendUserMessage sends a message to another member. If that fails, the message becomes a dead letter.
func (f *farProcess) SendUserMessage(pid *actor.PID, envelope any) {
	t := f.port.Load()
	if t == nil {
		f.system.DeadLetter.SendUserMessage(pid, envelope)
		return
	}
	header, msg, sender := actor.UnwrapEnvelope(envelope)
	buf := newBuffer()
	defer buf.release()
	body, err := buf.encode(msg)
	if err != nil {
		f.unsendable(pid, err)
	} else {
		note := &wire.Note{To: pid.GetId(), ToRequest: pid.GetRequestId(), Body: body.wire()}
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
		err = t.send(pid.GetAddress(), &wire.Frame{What: &wire.Frame_Note{Note: note}})
	}
	if err != nil {
		t.plane.system.Logger().Debug("message not sent", slog.String("actor", pid.String()), slog.Any("err", err))
		t.plane.system.DeadLetter.SendUserMessage(pid, envelope)
	}
}

// unsendable reports a message that cannot cross members, which is a mistake of the program. A future that waits for the message fails.
func (f *farProcess) unsendable(pid *actor.PID, why error) {
	f.system.Logger().Error("message not sent", slog.String("actor", pid.String()), slog.Any("err", why))
	if strings.HasPrefix(pid.GetId(), "future") {
		f.SendUserMessage(pid, &actor.DeadLetterResponse{})
	}
}

// noted hands a message from another member to its target.
func (t *Port) noted(address string, n *wire.Note) {
	system := t.plane.system
	to := actor.NewPID(system.Address(), n.GetTo())
	to.RequestId = n.GetToRequest()
	sender := t.senderOf(address, n)
	msg, err := payloadOf(n.GetBody()).decode()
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
			proc.SendUserMessage(outsider, &actor.MessageEnvelope{Header: n.GetHeader(), Message: msg}) // an outsider cannot reach the sender
			return
		}
	}
	proc.SendUserMessage(to, &actor.MessageEnvelope{Header: n.GetHeader(), Message: orFarError(msg, n.GetHeader()), Sender: sender})
}
