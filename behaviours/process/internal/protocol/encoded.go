package protocol

import (
	"fmt"
	"maps"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
)

// Encoded is a protobuf message as bytes. The zero value stands for nil.
type Encoded struct {
	Type string // the full name of the message
	Data []byte
}

// Encode appends a message, which may be nil, to buf. Data is all of the result.
func Encode(buf []byte, msg proto.Message) (Encoded, error) {
	if msg == nil {
		return Encoded{Data: buf}, nil
	}
	return encode(proto.MarshalOptions{}, buf, msg)
}

func encode(options proto.MarshalOptions, buf []byte, msg proto.Message) (Encoded, error) {
	data, err := options.MarshalAppend(buf, msg)
	if err != nil {
		return Encoded{}, err
	}
	return Encoded{Type: string(proto.MessageName(msg)), Data: data}, nil
}

// Decode returns a new message that shares no memory with Data, or nil if Type is empty.
func (e Encoded) Decode() (proto.Message, error) {
	if e.Type == "" {
		return nil, nil
	}
	kind, err := messageTypes.find(e.Type)
	if err != nil {
		return nil, fmt.Errorf("message of type %.200q: %w", e.Type, err)
	}
	msg := kind.New().Interface()
	if err := (proto.UnmarshalOptions{Merge: true}).Unmarshal(e.Data, msg); err != nil { // Merge saves the reset
		return nil, fmt.Errorf("message of type %q: %w", e.Type, err)
	}
	return msg, nil
}

// TypeName returns name as a string. It allocates nothing if name is that of a message of this program.
func TypeName(name []byte) string {
	if len(name) == 0 {
		return ""
	}
	if known, ok := messageTypes.snapshot()[string(name)]; ok {
		return known.name
	}
	if known, ok := gotypes.InternForActors(name); ok {
		return known
	}
	text := string(name)
	_, _ = messageTypes.find(text) // caches a known name; an unknown one is an error only when it is decoded
	return text
}

// A typeCache finds protobuf types without the lock of protobuf's registry. Only registered types enter it, which bounds its size.
type typeCache struct {
	mu    sync.Mutex // held by writers
	types atomic.Pointer[map[string]namedType]
}

type namedType struct {
	name string
	kind protoreflect.MessageType
}

var messageTypes typeCache

func (c *typeCache) snapshot() map[string]namedType {
	if types := c.types.Load(); types != nil {
		return *types
	}
	return nil
}

func (c *typeCache) find(name string) (protoreflect.MessageType, error) {
	if known, ok := c.snapshot()[name]; ok {
		return known.kind, nil
	}
	kind, err := protoregistry.GlobalTypes.FindMessageByName(protoreflect.FullName(name))
	if err != nil {
		return nil, err
	}
	name = string(kind.Descriptor().FullName()) // the caller's string may be part of a larger one
	c.mu.Lock()
	defer c.mu.Unlock()
	types := map[string]namedType{name: {name, kind}}
	maps.Copy(types, c.snapshot())
	c.types.Store(&types)
	return kind, nil
}
