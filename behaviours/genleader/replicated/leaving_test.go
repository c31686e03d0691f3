package replicated_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/replicated"
)

// A leader whose handover is lost says that it leads, and refuses requests, for an election time.
func TestAThinMemberPausesBetweenTheRefusalsOfALeavingLeader(t *testing.T) {
	counter := replicated.Of("n", func(n *int, by int) (int, error) { *n += by; return *n, nil })
	inWorld(t, counter, func(w *world) {
		ctx, cancel := context.WithTimeout(w.t.Context(), time.Minute)
		defer cancel()
		must(counter.Call(ctx, w.member(worker).system, 1))

		var frames atomic.Int64
		w.lose(func(from, to string, _ []byte) bool {
			if from == worker && to == "a" {
				frames.Add(1)
			}
			return from == "a" && to != worker
		})
		go func() { w.is(w.member("a").replica.Load().Leave(ctx), nil) }()
		time.Sleep(oneWay)

		const most = 2 * 20 // a search and a call, every 50 ms
		time.AfterFunc(time.Second, func() {
			if sent := frames.Load(); sent < 4 || sent > most {
				w.t.Errorf("the worker has sent the leader %d frames in a second, want 4 to %d", sent, most)
			}
		})
		if n := must(counter.Call(ctx, w.member(worker).system, 1)); n != 2 {
			w.t.Errorf("the count is %d after two calls", n)
		}
	})
}
