package process

import (
	"errors"
	"fmt"
	"testing"

	"github.com/asynkron/protoactor-go/actor"
)

func TestAnErrorComesBackFromItsBytes(t *testing.T) {
	for _, err := range []error{fmt.Errorf("queue: %w", ErrOverload), &ExitError{Who: actor.NewPID("here", "\xff"), Reason: ErrOverload, Taken: true}} {
		if back := UnmarshalError(MarshalError(err)); !errors.Is(back, ErrOverload) || errors.Is(back, ErrTimeout) {
			t.Errorf("%v has become %v", err, back)
		}
	}
	if back := UnmarshalError(MarshalError(errors.New(""))); back == nil {
		t.Error("an error without a text has become nil")
	}
	if back := UnmarshalError(MarshalError(nil)); back != nil {
		t.Errorf("nil has become %v", back)
	}
	if back := UnmarshalError([]byte{0xff}); !errors.Is(back, ErrBadReply) {
		t.Errorf("damaged bytes have become %v", back)
	}
}
