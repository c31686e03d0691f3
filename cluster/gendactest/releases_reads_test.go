package gendactest

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/bench/long"
)

// An unwritableStore opens and reads, and refuses every commit.
type unwritableStore struct{ entity.Store }

func (unwritableStore) Commit(context.Context, storage.Owner, storage.Change) (uint64, error) {
	return 0, errors.Join(entity.ErrUnavailable, errors.New("permission denied"))
}

var unwritable = release{kind: metersIn(func(y *yard) entity.Store { return unwritableStore{y.store} }), cause: "permission denied", isQuiet: true}

// keepReading makes one write in 25 calls, so that failed writes raise no calls-failing. The audit does not know its keys.
func (y *yard) keepReading() {
	for n := 1; y.loading.Load(); n++ {
		time.Sleep(20 * time.Millisecond)
		var req reading
		if n%25 == 0 {
			req.Wh = 1
		}
		_, _ = entity.Ask(context.Background(), y.meters(), fmt.Sprint("r", n%yardKeys), req)
	}
}

func TestReadsDoNotProveAReleaseThatCannotWrite(t *testing.T) {
	long.Test(t)
	r := release{kind: metersIn(func(y *yard) entity.Store { return unwritableStore{y.store} }), isQuiet: true}
	inYard(t, 1, byProbes, r, func(y *yard) {
		y.startWorker("w4", true)
		y.pass(callTime) // the canary gets no pending reminder, whose attempts would count as failures
		y.loading.Store(true)
		y.calls.Go(y.keepReading)
		isProven := func() bool { return y.isReady("w4") }
		y.want(!y.await(30*time.Second, isProven), "w4 is proven")
		y.want(!y.mayStop("w1") && y.mayStop("w4"), "ok-to-stop ignores that the store fails on w4")
		y.want(!y.await(time.Minute, isProven), "w4 is proven later")
		y.wantAlarm("trial-failed: .*permission denied")
		y.stopMember("w4")
	})
}
