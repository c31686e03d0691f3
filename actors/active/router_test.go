package active_test

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/process"
)

// TestARouterFollowsTheActiveOne: what is sent while nobody is active waits, and arrives in order.
func TestARouterFollowsTheActiveOne(t *testing.T) {
	on(t, func(t *testing.T, c *cluster, target *active.Target) {
		router := target.Router()
		if again := target.AtOnce().Router(); !again.Equal(router) {
			t.Errorf("routers %v and %v", router, again)
		}
		var got []int
		arrives := func(sent any) { got = append(got, sent.(int)) }
		for n := range 3 {
			c.system.Root.Send(router, n)
		}
		time.Sleep(time.Second)
		first := c.receive(1, arrives)
		time.Sleep(time.Second)
		c.system.Root.Send(router, 3)
		synctest.Wait()
		first.leave()
		c.receive(2, arrives)
		c.system.Root.Send(router, 4)
		synctest.Wait()
		if !slices.Equal(got, []int{0, 1, 2, 3, 4}) {
			t.Errorf("arrived: %v", got)
		}
		c.system.Root.Stop(first.pid)
		c.system.Root.Stop(c.now.pid)
		c.activate(3, tellEpoch)
		if epoch, err := process.Call[uint64](t.Context(), c.system, router, "who?"); err != nil || epoch != 3 {
			t.Errorf("called through the router: %d, %v", epoch, err)
		}
	})
}

// TestWhatNobodyTakesBecomesADeadLetter, when it has waited long enough.
func TestWhatNobodyTakesBecomesADeadLetter(t *testing.T) {
	on(t, func(t *testing.T, c *cluster, target *active.Target) {
		dead := atomic.Int64{}
		sub := c.system.EventStream.Subscribe(func(ev any) {
			if _, is := ev.(*actor.DeadLetterEvent); is {
				dead.Add(1)
			}
		})
		defer c.system.EventStream.Unsubscribe(sub)
		router := target.Router()
		for range 1025 {
			c.system.Root.Send(router, "x")
		}
		synctest.Wait()
		if dead := dead.Load(); dead != 1 {
			t.Errorf("%d were dropped at once, and there is room for all but one", dead)
		}
		time.Sleep(process.DefaultTimeout + time.Second)
		if dead := dead.Load(); dead != 1025 {
			t.Errorf("%d of 1025 became dead letters", dead)
		}
	})
}

func TestAFutureCountsOnlyForTheActivationThatHasGotIt(t *testing.T) {
	on(t, func(t *testing.T, c *cluster, target *active.Target) {
		ask := func() *actor.PID { return c.system.Root.RequestFuture(target.Router(), "who?", time.Second).PID() }
		first := c.receive(1, func(any) {})
		ask()
		time.Sleep(time.Millisecond)
		first.leave()
		c.receive(2, func(sent any) {
			if sent != "who?" {
				t.Errorf("the actor has got %v", sent)
			}
		})
		ask()
		ask()
		c.system.Root.Send(ask(), "an answer")
		time.Sleep(3 * time.Second)
		var got outcome.Counts
		process.Outcomes(c.system).Close(time.Now(), func(_ outcome.Subject, r outcome.Report, _ bool) { got = r.All.Counts })
		if got != (outcome.Counts{outcome.Answered: 1, outcome.Unanswered: 2}) {
			t.Errorf("counted: %v", got)
		}
	})
}
