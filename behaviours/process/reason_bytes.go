package process

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// MarshalError encodes an error as it would cross members, for a message or a record of your own. Nil has no bytes.
func MarshalError(err error) []byte {
	if err == nil {
		return nil
	}
	f := failureOf(err)
	data, failed := proto.Marshal(f)
	if failed != nil { // the name of an actor is not UTF-8
		f.Exit = nil
		data, _ = proto.Marshal(f)
	}
	return data
}

// UnmarshalError returns the error that MarshalError has encoded, as Call returns one from another member. For other bytes it returns
// ErrBadReply.
func UnmarshalError(data []byte) error {
	if len(data) == 0 {
		return nil
	}
	var f wire.Failure
	if err := proto.Unmarshal(data, &f); err != nil {
		return fmt.Errorf("%w: an error is not readable: %w", ErrBadReply, err)
	}
	return errorOf(&f)
}
