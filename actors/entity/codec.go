package entity

import (
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
)

// Messages are encoded also for an entity on the caller's member, so that nothing depends on where a key is.

func pack(msg proto.Message) (name string, body []byte, err error) {
	if msg == nil {
		return "", nil, nil
	}
	body, err = proto.Marshal(msg)
	return string(proto.MessageName(msg)), body, err
}

func unpack(name string, body []byte) (any, error) {
	if name == "" {
		return nil, nil
	}
	kind, err := protoregistry.GlobalTypes.FindMessageByName(protoreflect.FullName(name))
	if err != nil {
		return nil, fmt.Errorf("message of type %.200q: %w", name, err)
	}
	msg := kind.New().Interface()
	return msg, proto.Unmarshal(body, msg)
}

// answered is the reply with what an entity has said.
func answered(value any, err error) *wire.Reply {
	reply := &wire.Reply{}
	switch v := value.(type) {
	case nil:
	case error:
		err = v
	case proto.Message:
		if reply.Type, reply.Body, err = pack(v); err != nil {
			err = fmt.Errorf("%w: %T: %w", process.ErrBadReply, v, err)
		}
	default:
		err = fmt.Errorf("%w: the entity has answered with %T, which is no protobuf message", process.ErrBadReply, v)
	}
	reply.Error = process.MarshalError(err)
	return reply
}

func away(why error) *wire.Reply {
	return &wire.Reply{Outcome: wire.Outcome_OUTCOME_AWAY, Error: process.MarshalError(why)}
}

func uncertain(why error) *wire.Reply {
	return &wire.Reply{Outcome: wire.Outcome_OUTCOME_UNCERTAIN, Error: process.MarshalError(why)}
}

func failed(why error) *wire.Reply {
	return &wire.Reply{Outcome: wire.Outcome_OUTCOME_FAILED, Error: process.MarshalError(why)}
}

// checkState refuses a variable that would not come back as it was.
func checkState(state any) error {
	v := reflect.ValueOf(state)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		return fmt.Errorf("entity: Keep(%T): give a pointer to the variable", state)
	}
	if _, is := state.(proto.Message); is {
		return nil
	}
	if field := hiddenField(v.Type().Elem(), map[reflect.Type]bool{}); field != "" {
		return fmt.Errorf("entity: Keep(%T): JSON would lose the field %s: export it, or tag it `json:\"-\"`", state, field)
	}
	return nil
}

// hiddenField names a field within t that JSON leaves out unasked; empty if there is none.
func hiddenField(t reflect.Type, seen map[reflect.Type]bool) string {
	p := reflect.PointerTo(t)
	if seen[t] || p.Implements(reflect.TypeFor[json.Marshaler]()) || p.Implements(reflect.TypeFor[encoding.TextMarshaler]()) ||
		p.Implements(reflect.TypeFor[proto.Message]()) {
		return ""
	}
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		seen[t] = true
		return hiddenField(t.Elem(), seen)
	case reflect.Struct:
		seen[t] = true
		for f := range t.Fields() {
			if f.Tag.Get("json") == "-" {
				continue
			}
			if !f.IsExported() && (!f.Anonymous || f.Type.Kind() != reflect.Struct) {
				return t.String() + "." + f.Name
			}
			if field := hiddenField(f.Type, seen); field != "" {
				return field
			}
		}
	default:
	}
	return ""
}

// encodeState returns no bytes for the zero value.
func encodeState(state any) ([]byte, error) {
	if msg, is := state.(proto.Message); is {
		return proto.MarshalOptions{Deterministic: true}.Marshal(msg)
	}
	if reflect.ValueOf(state).Elem().IsZero() {
		return nil, nil
	}
	return json.Marshal(state)
}

func decodeState(data []byte, state any) error {
	if msg, is := state.(proto.Message); is {
		return proto.Unmarshal(data, msg)
	}
	if reflect.ValueOf(state).Elem().SetZero(); len(data) == 0 {
		return nil
	}
	return json.Unmarshal(data, state)
}
