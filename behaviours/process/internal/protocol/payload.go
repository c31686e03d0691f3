package protocol

import (
	"fmt"
	"strings"
	"sync"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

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

// Encode puts a message, which may be nil, into the empty buffer.
func (b *Buffer) Encode(msg any) (Payload, error) {
	var out Payload
	if c, ok := msg.(Carried); ok {
		out.As, msg = c.Carried()
	}
	if msg == nil {
		return out, nil
	}
	var err error
	if m, isProto := msg.(proto.Message); !isProto {
		out.Body.Type, out.Body.Data, err = gotypes.Marshal(b.bytes, msg)
	} else if out.Body, err = Encode(b.bytes, m); err != nil {
		err = fmt.Errorf("%T: %w", msg, err)
	}
	if err != nil {
		return Payload{}, fmt.Errorf("%w: %w", reasons.ErrUnsupported, err)
	}
	b.bytes = out.Body.Data
	return out, nil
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

// Wire returns the payload for a wire.Frame. It shares the bytes of the message.
func (p Payload) Wire() *wire.Payload {
	out := &wire.Payload{As: p.As}
	if p.Body.Type != "" {
		out.Value = &anypb.Any{TypeUrl: typeURLPrefix + p.Body.Type, Value: p.Body.Data}
	}
	return out
}

// PayloadOf is the inverse of Payload.Wire.
func PayloadOf(in *wire.Payload) Payload {
	url := in.GetValue().GetTypeUrl()
	name := url[strings.LastIndexByte(url, '/')+1:]
	return Payload{As: in.GetAs(), Body: Encoded{Type: name, Data: in.GetValue().GetValue()}}
}

// maxPooled is the capacity of the largest buffer that is kept for another message.
const maxPooled = 64 << 10

// A Buffer holds one message while that is encoded and sent.
type Buffer struct{ bytes []byte }

var buffers = sync.Pool{New: func() any { return &Buffer{make([]byte, 0, 256)} }}

// NewBuffer returns an empty Buffer, which its user releases.
func NewBuffer() *Buffer { return buffers.Get().(*Buffer) }

// Release ends the use of the Buffer, and of the Payload that it has encoded.
func (b *Buffer) Release() {
	if cap(b.bytes) <= maxPooled {
		b.bytes = b.bytes[:0]
		buffers.Put(b)
	}
}
