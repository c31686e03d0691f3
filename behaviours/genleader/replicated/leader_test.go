package replicated

import (
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
)

// A timeOnly is a group that only tells the time.
type timeOnly struct{ ledger.Group }

func (timeOnly) Time() time.Time { return time.Now() }

func TestNoSweepFollowsTheEntryThatCollectsAnAnswer(t *testing.T) {
	b, caller := newBehaviour[int, int, int](nil, nil), genleader.Member{Name: "w"}
	b.Attach(timeOnly{})
	b.attendance.update(1, &waiter{Caller: caller, Result: []byte{replyTag}})
	for range absentSweeps {
		b.attendance.sweep()
	}
	_, err := b.accept(caller, unstamped(confirmingCall, command(collectVerb, 1)))
	if absent := b.attendance.sweep(); err != nil || len(absent) > 0 {
		t.Error(absent, err)
	}
}
