package assembly

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// A leaderlessDict fails its first writes.
type leaderlessDict struct{ failures, writes int }

func (d *leaderlessDict) Txn(context.Context, ...gdict.Clause) (gdict.TxnResult, error) {
	if d.writes++; d.writes <= d.failures {
		return gdict.TxnResult{}, context.DeadlineExceeded
	}
	return gdict.TxnResult{Results: make([]gdict.OpResult, 1)}, nil
}

func TestAMemberRepeatsThatItLeavesForAsLongAsItLingers(t *testing.T) {
	for failures, want := range map[int]int{0: 1, 2: 3, 1000: 5} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 4*announceAgain+time.Millisecond)
			defer cancel()
			dict := &leaderlessDict{failures: failures}
			if announceLeaving(ctx, dict, model.Member{Name: "a1"}); dict.writes != want {
				t.Errorf("with %d failures it has written %d times, want %d", failures, dict.writes, want)
			}
		})
	}
}
