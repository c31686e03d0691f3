package process

import (
	"errors"
	"fmt"
	"testing"

	outcomes "github.com/gendac/gendac/behaviours/plumbing/outcome"
)

func TestHowAnAnswerCounts(t *testing.T) {
	crash := &ExitError{Reason: errors.New("boom"), Taken: true}
	for err, want := range map[error]outcomes.Kind{
		nil:                                   outcomes.Answered,
		errors.New("sold out"):                outcomes.Rejected,
		ErrOverload:                           outcomes.Retryable,
		ErrBadReply:                           outcomes.Broken,
		crash:                                 outcomes.Crashed,
		fmt.Errorf("the provider: %w", crash): outcomes.Retryable,
	} {
		if got, counts := kindOf(err); !counts || got != want {
			t.Errorf("%v: kind %d, counts: %v; want %d", err, got, counts, want)
		}
	}
	for _, err := range []error{&ExitError{Reason: ErrShutdown, Taken: true}, &ExitError{Reason: crash.Reason}} {
		if _, counts := kindOf(err); counts {
			t.Errorf("%v counts", err)
		}
	}
}
