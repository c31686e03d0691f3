package active_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A leavingRole is in a planned stop.
type leavingRole struct{ context.Context }

func (leavingRole) Active() bool { return true }

// linkedTo returns a second system, each of whose frames takes a time on the way back.
func linkedTo(here *actor.ActorSystem, eachBack time.Duration) (there *actor.ActorSystem, unlink func()) {
	there = actorstest.System()
	here.ProcessRegistry.Address, there.ProcessRegistry.Address = "here:1", "there:1"
	out, back := make(link, 4096), make(link, 4096)
	go out.deliver(process.Connect(there, back), "here:1")
	port := process.Connect(here, out)
	go func() {
		for frame := range back {
			time.Sleep(eachBack)
			port.Arrived("there:1", frame)
		}
	}()
	return there, func() {
		synctest.Wait() // orders the last frames before the close
		close(back)
		close(out)
	}
}

// The successor is on the router's own member, so it is ready long before the messages are back.
func TestARouterWaitsForWhatComesBackOverASlowLink(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, here *actor.ActorSystem) {
		there, unlink := linkedTo(here, 100*time.Millisecond)
		defer unlink()
		leaving := &departure.Departure{}
		role := leavingRole{context.WithValue(t.Context(), departure.Key{}, leaving)}
		shut := doors.Open(there, "till/app", 1, role, there.Root.Spawn(takesAll))
		time.AfterFunc(50*time.Millisecond, func() { // after the router's knock, and before its messages
			leaving.BeginDrain()
			shut()
		})

		c, routers := &cluster{system: here, next: make(chan struct{})}, &active.Routers{}
		defer routers.Close()
		c.choose(&activation{epoch: 1})
		router := active.New(here, "till/app", firstThere{c}, routers).Router()
		here.Root.Send(router, wrapperspb.Int64(1))
		here.Root.RequestFuture(router, wrapperspb.Int64(-1), 120*time.Millisecond) // expires on its way back
		here.Root.RequestFuture(router, wrapperspb.Int64(2), time.Second)
		actorstest.Sleep(150 * time.Millisecond)
		var got []int64
		c.receive(2, func(sent any) { got = append(got, sent.(*wrapperspb.Int64Value).GetValue()) })
		here.Root.Send(router, wrapperspb.Int64(3))
		actorstest.Sleep(5 * time.Second)
		if !slices.Equal(got, []int64{1, 2, 3}) {
			t.Errorf("arrived: %v", got)
		}
	})
}

// Each message needs 100 ms for its way back, so the last one comes 10 s after the successor is ready.
func TestARouterWaitsAsLongAsItsBacklogComesBack(t *testing.T) {
	const backlog = 100
	actorstest.Run(t, func(t *testing.T, here *actor.ActorSystem) {
		there, unlink := linkedTo(here, 100*time.Millisecond)
		defer unlink()
		leaving := &departure.Departure{}
		role := leavingRole{context.WithValue(t.Context(), departure.Key{}, leaving)}
		shut := doors.Open(there, "till/app", 1, role, there.Root.Spawn(takesAll))
		time.AfterFunc(50*time.Millisecond, func() {
			leaving.BeginDrain()
			shut()
		})

		c, routers := &cluster{system: here, next: make(chan struct{})}, &active.Routers{}
		defer routers.Close()
		c.choose(&activation{epoch: 1})
		router := active.New(here, "till/app", firstThere{c}, routers).Router()
		for n := range int64(backlog) {
			here.Root.Send(router, wrapperspb.Int64(n))
		}
		actorstest.Sleep(150 * time.Millisecond)
		var inOrder atomic.Int64
		c.receive(2, func(sent any) {
			n := sent.(*wrapperspb.Int64Value).GetValue()
			inOrder.CompareAndSwap(n, n+1)
		})
		here.Root.Send(router, wrapperspb.Int64(backlog))
		if actorstest.Sleep(20 * time.Second); inOrder.Load() != backlog+1 {
			t.Errorf("%d messages have arrived in order", inOrder.Load())
		}
	})
}

// firstThere has the activation of epoch 1 on another member.
type firstThere struct{ *cluster }

func (s firstThere) Address(member string) (string, bool) {
	if s.Activation().Epoch == 1 {
		return "there:1", true
	}
	return s.cluster.Address(member)
}

func TestAMemberLingersOnlyForRouters(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, here *actor.ActorSystem) {
		there := actorstest.System()
		here.ProcessRegistry.Address, there.ProcessRegistry.Address = "here:1", "there:1"
		out, back := make(link, 16), make(link, 16)
		defer close(out)
		defer close(back)
		go out.deliver(process.Connect(there, back), "here:1")
		go back.deliver(process.Connect(here, out), "there:1")
		c, routers := &cluster{system: here, next: make(chan struct{})}, &active.Routers{}
		defer routers.Close()
		lingers := func(when string, all *active.Routers, system *actor.ActorSystem, want time.Duration) {
			t.Helper()
			actorstest.Sleep(100 * time.Millisecond)
			began := time.Now()
			all.Linger(t.Context(), system)
			if got := time.Since(began); got != want {
				t.Errorf("%s, the member stays for %v", when, got)
			}
		}
		leaving := &departure.Departure{}
		leaving.BeginDrain()
		role := leavingRole{context.WithValue(t.Context(), departure.Key{}, leaving)}
		instance := there.Root.Spawn(takesAll)
		doors.Open(there, "unused/app", 1, role, instance)()
		lingers("without routers", &active.Routers{}, there, 0)

		leaving = &departure.Departure{}
		shut := doors.Open(there, "till/app", 1, leavingRole{context.WithValue(t.Context(), departure.Key{}, leaving)}, instance)
		c.choose(&activation{epoch: 1})
		router := active.New(here, "till/app", firstThere{c}, routers).Router()
		here.Root.Send(router, wrapperspb.Int64(1))
		lingers("with an empty router", routers, here, 0)
		leaving.BeginDrain()
		shut()
		lingers("with a router on another member", &active.Routers{}, there, time.Second)
		here.Root.Send(router, wrapperspb.Int64(2))
		arrived := make(chan any, 1)
		time.AfterFunc(17*time.Second+time.Second/2, func() { c.receive(2, func(sent any) { arrived <- sent }) })
		lingers("with a message that waits for a slow move", routers, here, 18*time.Second)
		if len(arrived) == 0 {
			t.Error("the message has not reached the successor")
		}
	})
}

func TestARouterLogsWhatItLosesToASilentMember(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, there *actor.ActorSystem) {
		var log strings.Builder
		logger := slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
		here := actor.NewActorSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return logger }))
		here.ProcessRegistry.Address, there.ProcessRegistry.Address = "here:1", "there:1"
		out, back := make(link, 16), make(link, 16)
		defer close(out)
		defer close(back)
		go back.deliver(process.Connect(here, out), "there:1")
		var hasStopped atomic.Bool
		port := process.Connect(there, back)
		go func() {
			for frame := range out {
				if !hasStopped.Load() {
					port.Arrived("here:1", frame)
				}
			}
		}()
		c, routers := &cluster{system: here, next: make(chan struct{})}, &active.Routers{}
		defer routers.Close()
		defer doors.Open(there, "till/app", 1, leavingRole{t.Context()}, there.Root.Spawn(takesAll))()
		c.choose(&activation{epoch: 1})
		router := active.New(here, "till/app", firstThere{c}, routers).Router()
		for n := range int64(5) {
			if n == 3 {
				actorstest.Sleep(time.Minute)
				c.choose(&activation{epoch: 2}) // its door never opens
			}
			here.Root.Send(router, wrapperspb.Int64(n))
			actorstest.Sleep(time.Second)
			hasStopped.Store(true)
		}
		actorstest.Sleep(2 * time.Minute)
		if got := log.String(); strings.Count(got, "last messages") != 1 || strings.Count(got, "drops messages") != 1 {
			t.Errorf("the log:\n%s", got)
		}
	})
}

// A restart opens the same door again, while messages are on the link in both directions.
func TestARouterLosesNothingWhileAFailedTreeStops(t *testing.T) {
	for _, down := range []time.Duration{5 * time.Millisecond, 15 * time.Millisecond, 5 * time.Second, 9 * time.Second} {
		actorstest.Run(t, func(t *testing.T, here *actor.ActorSystem) {
			there, unlink := linkedTo(here, 35*time.Millisecond)
			defer unlink()
			var inOrder atomic.Int64
			instance := there.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
				if msg, is := ctx.Message().(*doors.Message); is {
					if sent, ok := msg.Take(); ok {
						n := sent.(*wrapperspb.Int64Value).GetValue()
						inOrder.CompareAndSwap(n, n+1)
					}
				}
			}))
			role := leavingRole{t.Context()}
			const failsAt = 998 * time.Millisecond
			time.AfterFunc(failsAt, doors.Open(there, "till/app", 1, role, instance))
			time.AfterFunc(failsAt+down, func() { doors.Open(there, "till/app", 1, role, instance) })

			c, routers := &cluster{system: here, next: make(chan struct{})}, &active.Routers{}
			defer routers.Close()
			c.choose(&activation{epoch: 1})
			router := active.New(here, "till/app", firstThere{c}, routers).Router()
			for n := range int64(1200) {
				if n == 100 { // the first message that comes back has expired, and is not sent again
					here.Root.RequestFuture(router, wrapperspb.Int64(-1), time.Millisecond)
					time.Sleep(10 * time.Millisecond)
				}
				here.Root.Send(router, wrapperspb.Int64(n))
				time.Sleep(10 * time.Millisecond)
			}
			actorstest.Sleep(2 * time.Second)
			if inOrder.Load() != 1200 {
				t.Errorf("down for %v: %d messages have arrived in order", down, inOrder.Load())
			}
			doors.Open(there, "till/app", 1, role, instance)()
			if err := here.Root.RequestFuture(router, wrapperspb.Int64(-1), doors.LongestMove+12*time.Second).Wait(); !errors.Is(err, actor.ErrDeadLetter) {
				t.Errorf("without a restart: %v", err)
			}
			actorstest.Sleep(2 * time.Second) // until the link is empty
		})
	}
}

// The instance of the failed start needs a while for each message. Then a second start fails at once, and a third opens the door.
func TestAFarRouterKeepsItsOrderAcrossAFailedStart(t *testing.T) {
	const sent = 100
	for _, each := range []time.Duration{0, 20 * time.Millisecond} {
		actorstest.Run(t, func(t *testing.T, here *actor.ActorSystem) {
			there, unlink := linkedTo(here, 35*time.Millisecond)
			defer unlink()
			var inOrder atomic.Int64
			second := there.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
				if msg, is := ctx.Message().(*doors.Message); is {
					n := msg.Envelope().Message.(*wrapperspb.Int64Value).GetValue()
					inOrder.CompareAndSwap(n, n+1)
				}
			}))
			failing := &departure.Departure{}
			role := leavingRole{context.WithValue(t.Context(), departure.Key{}, failing)}
			var shut func()
			first := there.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
				switch msg := ctx.Message().(type) {
				case time.Duration:
					time.Sleep(msg)
					failing.Close()
					ctx.Send(ctx.Self(), "done")
				case *doors.Message:
					time.Sleep(each)
					msg.Take()
				case string:
					shut()
					ctx.Stop(ctx.Self())
					doors.Open(there, "till/app", 1, role, second)()
					doors.Open(there, "till/app", 1, leavingRole{t.Context()}, second)
				}
			}))
			shut = doors.Open(there, "till/app", 1, role, first)
			there.Root.Send(first, 298*time.Millisecond)

			c, routers := &cluster{system: here, next: make(chan struct{})}, &active.Routers{}
			defer routers.Close()
			c.choose(&activation{epoch: 1})
			router := active.New(here, "till/app", firstThere{c}, routers).Router()
			for n := range int64(sent) {
				here.Root.Send(router, wrapperspb.Int64(n))
				time.Sleep(10 * time.Millisecond)
			}
			if actorstest.Sleep(10 * time.Second); inOrder.Load() != sent {
				t.Errorf("with %v for each: %d messages have arrived in order", each, inOrder.Load())
			}
		})
	}
}

// Each future would be answered in time, but none outlasts a way back and a second way there.
func TestADoorTakesMessagesAgainAlthoughAllThatWentBackHaveExpired(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, here *actor.ActorSystem) {
		there, unlink := linkedTo(here, 100*time.Millisecond)
		defer unlink()
		instance := there.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
			if msg, is := ctx.Message().(*doors.Message); is {
				if sent, ok := msg.Take(); ok {
					ctx.Send(msg.Envelope().Sender, sent)
				}
			}
		}))
		failing := &departure.Departure{}
		shut := doors.Open(there, "till/app", 1, leavingRole{context.WithValue(t.Context(), departure.Key{}, failing)}, instance)
		c, routers := &cluster{system: here, next: make(chan struct{})}, &active.Routers{}
		defer routers.Close()
		c.choose(&activation{epoch: 1})
		router := active.New(here, "till/app", firstThere{c}, routers).Router()
		ask := func() error {
			defer time.Sleep(3 * time.Second)
			return here.Root.RequestFuture(router, wrapperspb.Int64(1), 120*time.Millisecond).Wait()
		}
		_ = ask() // this one waits for a knock
		failing.Close()
		shut()
		if ask() == nil {
			t.Error("a start that has failed has answered")
		}
		doors.Open(there, "till/app", 1, &role{}, instance)
		_ = ask() // so does this one
		for n := range 3 {
			if err := ask(); err != nil {
				t.Errorf("future %d after the restart: %v", n, err)
			}
		}
	})
}

func TestAFarRouterRecoversFromALongOutageUnderSteadyTraffic(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, here *actor.ActorSystem) {
		there, unlink := linkedTo(here, 20*time.Millisecond)
		defer unlink()
		c, routers := &cluster{system: here, next: make(chan struct{})}, &active.Routers{}
		defer routers.Close()
		router := active.New(here, "till/app", firstThere{c}, routers).Router()
		send := func(messages int) {
			for range messages {
				here.Root.Send(router, wrapperspb.Int64(1))
				time.Sleep(10 * time.Millisecond)
			}
		}
		send(800)
		var arrived atomic.Int64
		doors.Open(there, "till/app", 1, &role{}, hookAt(there, "instance", func() { arrived.Add(1) }))
		c.choose(&activation{epoch: 1})
		if send(600); arrived.Load() < 1000 {
			t.Errorf("%d messages have arrived; 600 are new, and 500 were waiting", arrived.Load())
		}
		actorstest.Sleep(time.Minute) // until the link is empty
	})
}

// A router that took this door for open would send its messages again, while older ones are yet to come back.
func TestARouterHoldsItsMessagesAtADoorThatIsNotShutYet(t *testing.T) {
	for name, end := range endings {
		actorstest.Run(t, func(t *testing.T, here *actor.ActorSystem) {
			there, unlink := linkedTo(here, time.Millisecond)
			defer unlink()
			leaving := &departure.Departure{}
			doors.Open(there, "till/app", 1, leavingRole{context.WithValue(t.Context(), departure.Key{}, leaving)}, hookAt(there, "instance", func() {}))
			end(leaving)
			var returned atomic.Int64
			c, routers := &cluster{system: here, next: make(chan struct{})}, &active.Routers{}
			c.choose(&activation{epoch: 1})
			router := active.New(here, "till/app", firstThere{c}, routers).Router()
			proc, _ := here.ProcessRegistry.Get(router)
			here.ProcessRegistry.Remove(router)
			hookAt(here, router.GetId(), func() { returned.Add(1) })
			proc.SendUserMessage(router, wrapperspb.Int64(1))
			if actorstest.Sleep(time.Second); returned.Load() != 0 {
				t.Errorf("after %s, the router has sent its message to the door", name)
			}
			routers.Close()
			actorstest.Sleep(time.Second) // until the link is empty
		})
	}
}
