package entity

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
)

// answered is the reply with what an entity has said.
func answered(value any, err error) *wire.Reply {
	reply := &wire.Reply{}
	switch v := value.(type) {
	case nil:
	case error:
		err = v
	case proto.Message:
		if reply.Type, reply.Body, err = pack(nil, v); err != nil {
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
