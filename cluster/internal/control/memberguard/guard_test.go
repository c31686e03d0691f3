package memberguard

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/cluster/internal/links/remoting"
)

// TestEachPeerIsToldUntilItAnswers: one that does not listen yet is tried again, one that does not believe it is left alone, and one that is
// lost too keeps the guard no longer than anybody waits.
func TestEachPeerIsToldUntilItAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		var mu sync.Mutex
		tries := map[string]int{}
		began := time.Now()
		testify(ctx, map[string]string{"b": "late", "c": "doubts", "d": "lost", "e": "well"}, time.Second, func(_ context.Context, addr string) error {
			mu.Lock()
			defer mu.Unlock()
			tries[addr]++
			switch {
			case addr == "well" || addr == "late" && tries[addr] == 3:
				return nil
			case addr == "doubts":
				return remoting.ErrNotBelieved
			default:
				return errors.New("refused")
			}
		})
		if tries["late"] != 3 || tries["doubts"] != 1 || tries["well"] != 1 || tries["lost"] < 10 {
			t.Errorf("tries: %v", tries)
		}
		if took := time.Since(began); took != time.Second {
			t.Errorf("it took %v", took)
		}
	})
}

func TestABusyPeerGetsTimeToAnswerIfTheLeaseIsLong(t *testing.T) {
	for lease, want := range map[time.Duration]bool{0: false, time.Second: false, 10 * time.Second: true} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			isTold := false
			testify(ctx, map[string]string{"b": "busy"}, lease, func(ctx context.Context, _ string) error {
				time.Sleep(3 * time.Second)
				isTold = ctx.Err() == nil
				return ctx.Err()
			})
			if isTold != want {
				t.Errorf("with a lease of %v, the peer is told: %v", lease, isTold)
			}
		})
	}
}
