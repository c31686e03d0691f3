package process

import (
	"encoding/base64"
	"errors"
	"strings"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// future is the caller of a protoactor RequestFuture or Request. A second answer would race with the first, so there is one.
type future struct {
	plane *plane
	pid   *actor.PID
	open  atomic.Bool
}

var _ caller = (*future)(nil)

// isFuture goes by the name that Proto.Actor gives its futures, here and on other members.
func isFuture(pid *actor.PID) bool { return strings.HasPrefix(pid.GetId(), "future") }

// askedBy returns the request of a RequestFuture.
func (p *plane) askedBy(sender *actor.PID, msg any) (*Request, bool) {
	if !isFuture(sender) {
		return nil, false
	}
	return &Request{From: p.fromOf(sender), Body: msg}, true
}

// Requester returns the sender of the present message for Respond, or the zero From if the message has none. The sender of a protoactor
// Request gets the answer as a message, also if that is an error. It is not told if the actor ends without an answer.
func Requester(ctx actor.Context) From {
	if ctx.Sender() == nil {
		return From{}
	}
	return planeOf(ctx.ActorSystem()).fromOf(ctx.Sender())
}

func (p *plane) fromOf(sender *actor.PID) From {
	f := &future{plane: p, pid: sender}
	f.open.Store(true)
	return From{f, p.seq.Add(1)}
}

func headerOf(ctx actor.Context) map[string]string {
	if header := ctx.MessageHeader(); header != nil && header.Length() > 0 {
		return header.ToMap()
	}
	return nil
}

// errorHeader carries an error to another member, on a DeadLetterResponse. Protoactor's remote sees only the latter.
const errorHeader = "gendac-error"

func errorMessage(err error) *actor.MessageEnvelope {
	envelope := &actor.MessageEnvelope{Message: &actor.DeadLetterResponse{}}
	if encoded, failed := proto.Marshal(failureOf(err)); failed == nil {
		envelope.SetHeader(errorHeader, base64.StdEncoding.EncodeToString(encoded))
	}
	return envelope
}

// orRemoteError returns the error that a message of errorMessage carries, and any other message as it is.
func orRemoteError(msg any, header map[string]string) any {
	if _, is := msg.(*actor.DeadLetterResponse); !is || header[errorHeader] == "" {
		return msg
	}
	failure := &wire.Failure{}
	encoded, err := base64.StdEncoding.DecodeString(header[errorHeader])
	if err != nil || proto.Unmarshal(encoded, failure) != nil {
		return msg
	}
	return errorOf(failure)
}

func (f *future) incarnation() uint64 { return f.plane.incarnation }
func (f *future) waits(uint64) bool   { return f.open.Load() }

// deliver answers with a message, because protoactor knows no other error than that of a dead letter.
func (f *future) deliver(_ uint64, out outcome) bool {
	if !f.open.CompareAndSwap(true, false) {
		return false
	}
	answer := out.value
	switch {
	case errors.Is(out.err, ErrNoProc):
		answer = &actor.DeadLetterResponse{}
	case out.err != nil && !f.plane.local(f.pid):
		answer = errorMessage(out.err)
	case out.err != nil:
		answer = out.err
	}
	f.plane.system.Root.Send(f.pid, answer)
	return true
}
