package process

import (
	"fmt"
	"reflect"

	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
)

// RegisterTypes lets Go values of the types of some examples cross members, as protobuf messages do: in calls, casts, messages, futures and
// replies. Call it before the member starts, in the program of every member.
//
//	process.RegisterTypes(Deposit{}, Balance{})
//
// A value arrives as a value, and a pointer as a pointer, whichever the example is. They travel as JSON, under the name of the package and
// the type. To keep that name when the type is renamed or moves, give it one with entity.Register. Strings, []byte, bool, int, int64, uint64
// and float64 are registered already, and so are the messages of entities. An error of any other type arrives as a *RemoteError. A field may hold an *actor.PID: see PublicPID.
//
// RegisterTypes panics for a type that would arrive changed, because it has an unexported field, a channel, a function or an interface with
// methods. The tag `json:"-"` leaves such a field out. A value in a field of type any is checked when it is sent.
func RegisterTypes(examples ...any) {
	for i, example := range examples {
		if example == nil {
			panic(fmt.Sprintf("process: RegisterTypes: argument %d is nil: give a value such as Deposit{}", i+1))
		}
		if err := gotypes.Declare(reflect.TypeOf(example)); err != nil {
			panic(fmt.Sprintf("process: RegisterTypes(%T): %v", example, err))
		}
	}
}

// badReply returns ErrBadReply with the text of its cause. It is not ErrUnsupported, which would say that no handler has seen the call.
func badReply(cause error) error {
	return fmt.Errorf("%w: %v", ErrBadReply, cause) //nolint:errorlint // see above
}
