package app_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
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

// A semaphoreMailbox has room for four of the user's messages. Unlike actor.Bounded, it lets virtual time pass while a sender waits.
type semaphoreMailbox struct {
	actor.Mailbox
	actor.MessageInvoker
	places chan struct{}
}

func semaphore() actor.Mailbox {
	return &semaphoreMailbox{Mailbox: actor.Unbounded()(), places: make(chan struct{}, 4)}
}

func (m *semaphoreMailbox) RegisterHandlers(to actor.MessageInvoker, d actor.Dispatcher) {
	m.MessageInvoker = to
	m.Mailbox.RegisterHandlers(m, d)
}

func (m *semaphoreMailbox) PostUserMessage(msg any) {
	m.places <- struct{}{}
	m.Mailbox.PostUserMessage(msg)
}

func (m *semaphoreMailbox) InvokeUserMessage(msg any) {
	<-m.places
	m.MessageInvoker.InvokeUserMessage(msg)
}

// A turnstile makes senders wait outside one of Proto.Actor's own mailboxes, while four of the user's messages are in it.
type turnstile chan struct{}

func (turnstile) MailboxStarted() {}
func (turnstile) MailboxEmpty()   {}

func (places turnstile) MessagePosted(msg any) {
	if isUsers(msg) {
		places <- struct{}{}
	}
}

func (places turnstile) MessageReceived(msg any) {
	if isUsers(msg) {
		<-places
	}
}

func isUsers(msg any) bool {
	switch actor.UnwrapEnvelopeMessage(msg).(type) {
	case int, *actor.Touch:
		return true
	}
	return false
}

func boundedMailboxes() map[string]actor.PropsOption {
	return map[string]actor.PropsOption{
		"the user's":    actor.WithMailbox(semaphore),
		"process":       process.WithMailbox(semaphore),
		"Proto.Actor's": actor.WithMailbox(func() actor.Mailbox { return actor.Unbounded(make(turnstile, 4))() }),
	}
}

// floodFirst sends the first actor of the Props a message, and then numbers, while it is being spawned.
func floodFirst(flood *sync.WaitGroup, first any) actor.PropsOption {
	var once sync.Once
	return actor.WithOnInit(func(c actor.Context) {
		once.Do(func() {
			system, self := c.ActorSystem(), c.Self()
			flood.Go(func() {
				system.Root.Send(self, first)
				for n := range 8 {
					system.Root.Send(self, n)
				}
			})
		})
		time.Sleep(time.Millisecond)
	})
}

func TestASupervisorDoesNotWaitAtItsChildsFullMailbox(t *testing.T) {
	for kind, option := range boundedMailboxes() {
		t.Run(kind, func(t *testing.T) {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				var flood sync.WaitGroup
				child := actor.PropsFromFunc(func(c actor.Context) {
					if msg, is := c.Message().(string); is {
						time.Sleep(time.Second)
						panic(msg)
					}
				}, option, floodFirst(&flood, "a bad message"))
				slowly := actor.WithSpawnMiddleware(func(next actor.SpawnFunc) actor.SpawnFunc {
					return func(s *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
						defer time.Sleep(time.Millisecond)
						return next(s, id, props, parent)
					}
				})
				_, err := process.StartWait(t.Context(), system.Root, supervisorAbove(child).Configure(slowly), "top")
				if !strings.Contains(fmt.Sprint(err), "a bad message") {
					t.Errorf("the start: %v", err)
				}
				flood.Wait()
			})
		})
	}
}

func TestStartWaitKeepsItsDeadlineAtAFullMailbox(t *testing.T) {
	for kind, option := range boundedMailboxes() {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var flood sync.WaitGroup
			began := time.Now()
			_, err := process.StartWait(t.Context(), system.Root, actor.PropsFromFunc(func(c actor.Context) {
				if _, starts := c.Message().(*actor.Started); starts {
					time.Sleep(time.Hour)
				}
			}, option, floodFirst(&flood, 0)), "top")
			if took := time.Since(began); !errors.Is(err, process.ErrTimeout) || took > time.Minute {
				t.Errorf("%s: %v after %v", kind, err, took)
			}
			actorstest.Sleep(time.Hour)
		})
	}
}

func TestAMailboxKeepsItsBoundAfterAFloodedSpawn(t *testing.T) {
	for kind, option := range boundedMailboxes() {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var flood sync.WaitGroup
			var handled atomic.Int64
			pid := system.Root.Spawn(actor.PropsFromFunc(func(c actor.Context) {
				if _, is := c.Message().(int); is {
					handled.Add(1)
					time.Sleep(time.Second)
				}
			}, option, process.WithPrimedMailbox(), floodFirst(&flood, 0)))
			for n := range 100 {
				system.Root.Send(pid, n)
			}
			flood.Wait()
			if waiting := 109 - handled.Load(); waiting > 5 {
				t.Errorf("%s: %d messages wait", kind, waiting)
			}
			system.Root.Stop(pid)
			actorstest.Sleep(time.Minute)
		})
	}
}

func TestASynchronousActorMayAnswerAnEarlyMessageWithOneToItself(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var latest atomic.Int64
		defer system.Root.Stop(system.Root.Spawn(actor.PropsFromFunc(func(c actor.Context) {
			if n, is := c.Message().(int); is && n < 10 {
				latest.Store(int64(n))
				c.Send(c.Self(), n+1)
			}
		}, process.WithMailbox(wrapped), actor.WithDispatcher(actor.NewSynchronizedDispatcher(10)),
			actor.WithOnInit(func(c actor.Context) { c.Send(c.Self(), 1) }))))
		actorstest.Sleep(time.Second)
		if n := latest.Load(); n != 9 {
			t.Errorf("the actor has counted to %d", n)
		}
	})
}

// A sender that has found the actor just before its end fills the queue afterwards.
func TestAPanicLeavesNoEmptyQueueSuspended(t *testing.T) {
	for kind, option := range boundedMailboxes() {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			stop, err := spawnWays()["supervised"](t, system, actor.PropsFromFunc(func(c actor.Context) {
				if msg, is := c.Message().(string); is {
					panic(msg)
				}
			}, option))
			if err != nil {
				t.Fatal(kind, err)
			}
			defer stop()
			pid := system.NewLocalPID("top/child")
			found, _ := system.ProcessRegistry.Get(pid)
			system.Root.Send(pid, "a bad message")
			actorstest.Sleep(time.Second)
			var sent atomic.Int64
			go func() {
				for n := range 10 {
					found.SendUserMessage(pid, n)
					sent.Add(1)
				}
			}()
			actorstest.Sleep(time.Second)
			if n := sent.Load(); n != 10 {
				t.Errorf("%s: the sender waits after %d messages", kind, n)
			}
		})
	}
}

func TestASynchronousActorIsIdleAfterStartWait(t *testing.T) {
	for kind, option := range boundedMailboxes() {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var handled atomic.Bool
			lingers := actor.WithSenderMiddleware(func(next actor.SenderFunc) actor.SenderFunc {
				return func(c actor.SenderContext, to *actor.PID, envelope *actor.MessageEnvelope) {
					next(c, to, envelope) // the answer to the Touch
					time.Sleep(time.Millisecond)
				}
			})
			pid, err := process.StartWait(t.Context(), system.Root, actor.PropsFromFunc(func(c actor.Context) {
				handled.Store(c.Message() == 1)
			}, option, lingers, actor.WithDispatcher(actor.NewSynchronizedDispatcher(10))), "top")
			if err != nil {
				t.Fatal(kind, err)
			}
			system.Root.Send(pid, 1)
			if !handled.Load() {
				t.Errorf("%s: Send has returned before the actor's turn", kind)
			}
			actorstest.Sleep(time.Second)
		})
	}
}
