package appctrl_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
	"weak"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A clerk is a top actor that notes the numbers that it gets, does deeds, and takes its time to stop.
type clerk struct {
	stopTakes time.Duration
	self      atomic.Pointer[actor.PID] // of the first incarnation

	mu            sync.Mutex
	handled, dead []int
}

func (c *clerk) Receive(ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case *actor.Started:
		c.self.CompareAndSwap(nil, ctx.Self())
	case *actor.Stopping:
		time.Sleep(c.stopTakes)
	case deed:
		msg(ctx)
	case int:
		c.mu.Lock()
		c.handled = append(c.handled, msg)
		c.mu.Unlock()
		if ctx.Sender() != nil {
			ctx.Respond(ctx.MessageHeader().Get("tenant"))
		}
	}
}

type clerkServer struct {
	genserver.Defaults
	*clerk
}

func (s clerkServer) Init(ctx *genserver.Context) error {
	s.self.CompareAndSwap(nil, ctx.Self())
	return nil
}

func (s clerkServer) HandleInfo(ctx *genserver.Context, _ any) genserver.Return {
	s.Receive(ctx)
	return genserver.NoReply()
}

func (s clerkServer) Terminate(*genserver.Context, error) { time.Sleep(s.stopTakes) }

// answeringClerk sees to its panics as Proto.Actor does.
type answeringClerk struct{ *clerk }

func (answeringClerk) AnswersCalls() {}

func (c *clerk) props(options ...actor.PropsOption) *actor.Props {
	return actor.PropsFromFunc(c.Receive, options...)
}

// tops are the kinds of top actor that keep their mail.
var tops = map[string]func(*clerk) func() app.App{
	"plain":   func(c *clerk) func() app.App { return app.Props("tree", c.props()) },
	"warm":    func(c *clerk) func() app.App { return app.Actor{Name: "tree", Props: c.props(), Warm: true}.New },
	"bounded": func(c *clerk) func() app.App { return app.Props("tree", c.props(actor.WithMailbox(actor.Bounded(64)))) },
	"priority": func(c *clerk) func() app.App {
		return app.Props("tree", c.props(actor.WithMailbox(actor.UnboundedPriority())))
	},
	"spawn function": func(c *clerk) func() app.App {
		return app.Props("tree", c.props(actor.WithSpawnFunc(actor.DefaultSpawner)))
	},
	"answerer": func(c *clerk) func() app.App {
		return app.Props("tree", actor.PropsFromProducer(func() actor.Actor { return answeringClerk{c} }))
	},
	"server": func(c *clerk) func() app.App {
		return app.Props("tree", genserver.Props(func() genserver.Server { return clerkServer{clerk: c} }))
	},
}

func panics(actor.Context) { panic("poison") }

// panicsBesideWork leaves a function of Go, so that the restart comes some time after the actor's end.
func panicsBesideWork(takes time.Duration) deed {
	return func(ctx actor.Context) {
		app.From(ctx).Go(func() error { time.Sleep(takes); return nil })
		panic("poison")
	}
}

func panicsAboveAHungChild(ctx actor.Context) {
	ctx.Spawn((&clerk{stopTakes: 2 * time.Minute}).props())
	panic("poison")
}

// failures end the top actor's instance, which restarts in place.
var failures = map[string]deed{
	"a panic":             panics,
	"a panic beside work": panicsBesideWork(time.Second / 2),
	"a panic in a continuation": func(ctx actor.Context) {
		ctx.ReenterAfter(actor.NewFuture(ctx.ActorSystem(), time.Millisecond), func(any, error) { panic("poison") })
		time.Sleep(2 * time.Millisecond)
	},
	"a panic beside a slow child": func(ctx actor.Context) {
		ctx.Spawn((&clerk{stopTakes: 300 * time.Millisecond}).props())
		panic("poison")
	},
	"Fail": func(ctx actor.Context) {
		app.From(ctx).Fail(errors.New("broken"))
		time.Sleep(time.Millisecond)
	},
	"its own stop": func(ctx actor.Context) { ctx.Stop(ctx.Self()) },
}

func after(pause time.Duration, d deed) deed {
	return func(ctx actor.Context) {
		time.Sleep(pause)
		d(ctx)
	}
}

func (c *clerk) watchDeadLetters(system *actor.ActorSystem) {
	system.EventStream.Subscribe(func(event any) {
		if letter, is := event.(*actor.DeadLetterEvent); is {
			if n, is := letter.Message.(int); is {
				c.mu.Lock()
				defer c.mu.Unlock()
				c.dead = append(c.dead, n)
			}
		}
	})
}

func (c *clerk) want(t *testing.T, scene string, handled, dead []int) {
	t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	if !slices.Equal(c.handled, handled) || !slices.Equal(c.dead, dead) {
		t.Errorf("%s: handled are %.300s, and dead letters %.300s", scene, fmt.Sprint(c.handled), fmt.Sprint(c.dead))
	}
}

func upTo(end int) (numbers []int) {
	for n := range end {
		numbers = append(numbers, n)
	}
	return numbers
}

func (s *stage) mail(msgs ...any) {
	for _, msg := range msgs {
		s.system.Root.Send(s.system.NewLocalPID("tree"), msg)
	}
}

func TestMailToThePIDOfATopActorOutlastsItsRestart(t *testing.T) {
	for kind, top := range tops {
		for failure, fail := range failures {
			c := &clerk{stopTakes: 2 * time.Second}
			byDefault(t, top(c), func(t *testing.T, s *stage) {
				c.watchDeadLetters(s.system)
				pids := []*actor.PID{c.self.Load(), s.system.NewLocalPID("tree")}
				s.mail(after(time.Second, fail), after(0, fail))
				for n := range 40 {
					s.system.Root.Send(pids[n%2], n)
					time.Sleep(170 * time.Millisecond)
				}
				c.want(t, kind+", "+failure, upTo(40), nil)
				if got := s.reported(); strings.Count(got, "starting active") != 3 || strings.Contains(got, "start:") {
					t.Errorf("%s, %s:\n%s", kind, failure, got)
				}
			})
		}
	}
}

func TestMailOutlastsSlowAndFailedStarts(t *testing.T) {
	for failing, wrap := range map[string]func(*clerk, func()) *actor.Props{
		"the producer": func(c *clerk, start func()) *actor.Props {
			return actor.PropsFromProducer(func() actor.Actor { start(); return c })
		},
		"Started": func(c *clerk, start func()) *actor.Props {
			return actor.PropsFromFunc(func(ctx actor.Context) {
				if _, starts := ctx.Message().(*actor.Started); starts {
					start()
				}
				c.Receive(ctx)
			})
		},
	} {
		var starts atomic.Int64
		c := &clerk{}
		byDefault(t, app.Props("tree", wrap(c, func() {
			n := starts.Add(1)
			if n > 1 {
				time.Sleep(2 * time.Second)
			}
			if n == 2 {
				panic("not yet")
			}
		})), func(t *testing.T, s *stage) {
			c.watchDeadLetters(s.system)
			s.mail(after(time.Second, panics))
			future := s.system.Root.RequestFuture(c.self.Load(), 0, time.Minute)
			for n := 1; n < 40; n++ {
				s.mail(n)
				time.Sleep(170 * time.Millisecond)
			}
			c.want(t, failing, upTo(40), nil)
			if err := future.Wait(); err != nil {
				t.Errorf("%s: %v", failing, err)
			}
		})
	}
}

func TestARestartReplaysTheStashFirst(t *testing.T) {
	for failure, fail := range failures {
		var starts atomic.Int64
		c := &clerk{}
		byDefault(t, app.Props("tree", actor.PropsFromFunc(func(ctx actor.Context) {
			if _, isStart := ctx.Message().(*actor.Started); isStart {
				starts.Add(1)
			}
			if n, is := ctx.Message().(int); is && n < 2 && starts.Load() == 1 {
				ctx.Stash()
				return
			}
			c.Receive(ctx)
		})), func(t *testing.T, s *stage) {
			s.mail(1, 0, after(time.Second, fail), 2, 3) // Proto.Actor's stash is a stack
			time.Sleep(time.Minute)
			c.want(t, failure, upTo(4), nil)
		})
	}
}

func TestKeptMailHasItsSenderAndHeaderAndIsUnpackedOnce(t *testing.T) {
	c := &clerk{}
	byDefault(t, tops["plain"](c), func(t *testing.T, s *stage) {
		s.mail(after(time.Second, panicsBesideWork(time.Second/2)), batch{0, 1})
		time.Sleep(1200 * time.Millisecond)
		future := actor.NewFuture(s.system, time.Minute)
		s.mail(&actor.MessageEnvelope{Header: map[string]string{"tenant": "acme"}, Message: 2, Sender: future.PID()})
		delivered := s.system.Root.RequestFuture(c.self.Load(), events{batch{3, 4}}, time.Second)
		_, refusal := process.Call[any](t.Context(), s.system, c.self.Load(), 5)
		if tenant, err := future.Result(); tenant != "acme" || errors.Join(err, delivered.Wait()) != nil || !errors.Is(refusal, process.ErrNoProc) {
			t.Errorf("the future: %v, %v; the delivery: %v; the call: %v", tenant, err, delivered.Wait(), refusal)
		}
		synctest.Wait()
		c.want(t, "", upTo(5), nil)
	})
}

type batch []any

func (b batch) GetMessages() []any { return b }

// events look like a delivery of PubSub.
type events struct{ batch }

func (events) GetAutoResponse(actor.Context) any { return "delivered" }

func TestKeptMailBecomesDeadLettersWithoutARestart(t *testing.T) {
	slowly := after(time.Second, panicsBesideWork(2*time.Second))
	for ending, e := range map[string]struct {
		first []any
		then  func(*stage)
	}{
		"too many panics":    {[]any{slowly, slowly, slowly}, func(*stage) {}},
		"a hang":             {[]any{after(2*time.Minute, panics)}, func(*stage) {}},
		"a child that hangs": {[]any{after(time.Second, panicsAboveAHungChild)}, func(*stage) {}},
		"a standby's role":   {[]any{slowly}, func(s *stage) { s.tell(appctrl.Goal{Want: appctrl.Standby, Epoch: 3}) }},
		"another epoch":      {[]any{slowly}, func(s *stage) { s.tell(s.active(3)) }},
		"the lease":          {[]any{slowly}, func(s *stage) { s.lease.Lapse() }},
		"the member's stop":  {[]any{slowly}, func(s *stage) { s.tell(appctrl.Shutdown{}) }},
		"the controller end": {[]any{slowly}, func(s *stage) { s.system.Root.Stop(s.pid); synctest.Wait(); s.system.Root.Stop(s.pid) }},
	} {
		for _, kind := range []string{"plain", "warm", "server"} {
			c := &clerk{stopTakes: time.Second}
			byDefault(t, tops[kind](c), func(t *testing.T, s *stage) {
				c.watchDeadLetters(s.system)
				former, _ := s.system.ProcessRegistry.GetLocal("tree")
				s.mail(append(e.first, 0, 1, 2)...)
				time.Sleep(2500 * time.Millisecond)
				e.then(s)
				time.Sleep(3 * time.Minute)
				c.want(t, kind+", "+ending, nil, upTo(3))
				holder, isTaken := s.system.ProcessRegistry.GetLocal("tree")
				if runs := strings.HasSuffix(s.reported(), "e3"); holder == former || isTaken && !runs {
					t.Errorf("%s, %s: the name is not free:\n%s", kind, ending, s.reported())
				}
			})
		}
	}
}

func TestAStopDoesNotWaitForAFutureToItsOwnActor(t *testing.T) {
	c := &clerk{}
	byDefault(t, tops["plain"](c), func(t *testing.T, s *stage) {
		c.watchDeadLetters(s.system)
		s.mail(after(time.Second, func(ctx actor.Context) {
			app.From(ctx).Go(func() error {
				for range 3 {
					_ = s.system.Root.RequestFuture(c.self.Load(), -1, time.Minute).Wait()
				}
				return nil
			})
			panic("poison")
		}), 0)
		time.Sleep(2100 * time.Millisecond)
		c.want(t, "", upTo(1), []int{-1, -1, -1})
	})
}

func TestAStartDoesNotWaitForKeptMail(t *testing.T) {
	for kind, top := range tops {
		c := &clerk{}
		byDefault(t, top(c), func(t *testing.T, s *stage) {
			s.mail(after(time.Second, panics))
			for n := range 25 {
				s.mail(after(time.Second, func(actor.Context) {}), n)
			}
			time.Sleep(1100 * time.Millisecond)
			if got := s.reported(); !strings.HasSuffix(got, "running active e2") {
				t.Errorf("%s:\n%s", kind, got)
			}
			if got := s.quiescesIn(t, 25*time.Second); strings.Contains(got, "dropped") { // a planned stop finishes the mail
				t.Errorf("%s:\n%s", kind, got)
			}
			c.want(t, kind, upTo(25), nil)
		})
	}
}

func TestAWarmStandbyKeepsItsMailToo(t *testing.T) {
	c := &clerk{stopTakes: time.Second}
	onStage(t, func(*stage) app.App { return tops["warm"](c)() }, func(t *testing.T, s *stage) {
		s.tell(appctrl.Goal{Want: appctrl.Standby, Epoch: 1})
		s.mail(after(time.Second, panics), 0, 1)
		time.Sleep(time.Minute)
		c.want(t, "", upTo(2), nil)
	})
}

func TestAnotherGroupDoesNotTakeAKeptName(t *testing.T) {
	c := &clerk{}
	byDefault(t, tops["plain"](c), func(t *testing.T, s *stage) {
		s.mail(panicsBesideWork(2*time.Second), 0)
		for _, when := range []string{"during the restart", "after it"} {
			time.Sleep(1500 * time.Millisecond)
			other := &clerk{}
			_, stop, err := s.startTree(other.props(), app.Start{}, 0)
			if _, _ = stop(); err != nil || other.self.Load().GetId() != "tree@g" {
				t.Errorf("%s: %v, %v", when, other.self.Load(), err)
			}
		}
		c.want(t, "", upTo(1), nil)
	})
}

func TestMailThatComesDuringARestartIsBounded(t *testing.T) {
	type heavy struct{ load []byte }
	var handled atomic.Int64
	byDefault(t, app.Props("tree", actor.PropsFromFunc(func(ctx actor.Context) {
		if _, is := ctx.Message().(heavy); is {
			handled.Add(1)
		}
		doer(ctx)
	})), func(t *testing.T, s *stage) {
		msg := heavy{make([]byte, 32<<20)} // all messages share the bytes
		many := slices.Repeat([]any{msg}, 1<<15)
		s.mail(after(time.Second, panicsBesideWork(2*time.Second)))
		s.mail(many...)
		time.Sleep(2 * time.Second)
		s.mail(many...)
		time.Sleep(time.Minute)
		if later := int(handled.Load()) - len(many); later <= 0 || later >= len(many) {
			t.Errorf("beyond the mailbox, %d of %d messages are handled", later, len(many))
		}
	})
}

func TestSeededMailOutlastsSeededFailures(t *testing.T) {
	kinds, ways := slices.Sorted(maps.Keys(tops)), slices.Sorted(maps.Keys(failures))
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 1))
		pause := func() time.Duration { return time.Duration(random.IntN(3)*random.IntN(300)) * time.Millisecond }
		c, kind := &clerk{stopTakes: pause()}, kinds[random.IntN(len(kinds))]
		byDefault(t, tops[kind](c), func(t *testing.T, s *stage) {
			c.watchDeadLetters(s.system)
			pids := []*actor.PID{c.self.Load(), s.system.NewLocalPID("tree")}
			for n := range 25 {
				if random.IntN(5) == 0 {
					s.mail(after(pause(), failures[ways[random.IntN(len(ways))]]))
				}
				s.system.Root.Send(pids[random.IntN(2)], n)
				time.Sleep(pause() + time.Microsecond)
			}
			time.Sleep(time.Minute)
			c.want(t, fmt.Sprint("seed ", seed, ", ", kind), upTo(25), nil)
		}, func(cfg *appctrl.Config) { cfg.Limits.MaxRestarts = 100 })
	}
}

// The senders run in real time, so that they meet each step of a restart.
func TestAFloodOfMailKeepsItsOrderThroughRestarts(t *testing.T) {
	type numbered struct{ sender, number int }
	const senders, each, panicEvery = 4, 30_000, 500
	for kind, wrap := range map[string]func(actor.ReceiveFunc) *actor.Props{
		"plain": func(f actor.ReceiveFunc) *actor.Props { return actor.PropsFromFunc(f) },
		"bounded": func(f actor.ReceiveFunc) *actor.Props {
			return actor.PropsFromFunc(f, actor.WithMailbox(actor.Bounded(64)))
		},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		system, held := actorstest.System(), lease.New(func() time.Duration { return 0 }, time.Hour)
		var next [senders]atomic.Int64
		var faults atomic.Int64
		selves := make(chan *actor.PID, 1)
		controller := appctrl.Spawn(system.Root, appctrl.Config{
			Instance: "pair/switch", Lease: held, Limits: appctrl.Limits{MaxRestarts: 1 << 20},
			App: app.Props("tree", wrap(func(c actor.Context) {
				switch msg := c.Message().(type) {
				case *actor.Started:
					select {
					case selves <- c.Self():
					default:
					}
				case numbered:
					if next[msg.sender].Swap(int64(msg.number)+1) != int64(msg.number) {
						faults.Add(1)
					}
					if msg.number%panicEvery == panicEvery/2 {
						panic("poison")
					}
				}
			})),
		})
		system.Root.Send(controller, appctrl.Goal{Want: appctrl.Active, Epoch: 1, Term: held.Extend(time.Now(), time.Now().Add(time.Hour))})
		pids := []*actor.PID{<-selves, system.NewLocalPID("tree")}
		var all sync.WaitGroup
		for sender := range senders {
			all.Go(func() {
				for n := range each {
					system.Root.Send(pids[sender%2], numbered{sender, n})
					for int64(n)-next[sender].Load() > panicEvery && ctx.Err() == nil {
						runtime.Gosched()
					}
				}
				for next[sender].Load() < each && ctx.Err() == nil {
					time.Sleep(time.Millisecond)
				}
			})
		}
		all.Wait()
		if faults.Load() > 0 || ctx.Err() != nil {
			t.Errorf("%s: %d messages are out of order; %v", kind, faults.Load(), ctx.Err())
		}
		cancel()
		_ = system.Root.StopFuture(controller).Wait()
	}
}

func TestAPlannedStopKeepsNoMail(t *testing.T) {
	c := &clerk{}
	byDefault(t, tops["plain"](c), func(t *testing.T, s *stage) {
		s.mail(deed(func(ctx actor.Context) { ctx.Spawn((&clerk{stopTakes: 10 * time.Second}).props()) }))
		s.tell(quiesce)
		time.Sleep(5 * time.Second)
		if err := s.system.Root.RequestFuture(c.self.Load(), 0, time.Millisecond).Wait(); !errors.Is(err, actor.ErrDeadLetter) {
			t.Error(err)
		}
	})
}

func TestTheMailOfAnAbandonedStandbyBecomesDeadLetters(t *testing.T) {
	c := &clerk{}
	byDefault(t, tops["warm"](c), func(t *testing.T, s *stage) {
		c.watchDeadLetters(s.system)
		s.tell(appctrl.Goal{Want: appctrl.Standby, Epoch: 3})
		time.Sleep(time.Second)
		s.mail(after(time.Second, panicsAboveAHungChild), 0, 1)
		time.Sleep(time.Minute)
		s.mail(after(time.Second, panics), 2)
		time.Sleep(5 * time.Second)
		c.want(t, s.reported(), []int{2}, upTo(2))
	})
}

func TestAnActorThatHasPanickedGetsNoMoreKeptMail(t *testing.T) {
	c := &clerk{}
	byDefault(t, tops["plain"](c), func(t *testing.T, s *stage) {
		var failed, next *app.Context
		s.mail(after(time.Second, panics), deed(func(ctx actor.Context) {
			failed = app.From(ctx)
			failures["a panic in a continuation"](ctx)
		}), deed(func(ctx actor.Context) { next = app.From(ctx) }), 0)
		time.Sleep(time.Minute)
		if c.want(t, "", upTo(1), nil); next == failed {
			t.Error("the actor has handled a message after its panic")
		}
	})
}

func TestKeptMailDoesNotKeepAMachineFromBecomingReady(t *testing.T) {
	c := &clerk{}
	byDefault(t, app.Props("tree", process.Props(func(ctx actor.Context) process.Machine[struct{}, any, any] {
		isReady := false
		ctx.Send(ctx.Self(), deed(func(actor.Context) { isReady = true }))
		return process.Machine[struct{}, any, any]{
			Lift:    func(ctx actor.Context) (any, bool) { c.Receive(ctx); return nil, false },
			Step:    func(s struct{}, _ any) (struct{}, []any) { return s, nil },
			Perform: func(actor.Context, any) {},
			Ready:   func() bool { return isReady },
		}
	})), func(t *testing.T, s *stage) {
		s.mail(after(time.Second, panics), 0)
		time.Sleep(2 * time.Second)
		c.want(t, s.reported(), upTo(1), nil)
	})
}

func TestWhatAnActorSendsItselfAtItsStartPrecedesKeptMail(t *testing.T) {
	c := &clerk{}
	byDefault(t, app.Props("tree", actor.PropsFromFunc(func(ctx actor.Context) {
		if _, starts := ctx.Message().(*actor.Started); starts && app.StartOf(ctx).Kind == app.Restart {
			self := ctx.Self()
			ctx.Send(self, 0)
			go ctx.ActorSystem().Root.Send(self, 3) // this sender may have sent kept mail too
			time.Sleep(time.Second)
			ctx.Send(self, 1)
		}
		c.Receive(ctx)
	})), func(t *testing.T, s *stage) {
		s.mail(after(time.Second, panics), 2)
		time.Sleep(time.Minute)
		c.want(t, "", upTo(4), nil)
	})
}

func TestARestartedActorDoesNotKeepItsPredecessor(t *testing.T) {
	for kind, options := range map[string][]actor.PropsOption{"plain": nil, "spawn function": {actor.WithSpawnFunc(actor.DefaultSpawner)}} {
		made := make(chan weak.Pointer[clerk], 4)
		byDefault(t, app.Props("tree", actor.PropsFromProducer(func() actor.Actor {
			c := &clerk{}
			made <- weak.Make(c)
			return c
		}, options...)), func(t *testing.T, s *stage) {
			for range 3 {
				s.mail(after(time.Second, panics), 0)
				time.Sleep(time.Minute)
			}
			runtime.GC()
			if len(made) != 4 {
				t.Errorf("%s: %d actors were made", kind, len(made))
				return
			}
			<-made
			if second, third := <-made, <-made; second.Value() != nil || third.Value() != nil {
				t.Errorf("%s: an actor that has ended is in memory", kind)
			}
		})
	}
}

func TestAPanicInAPlannedStopCountsTheMailBehindIt(t *testing.T) {
	for _, kind := range []string{"plain", "server"} {
		for _, panicsAfter := range []time.Duration{time.Second / 2, 3 * time.Second} {
			byDefault(t, tops[kind](&clerk{}), func(t *testing.T, s *stage) {
				s.mail(after(panicsAfter, panics))
				for n := range 1500 {
					s.mail(n)
				}
				if got := s.quiescesIn(t, 5*time.Second); !strings.Contains(got, "1500 messages") {
					t.Errorf("%s, after %v:\n%s", kind, panicsAfter, got)
				}
			})
		}
	}
}
