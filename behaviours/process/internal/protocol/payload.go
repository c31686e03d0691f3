package protocol

import (
	"fmt"
	"strings"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/plumbing/buffers"
	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/plumbing/reasons"
	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// A Carried message is a behaviour's envelope that can cross members: it travels as its name and its body. With CarryAs
// the behaviour registers how the other member makes an envelope of them.
type Carried interface {
	Carried() (as string, body any)
}

// envelopes has the functions of CarryAs, by name.
var envelopes sync.Map

// CarryAs is process.CarryAs.
func CarryAs(as string, wrap func(body any) any) {
	if _, twice := envelopes.LoadOrStore(as, wrap); twice || as == "" {
		panic(fmt.Sprintf("process: CarryAs(%q): the name is empty or taken", as))
	}
}

// A Payload is a message as it crosses members.
type Payload struct {
	As   string // the name of its envelope, if it is Carried
	Body Encoded
}

// typeURLPrefix is what a protobuf Any has before the name of its message.
const typeURLPrefix = "type.googleapis.com/"

// EncodePayload encodes a message, which may be nil. Unless it fails, its caller gives the buffer to buffers.Put when the payload is sent.
func EncodePayload(msg any) (out Payload, buf *[]byte, err error) {
	if c, ok := msg.(Carried); ok {
		out.As, msg = c.Carried()
	}
	switch m := msg.(type) {
	case nil:
		return out, buffers.Get(0), nil
	case proto.Message:
		buf = buffers.Get(proto.Size(m))
		if out.Body, err = encode(proto.MarshalOptions{UseCachedSize: true}, *buf, m); err != nil {
			err = fmt.Errorf("%T: %w", msg, err)
		}
	default:
		buf = buffers.Get(0)
		out.Body.Type, out.Body.Data, err = gotypes.Marshal(*buf, msg)
	}
	if err != nil {
		return Payload{}, nil, fmt.Errorf("%w: %w", reasons.ErrUnsupported, err)
	}
	*buf = out.Body.Data
	return out, buf, nil
}

// Decode returns a new message, in its envelope if it has one.
func (p Payload) Decode() (any, error) {
	msg, err := p.decodeBody()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", reasons.ErrUnsupported, err)
	}
	if p.As == "" {
		return msg, nil
	}
	wrap, ok := envelopes.Load(p.As)
	if !ok {
		return nil, fmt.Errorf("%w: envelope %.200q", reasons.ErrUnsupported, p.As)
	}
	return wrap.(func(any) any)(msg), nil
}

func (p Payload) decodeBody() (any, error) {
	if strings.HasPrefix(p.Body.Type, gotypes.Prefix) {
		return gotypes.Unmarshal(p.Body.Type, p.Body.Data)
	}
	return p.Body.Decode()
}

// PayloadOf returns the payload of a wire.Frame. It shares the bytes of the message.
func PayloadOf(in *wire.Payload) Payload {
	url := in.GetValue().GetTypeUrl()
	name := url[strings.LastIndexByte(url, '/')+1:]
	return Payload{As: in.GetAs(), Body: Encoded{Type: name, Data: in.GetValue().GetValue()}}
}
