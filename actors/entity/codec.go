package entity

import (
	"fmt"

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
