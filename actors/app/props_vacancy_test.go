package app_test

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// A topicBatch looks like a delivery of Proto.Actor's PubSub.
type topicBatch struct{}

func (topicBatch) GetMessages() []any                { return []any{1} }
func (topicBatch) GetAutoResponse(actor.Context) any { return "delivered" }

// startTree starts an active instance.
func startTree(system *actor.ActorSystem, instance, name string, props *actor.Props) (stop func(), err error) {
	return startTreeUnder(1, system, instance, name, props)
}

func startTreeUnder(epoch uint64, system *actor.ActorSystem, instance, name string, props *actor.Props) (stop func(), err error) {
	held := lease.New(func() time.Duration { return 0 }, time.Hour)
	term := held.Extend(time.Now(), time.Now().Add(time.Hour))
	ctx, leave := app.Enter(app.Entry{Instance: instance, Role: app.Active, Epoch: epoch, Lease: held, Term: term, System: system})
	tree := app.Props(name, props)()
	return func() {
		leave()
		_, _ = tree.Stop(ctx)
	}, tree.Start(ctx, app.Start{Role: app.Active, Epoch: epoch})
}

func plainAbove(child *actor.Props) *actor.Props {
	return actor.PropsFromFunc(func(c actor.Context) {
		if _, starts := c.Message().(*actor.Started); starts {
			_, _ = c.SpawnNamed(child, "child")
		}
	})
}

func supervisorAbove(child *actor.Props) *actor.Props {
	return supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "child", Props: child}}})
}

func TestATopicHearsOfNoDeadLetterInARestart(t *testing.T) {
	alone := func(reader *actor.Props) *actor.Props { return reader }
	for name, c := range map[string]struct {
		tree            func(*actor.Props) *actor.Props
		id              string
		isApp, respawns bool
		pause, producer time.Duration
	}{
		"bare":                 {tree: alone, id: "top", producer: 8 * time.Second},
		"quick":                {tree: alone, id: "top", isApp: true, respawns: true, pause: time.Second / 2},
		"slow":                 {tree: alone, id: "top", isApp: true, respawns: true, pause: 20 * time.Second},
		"slow producer":        {tree: alone, id: "top", isApp: true, respawns: true, producer: 2 * time.Second},
		"child":                {tree: plainAbove, id: "top/child", isApp: true, respawns: true, pause: 8 * time.Second, producer: time.Second / 2},
		"supervised":           {tree: supervisorAbove, id: "top/child", producer: time.Second / 2},
		"supervised in a tree": {tree: supervisorAbove, id: "top/child", isApp: true, producer: 2 * time.Second},
	} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			system.ProcessRegistry.Add(system.DeadLetter, "$pubsub-delivery")
			var events atomic.Int64
			var self atomic.Pointer[actor.PID]
			props := c.tree(actor.PropsFromProducer(func() actor.Actor {
				time.Sleep(c.producer)
				return actor.ReceiveFunc(func(ctx actor.Context) {
					self.CompareAndSwap(nil, ctx.Self())
					switch msg := ctx.Message().(type) {
					case int:
						events.Add(1)
					case string:
						panic(msg)
					}
				})
			}))
			start := func() (stop func()) {
				if !c.isApp {
					top, _ := system.Root.SpawnNamed(props, "top")
					return func() { system.Root.Stop(top) }
				}
				stop, err := startTree(system, "news/reader", "top", props)
				if err != nil {
					t.Errorf("%s: %v", name, err)
				}
				return stop
			}
			stop := start()
			actorstest.Sleep(time.Minute)
			if name != "child" { // that one ends with its tree
				system.Root.Send(self.Load(), "a bad message")
			}
			restarted := make(chan struct{})
			go func() {
				defer close(restarted)
				if c.respawns {
					time.Sleep(time.Second / 100)
					stop()
					time.Sleep(c.pause)
					stop = start()
				}
			}()
			deliver := func(to *actor.PID) error { return system.Root.RequestFuture(to, topicBatch{}, time.Minute).Wait() }
			const rounds = 100
			for range rounds {
				time.Sleep(330 * time.Millisecond)
				if err := errors.Join(deliver(system.NewLocalPID(c.id)), deliver(self.Load())); err != nil { // a far topic, and a near one
					t.Errorf("%s: %v", name, err)
					break
				}
			}
			<-restarted
			if isQuick := c.pause+c.producer < time.Second; events.Load() == 0 || (isQuick && events.Load() != 2*rounds) {
				t.Errorf("%s: %d events have arrived", name, events.Load())
			}
			stop()
			actorstest.Sleep(time.Second)
			if _, err := process.Call[any](t.Context(), system, system.NewLocalPID(c.id), 1); !errors.Is(err, process.ErrNoProc) {
				t.Errorf("%s: a call after the end: %v", name, err)
			}
			actorstest.Sleep(5 * time.Minute)
			if err := deliver(self.Load()); !errors.Is(err, actor.ErrDeadLetter) {
				t.Errorf("%s: without a successor: %v", name, err)
			}
		})
	}
}

func TestAChildThatEndsForGoodHoldsUpNoTopic(t *testing.T) {
	for _, last := range []any{"a bad message", &actor.PoisonPill{}} {
		for _, after := range []time.Duration{time.Millisecond, time.Second / 2} { // during the child's Stopped, and later
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				system.ProcessRegistry.Add(system.DeadLetter, "$pubsub-delivery")
				child := supervisor.Child{ID: "child", Restart: supervisor.Temporary, Props: actor.PropsFromFunc(func(c actor.Context) {
					switch msg := c.Message().(type) {
					case string:
						panic(msg)
					case *actor.Stopped:
						time.Sleep(10 * time.Millisecond)
					}
				})}
				stop, _ := startTree(system, "news/reader", "top", supervisor.Props(supervisor.Spec{Children: []supervisor.Child{child}}))
				defer stop()
				system.Root.Send(system.NewLocalPID("top/child"), last)
				time.Sleep(after)
				if err := system.Root.RequestFuture(system.NewLocalPID("top/child"), topicBatch{}, time.Second/10).Wait(); !errors.Is(err, actor.ErrDeadLetter) {
					t.Errorf("%v after a %T: %v", after, last, err)
				}
			})
		}
	}
}

// runWithPubSub gives a test the function that delivers one event to a name.
func runWithPubSub(t *testing.T, test func(t *testing.T, system *actor.ActorSystem, deliver func(id string) future)) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		system.ProcessRegistry.Add(system.DeadLetter, "$pubsub-delivery")
		test(t, system, func(id string) future {
			return system.Root.RequestFuture(system.NewLocalPID(id), topicBatch{}, time.Minute)
		})
	})
}

func eventCounter(events *atomic.Int64, options ...actor.PropsOption) *actor.Props {
	return actor.PropsFromFunc(func(c actor.Context) {
		if _, is := c.Message().(int); is {
			events.Add(1)
		}
	}, options...)
}

// onMessage is a middleware that calls f before the actor gets a message of type T.
func onMessage[T any](f func(actor.ReceiverContext, *actor.MessageEnvelope)) actor.PropsOption {
	return actor.WithReceiverMiddleware(func(next actor.ReceiverFunc) actor.ReceiverFunc {
		return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
			if _, is := envelope.Message.(T); is {
				f(c, envelope)
			}
			next(c, envelope)
		}
	})
}

func TestAStoppedSubscribersNameIsFree(t *testing.T) {
	for _, isOrderly := range []bool{false, true} {
		runWithPubSub(t, func(t *testing.T, system *actor.ActorSystem, deliver func(string) future) {
			var events, lost atomic.Int64
			system.EventStream.Subscribe(func(event any) {
				if letter, is := event.(*actor.DeadLetterEvent); is && letter.Message == (topicBatch{}) {
					lost.Add(1)
				}
			})
			stop, _ := startTree(system, "news/reader", "top", actor.PropsFromFunc(func(c actor.Context) {
				departure.Of(app.From(c)).IsOrderly.Store(isOrderly)
			}))
			stop()
			for to, msg := range map[*actor.PID]any{system.NewLocalPID("top"): 1, actor.NewPID("elsewhere", "top"): topicBatch{}} {
				if err := system.Root.RequestFuture(to, msg, time.Minute).Wait(); !errors.Is(err, actor.ErrDeadLetter) {
					t.Errorf("a %T to %v: %v", msg, to, err)
				}
			}
			lost.Store(0)
			held := deliver("top")
			pid, err := system.Root.SpawnNamed(eventCounter(&events), "top")
			defer system.Root.Stop(pid)
			if err := errors.Join(err, held.Wait()); err != nil || events.Load() != 1 || lost.Load() != 0 {
				t.Errorf("%d events have arrived, and %d are dead letters: %v", events.Load(), lost.Load(), err)
			}
		})
	}
}

func TestATopicHearsOfNoDeadLetterAtTheEdgesOfARestart(t *testing.T) {
	runWithPubSub(t, func(t *testing.T, system *actor.ActorSystem, deliver func(string) future) {
		var events atomic.Int64
		answers := make(chan future, 4)
		afterName := onMessage[*actor.Stopped](func(actor.ReceiverContext, *actor.MessageEnvelope) { answers <- deliver("top/child") })
		beforeName := actor.WithMailbox(func() actor.Mailbox {
			answers <- deliver("top/child")
			return actor.Unbounded()()
		})
		top, _ := system.Root.SpawnNamed(supervisorAbove(eventCounter(&events, afterName, beforeName)), "top")
		<-answers // the first spawn has no predecessor
		actorstest.Sleep(time.Second)
		system.Root.Stop(system.NewLocalPID("top/child"))
		if err := errors.Join((<-answers).Wait(), (<-answers).Wait()); err != nil {
			t.Error(err)
		}
		system.Root.Stop(top)
		actorstest.Sleep(time.Minute)
	})
}

func TestATopicHearsOfNoDeadLetterWhenATreeLosesItsName(t *testing.T) {
	runWithPubSub(t, func(t *testing.T, system *actor.ActorSystem, deliver func(string) future) {
		answers := make(chan future, 1)
		stop, _ := startTree(system, "news/reader", "top", actor.PropsFromFunc(func(c actor.Context) {
			if _, stops := c.Message().(*actor.Stopping); stops {
				system.ProcessRegistry.Remove(c.Self()) // as Proto.Actor does just before Stopped, where no test can act
				answers <- deliver("top")
			}
		}))
		stop()
		if err := (<-answers).Wait(); err != nil {
			t.Error(err)
		}
	})
}

func TestAnEventThatAMailboxHasTakenIsNotDeliveredAgain(t *testing.T) {
	for _, panics := range []bool{false, true} {
		runWithPubSub(t, func(t *testing.T, system *actor.ActorSystem, deliver func(string) future) {
			var events atomic.Int64
			count := onMessage[int](func(actor.ReceiverContext, *actor.MessageEnvelope) {
				if events.Add(1) == 1 && panics {
					panic("a bad event")
				}
			})
			refuseEnd := onMessage[topicBatch](func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
				system.DeadLetter.SendUserMessage(c.Self(), envelope)
			})
			server := genserver.Props(func() genserver.Server {
				time.Sleep(time.Second / 10)
				return genserver.Defaults{}
			})
			top, _ := system.Root.SpawnNamed(supervisorAbove(server.Clone(count, refuseEnd, process.WithMailbox(actor.Unbounded()))), "top")
			defer system.Root.Stop(top)
			actorstest.Sleep(time.Second)
			if !panics {
				system.Root.Stop(system.NewLocalPID("top/child"))
				actorstest.Sleep(time.Second / 2)
			}
			err := deliver("top/child").Wait()
			actorstest.Sleep(time.Minute)
			if err != nil || events.Load() != 1 {
				t.Errorf("with a panic: %t; the event has arrived %d times: %v", panics, events.Load(), err)
			}
		})
	}
}

// future fits both supported versions of Proto.Actor: actor.Future is a struct in one, and an interface in the other.
type future interface{ Wait() error }
