package active_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"go.uber.org/goleak"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// role is held until it is set.
type role struct{ atomic.Bool }

func (r *role) Active() bool { return !r.Load() }

// activation is an instance that answers with its epoch.
type activation struct {
	role
	system *actor.ActorSystem
	pid    *actor.PID
	epoch  uint64
	shut   func()
}

// cluster has one instance, whose activations follow each other.
type cluster struct {
	system *actor.ActorSystem
	mu     sync.Mutex
	now    *activation
	next   chan struct{}
}

func (c *cluster) Activation() active.Activation {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.now == nil {
		return active.Activation{}
	}
	return active.Activation{Member: "a1", Epoch: c.now.epoch}
}

func (c *cluster) Address(string) (string, bool) { return c.system.Address(), true }

func (c *cluster) Changed() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.next
}

func (c *cluster) choose(a *activation) {
	c.mu.Lock()
	defer c.mu.Unlock()
	close(c.next)
	c.now, c.next = a, make(chan struct{})
}

// activate begins an activation. Each of its calls is handled by answer.
func (c *cluster) activate(epoch uint64, answer func(*activation, *process.Request)) *activation {
	a := &activation{epoch: epoch, system: c.system}
	return c.begin(a, func(sent any) { answer(a, sent.(*process.Request)) })
}

// receive begins an activation that hands over what it is sent.
func (c *cluster) receive(epoch uint64, take func(sent any)) *activation {
	return c.begin(&activation{epoch: epoch, system: c.system}, take)
}

func (c *cluster) begin(a *activation, take func(sent any)) *activation {
	a.pid = c.system.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
		if msg, is := ctx.Message().(*doors.Message); is {
			if sent, ok := msg.Take(); ok {
				take(sent)
			}
		}
	}))
	a.shut = doors.Open(c.system, "till/app", a.epoch, a, a.pid)
	c.choose(a)
	return a
}

func (a *activation) leave() {
	a.Store(true)
	a.shut()
}

func tellEpoch(a *activation, call *process.Request) { process.Respond(call.From, a.epoch, nil) }

func on(t *testing.T, f func(t *testing.T, c *cluster, target *active.Target)) {
	t.Helper()
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		c := &cluster{system: system, next: make(chan struct{})}
		f(t, c, active.New(system, "till/app", c, &active.Routers{}))
		if c.now != nil {
			system.Root.Stop(c.now.pid)
		}
	})
}

func TestACallWaitsForTheNextActivation(t *testing.T) {
	on(t, func(t *testing.T, c *cluster, target *active.Target) {
		if _, err := active.Call[uint64](t.Context(), target.AtOnce(), "who?"); !errors.Is(err, active.ErrNobody) {
			t.Errorf("nobody is active, and at once: %v", err)
		}
		begin := time.Now()
		if _, err := active.Call[uint64](t.Context(), target, "who?"); !errors.Is(err, active.ErrNobody) || time.Since(begin) != process.DefaultTimeout {
			t.Errorf("nobody is active for %v: %v", time.Since(begin), err)
		}
		time.AfterFunc(time.Second, func() { c.activate(1, tellEpoch) })
		if epoch, err := active.Call[uint64](t.Context(), target, "who?"); err != nil || epoch != 1 {
			t.Errorf("the first answered %d, %v", epoch, err)
		}
		first := c.now
		first.leave() // the cluster does not know yet
		time.AfterFunc(time.Second, func() { c.activate(2, tellEpoch); c.system.Root.Stop(first.pid) })
		if epoch, err := active.Call[uint64](t.Context(), target, "who?"); err != nil || epoch != 2 {
			t.Errorf("the second answered %d, %v", epoch, err)
		}
	})
}

func TestACallThatWaitsInTheMailboxOfAFormerActiveGoesToTheNext(t *testing.T) {
	on(t, func(t *testing.T, c *cluster, target *active.Target) {
		first := c.activate(1, func(a *activation, call *process.Request) {
			time.Sleep(time.Second) // the next call waits behind this one
			tellEpoch(a, call)
		})
		var calls sync.WaitGroup
		for _, want := range []uint64{1, 2} {
			calls.Go(func() {
				if epoch, err := active.Call[uint64](t.Context(), target, "who?"); err != nil || epoch != want {
					t.Errorf("%d answered, and not %d: %v", epoch, want, err)
				}
			})
			time.Sleep(100 * time.Millisecond)
		}
		first.leave()
		c.activate(2, tellEpoch)
		calls.Wait()
		c.system.Root.Stop(first.pid)
	})
}

func TestWhatMayHaveBeenHandledIsUncertain(t *testing.T) {
	on(t, func(t *testing.T, c *cluster, target *active.Target) {
		c.activate(1, func(a *activation, call *process.Request) { a.system.Root.Stop(a.pid) })
		if _, err := active.Call[uint64](t.Context(), target, "who?"); !errors.Is(err, active.ErrUncertain) {
			t.Errorf("it ended while it handled the call: %v", err)
		}
		c.activate(2, func(*activation, *process.Request) {})
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := active.Call[uint64](ctx, target, "who?"); !errors.Is(err, active.ErrUncertain) || errors.Is(err, active.ErrNobody) {
			t.Errorf("it does not answer: %v", err)
		}
	})
}

func TestWhatTheInstanceAnswersIsNotTakenForItsEnd(t *testing.T) {
	on(t, func(t *testing.T, c *cluster, target *active.Target) {
		calls := 0
		c.activate(1, func(_ *activation, call *process.Request) {
			calls++
			_, err := process.Call[any](t.Context(), c.system, actor.NewPID(c.system.Address(), "somebody else"), "x")
			process.Respond(call.From, nil, err)
		})
		if _, err := active.Call[uint64](t.Context(), target, "who?"); !errors.Is(err, process.ErrNoProc) || calls != 1 {
			t.Errorf("%d calls, %v", calls, err)
		}
	})
}
