package process

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

func TestAMemberPassesOnSentinelsThatItDoesNotKnow(t *testing.T) {
	first := errorOf(&wire.Failure{Text: "first", Codes: []string{"theirs/1", "timeout"}})
	second := errorOf(&wire.Failure{Text: "second", Codes: []string{"theirs/2"}})
	got := failureOf(fmt.Errorf("both: %w", errors.Join(first, second))).GetCodes()
	if want := []string{"theirs/1", "theirs/2", "timeout"}; !slices.Equal(got, want) {
		t.Errorf("passed on %q, want %q", got, want)
	}
}
