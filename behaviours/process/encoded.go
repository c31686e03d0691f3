package process

import (
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/process/internal/protocol"
)

// Encoded is a protobuf message as bytes: Type is its full name, and Data its encoding. The zero value stands for nil.
type Encoded = protocol.Encoded

// Encode appends a message, which may be nil, to buf. Data is all of the result.
func Encode(buf []byte, msg proto.Message) (Encoded, error) { return protocol.Encode(buf, msg) }

// TypeName returns name as a string. It allocates nothing if name is that of a protobuf message of this program.
func TypeName(name []byte) string { return protocol.TypeName(name) }

// A Carried message is a behaviour's envelope that can cross members: its method Carried returns its name and its body. With CarryAs
// the behaviour registers how the other member makes an envelope of them.
type Carried = protocol.Carried

// CarryAs registers how to rebuild the envelope of this name around a body from another member; see Carried. Call it in an init
// function. It panics if the name is empty or taken.
func CarryAs(as string, wrap func(body any) any) { protocol.CarryAs(as, wrap) }

// outcomeOf decodes a reply.
func outcomeOf(reply protocol.Payload) outcome {
	value, err := reply.Decode()
	if err != nil {
		return outcome{err: badReply(err)}
	}
	return outcome{value: value}
}
