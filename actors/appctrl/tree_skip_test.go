package appctrl_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process"
)

// A numberedBatch looks like a delivery of PubSub.
type numberedBatch int

func (numberedBatch) GetMessages() []any { return nil }

// The workers of a broadcast pool come to a request at different times, so an overload begins or ends between them.
func TestWhatIsSkippedIsNotDone(t *testing.T) {
	if broadcastPool == nil {
		return
	}
	future := func(s *stage, to *actor.PID, msg any) bool {
		return errors.Is(s.system.Root.RequestFuture(to, msg, 3*time.Second).Wait(), actor.ErrDeadLetter)
	}
	type way struct {
		isShed    bool
		isRefused func(s *stage, to *active.Target, n int) bool
	}
	ways := []way{
		{true, func(_ *stage, to *active.Target, n int) bool {
			ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
			defer cancel()
			_, err := active.Call[any](ctx, to, n)
			return errors.Is(err, process.ErrOverload)
		}},
		{false, func(s *stage, to *active.Target, n int) bool { return future(s, to.Router(), n) }},
		{false, func(s *stage, to *active.Target, n int) bool {
			s.system.Root.Send(to.Router(), n)
			return false
		}},
		{false, func(s *stage, to *active.Target, n int) bool { // another actor has seen the call
			relay := s.system.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
				if call, is := ctx.Message().(*process.Request); is {
					ctx.Send(to.Router(), call)
				}
			}))
			_, err := process.Call[any](context.Background(), s.system, relay, n)
			return errors.Is(err, process.ErrOverload)
		}},
		{false, func(s *stage, to *active.Target, n int) bool { return future(s, to.Router(), numberedBatch(n)) }},
		{false, func(s *stage, _ *active.Target, n int) bool { return future(s, s.system.NewLocalPID("tree"), n) }},
		{false, func(s *stage, _ *active.Target, n int) bool {
			_, err := process.Call[any](context.Background(), s.system, s.system.NewLocalPID("tree"), n)
			return errors.Is(err, process.ErrOverload)
		}},
	}
	var handled [1500]atomic.Int64
	var workers atomic.Int64
	pool := broadcastPool(2, actor.WithProducer(func() actor.Actor {
		takes := time.Duration(90+workers.Add(1)%2*20) * time.Millisecond
		return actor.ReceiveFunc(func(ctx actor.Context) {
			switch n := ctx.Message().(type) {
			case int:
				handled[n].Add(1)
				time.Sleep(takes)
			case numberedBatch:
				handled[n].Add(1)
			}
		})
	}))
	byDefault(t, app.Props("tree", pool), func(t *testing.T, s *stage) {
		var isRefused [len(handled)]bool
		var callers sync.WaitGroup
		to := s.target(2)
		for n := range handled {
			callers.Go(func() { isRefused[n] = ways[n%len(ways)].isRefused(s, to, n) })
			time.Sleep(70 * time.Millisecond)
		}
		callers.Wait()
		time.Sleep(5 * time.Minute)
		for i, way := range ways {
			refused, wrong := 0, 0
			for n := i; n < len(handled); n += len(ways) {
				want := int64(2)
				if isRefused[n] {
					refused++
					want = 0
				}
				mayHaveGone := way.isShed && handled[n].Load() == 0 // a caller that has given up hears of no skip
				if handled[n].Load() != want && !mayHaveGone {
					wrong++
				}
			}
			if wrong > 0 || (refused > 0) != way.isShed {
				t.Errorf("way %d: %d are refused, and %d have reached a wrong number of workers", i, refused, wrong)
			}
		}
	})
}

func TestOnlyAChildThatMovesAndServesNobodyCostsCalls(t *testing.T) {
	for name, c := range map[string]struct {
		takes     time.Duration
		calm      int // the first calls, which fail without a backlog
		isRefused bool
	}{
		"slow":          {takes: time.Second, isRefused: true},
		"slow later on": {takes: time.Second, calm: 200, isRefused: true},
		"blocked":       {takes: time.Minute},
	} {
		var done atomic.Int64
		byDefault(t, app.Props("tree", pipeline(&done, workStep{0, 1}, workStep{c.takes, 0})), func(t *testing.T, s *stage) {
			for n := range 500 {
				var request any = deed(nil)
				if n < c.calm {
					request = "ignored"
				}
				go func() {
					ctx, cancel := context.WithTimeout(t.Context(), 250*time.Millisecond)
					defer cancel()
					_, _ = active.Call[any](ctx, s.target(2), request)
				}()
				time.Sleep(100 * time.Millisecond)
			}
			if skipped := process.Outcomes(s.system).Skipped(); (skipped > 0) != c.isRefused {
				t.Errorf("%s: %d calls are refused", name, skipped)
			}
			s.tell(quiesce)
		})
	}
}

func TestAnOverloadBeginsAnewAfterASuccess(t *testing.T) {
	byDefault(t, app.Props("tree", actor.PropsFromFunc(doer)), func(t *testing.T, s *stage) {
		s.do(2, func(ctx actor.Context) { ctx.Spawn(pipeline(new(atomic.Int64), workStep{time.Second, 0})) })
		feed := deed(func(ctx actor.Context) {
			for range 50 {
				ctx.Forward(ctx.Children()[0])
			}
		})
		s.do(2, feed)
		for _, unanswered := range []int{10, 20} {
			for range unanswered {
				go func() { _, _ = active.Call[any](t.Context(), s.target(2), deed(func(actor.Context) {})) }()
			}
			time.Sleep(11 * time.Second)
			s.do(2, feed)
			if err := <-s.callAside(deed(func(ctx actor.Context) { ctx.Respond("served") })); err != nil {
				t.Errorf("after %d calls without an answer: %v", unanswered, err)
			}
		}
	})
}
