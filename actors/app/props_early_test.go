package app_test

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A spawnWay has gendac spawn the Props.
type spawnWay func(t *testing.T, system *actor.ActorSystem, props *actor.Props) (stop func(), err error)

func spawnWays() map[string]spawnWay {
	alone := func(props *actor.Props) *actor.Props { return props }
	monitorAbove := func(child *actor.Props) *actor.Props {
		return actor.PropsFromFunc(func(c actor.Context) {
			if _, starts := c.Message().(*actor.Started); starts {
				_, _, _ = process.SpawnMonitor(c, child, "child")
			}
		})
	}
	byStartWait := func(above func(*actor.Props) *actor.Props) spawnWay {
		return func(t *testing.T, system *actor.ActorSystem, props *actor.Props) (func(), error) {
			top, err := process.StartWait(t.Context(), system.Root, above(props), "top")
			return func() { system.Root.Stop(top) }, err
		}
	}
	inTree := func(above func(*actor.Props) *actor.Props) spawnWay {
		return func(_ *testing.T, system *actor.ActorSystem, props *actor.Props) (func(), error) {
			return startTree(system, "news/reader", "top", above(props))
		}
	}
	return map[string]spawnWay{
		"StartWait":            byStartWait(alone),
		"SpawnMonitor":         byStartWait(monitorAbove),
		"supervised":           byStartWait(supervisorAbove),
		"top of a tree":        inTree(alone),
		"child in a tree":      inTree(plainAbove),
		"supervised in a tree": inTree(supervisorAbove),
	}
}

func wrapped() actor.Mailbox { return struct{ actor.Mailbox }{actor.Unbounded()()} }

// A channelMailbox has one queue for all messages, and a goroutine in place of the dispatcher.
type channelMailbox chan func(actor.MessageInvoker)

func (m channelMailbox) PostUserMessage(msg any) {
	m <- func(to actor.MessageInvoker) { to.InvokeUserMessage(msg) }
}

func (m channelMailbox) PostSystemMessage(msg any) {
	m <- func(to actor.MessageInvoker) { to.InvokeSystemMessage(msg) }
}

func (m channelMailbox) RegisterHandlers(to actor.MessageInvoker, _ actor.Dispatcher) {
	go func() {
		for {
			select {
			case invoke := <-m:
				invoke(to)
			case <-time.After(time.Minute):
				return
			}
		}
	}()
}

func (channelMailbox) Start()                  {}
func (m channelMailbox) UserMessageCount() int { return len(m) }

// Proto.Actor calls OnInit when the actor has its name, and its mailbox has no dispatcher yet.
func TestAMessageThatMeetsASpawnFollowsStarted(t *testing.T) {
	for way, spawn := range spawnWays() {
		for kind, option := range map[string]actor.PropsOption{
			"default":      func(*actor.Props) {},
			"lock-free":    actor.WithMailbox(actor.UnboundedLockfree()),
			"priority":     actor.WithMailbox(actor.UnboundedPriority()),
			"bounded":      actor.WithMailbox(actor.Bounded(8)),
			"synchronized": actor.WithDispatcher(actor.NewSynchronizedDispatcher(10)),
			"the user's":   process.WithMailbox(wrapped),
			"wrapped":      actor.WithMailbox(wrapped),
			"a channel":    actor.WithMailbox(func() actor.Mailbox { return make(channelMailbox, 100) }),
			"the user's, synchronized": func(p *actor.Props) {
				p.Configure(process.WithMailbox(wrapped), actor.WithDispatcher(actor.NewSynchronizedDispatcher(10)))
			},
		} {
			t.Run(way+", "+kind, func(t *testing.T) {
				actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
					sendEarly := actor.WithOnInit(func(c actor.Context) {
						name := system.NewLocalPID(c.Self().GetId())
						go func() {
							system.Root.Send(name, 1)
							system.Root.Send(name, 2)
						}()
						time.Sleep(time.Millisecond)
					})
					defer actorstest.Sleep(2 * time.Minute) // until a channelMailbox has ended
					var got []string
					stop, err := spawn(t, system, actor.PropsFromFunc(func(c actor.Context) {
						switch msg := c.Message().(type) {
						case *actor.Started:
							got = append(got, "Started")
							c.Send(c.Self(), 3)
						case int:
							got = append(got, fmt.Sprint(msg))
						}
					}, option, sendEarly))
					if err != nil {
						t.Fatal(err)
					}
					defer stop()
					actorstest.Sleep(time.Second)
					if !slices.Equal(got, []string{"Started", "1", "2", "3"}) {
						t.Errorf("the actor has got %v", got)
					}
				})
			})
		}
	}
}

// An inlineMailbox runs its actor in the sender's goroutine.
type inlineMailbox struct {
	actor.Mailbox
	mu sync.Mutex
	to actor.MessageInvoker
}

func (m *inlineMailbox) RegisterHandlers(to actor.MessageInvoker, _ actor.Dispatcher) { m.to = to }

func (m *inlineMailbox) PostUserMessage(msg any) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.to.InvokeUserMessage(msg)
}

func (m *inlineMailbox) PostSystemMessage(msg any) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.to.InvokeSystemMessage(msg)
}

func TestOnInitMaySendMoreThanAMailboxHolds(t *testing.T) {
	for name, option := range map[string]actor.PropsOption{
		"bounded": process.WithMailbox(actor.Bounded(4)),
		"inline":  actor.WithMailbox(func() actor.Mailbox { return &inlineMailbox{Mailbox: wrapped()} }),
	} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var got []int
			pid, err := process.StartWait(t.Context(), system.Root, actor.PropsFromFunc(func(c actor.Context) {
				if n, is := c.Message().(int); is {
					got = append(got, n)
				}
			}, option, actor.WithOnInit(func(c actor.Context) {
				for n := range 10 {
					c.Send(c.Self(), n)
				}
			})), "top")
			if err != nil || len(got) != 10 || !slices.IsSorted(got) {
				t.Fatalf("%s: the actor has got %v, and the start %v", name, got, err)
			}
			system.Root.Stop(pid)
		})
	}
}

func TestASynchronousActorHandlesItsOwnMessagesWithinItsSpawn(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		began := time.Now()
		defer system.Root.Stop(system.Root.Spawn(actor.PropsFromFunc(func(c actor.Context) {
			switch msg := c.Message().(type) {
			case *actor.Started:
				c.Send(c.Self(), time.Second)
			case time.Duration:
				time.Sleep(msg)
			}
		}, process.WithMailbox(wrapped), actor.WithDispatcher(actor.NewSynchronizedDispatcher(10)))))
		if took := time.Since(began); took != time.Second {
			t.Errorf("the spawn has taken %v", took)
		}
	})
}

// The flood begins during the spawn, and the actor is stopped in the middle of it.
func TestAFullChannelSlowsItsSenderAndBlocksNeitherSpawnNorStop(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		queue, began := make(channelMailbox, 4), time.Now()
		pid := system.Root.Spawn(actor.PropsFromFunc(func(actor.Context) { time.Sleep(time.Millisecond) },
			actor.WithMailbox(func() actor.Mailbox { return queue }), process.WithPrimedMailbox(), actor.WithOnInit(func(c actor.Context) {
				for n := range 10 {
					c.Send(c.Self(), n)
				}
			})))
		spawning := time.Since(began)
		for n := range 5000 {
			system.Root.Send(pid, n)
		}
		sending := time.Since(began)
		system.Root.Stop(pid)
		actorstest.Sleep(2 * time.Minute)
		if spawning > 0 || sending < 2*time.Second || len(queue) > 0 {
			t.Errorf("the spawn has taken %v, the sends %v, and %d messages are left", spawning, sending, len(queue))
		}
	})
}

// A sender waits at a full queue by spinning, which would hold up virtual time. So the test looks whether the queue is emptied.
func TestAPanicLeavesNoBoundedQueueFull(t *testing.T) {
	for name, with := range map[string]func(actor.MailboxProducer) actor.PropsOption{
		"actor":   actor.WithMailbox,
		"process": process.WithMailbox,
		"wrapped": func(produce actor.MailboxProducer) actor.PropsOption {
			return actor.WithMailbox(func() actor.Mailbox { return struct{ actor.Mailbox }{produce()} })
		},
	} {
		t.Run(name, func(t *testing.T) { panicWithABacklog(t, with) })
	}
}

func panicWithABacklog(t *testing.T, withMailbox func(actor.MailboxProducer) actor.PropsOption) {
	for way, spawn := range spawnWays() {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			mailboxes := make(chan actor.Mailbox, 10)
			var self atomic.Pointer[actor.PID]
			stop, err := spawn(t, system, actor.PropsFromFunc(func(c actor.Context) {
				self.CompareAndSwap(nil, c.Self())
				if msg, is := c.Message().(string); is {
					for i := range 4 {
						c.Send(c.Self(), i)
					}
					panic(msg)
				}
			}, withMailbox(func() actor.Mailbox {
				m := actor.Bounded(8)()
				mailboxes <- m
				return m
			})))
			if err != nil {
				t.Fatal(err)
			}
			defer stop()
			actorstest.Sleep(time.Second)
			system.Root.Send(self.Load(), "a bad message")
			actorstest.Sleep(time.Second)
			if n := (<-mailboxes).UserMessageCount(); n != 0 {
				t.Errorf("%s: %d messages stay in the queue", way, n)
			}
		})
	}
}

func TestASpawnThatFailsLeavesItsMailboxAlone(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		kept := actor.Unbounded()()
		props := actor.PropsFromFunc(func(actor.Context) {}, actor.WithMailbox(func() actor.Mailbox { return kept }))
		pid, _ := process.StartWait(t.Context(), system.Root, props, "top")
		defer system.Root.Stop(pid)
		actorstest.Sleep(time.Second)
		if _, err := process.StartWait(t.Context(), system.Root, props, "top"); !errors.Is(err, actor.ErrNameExists) {
			t.Errorf("the second spawn: %v", err)
		}
		if err := process.Touch(t.Context(), system, pid); err != nil {
			t.Error(err)
		}
	})
}
