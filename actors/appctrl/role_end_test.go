package appctrl_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
)

// infoServer is a behaviour that passes its messages to a function.
type infoServer struct {
	genserver.Defaults
	handle func(any)
	end    func(actor.Context)
}

func (s infoServer) HandleInfo(_ *genserver.Context, msg any) genserver.Return {
	s.handle(msg)
	return genserver.NoReply()
}

func (s infoServer) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	s.handle(req)
	return genserver.Reply("done")
}

func (s infoServer) Terminate(ctx *genserver.Context, _ error) {
	if s.end != nil {
		s.end(ctx)
	}
}

// frontsOf returns each kind of application whose messages a function can handle.
func frontsOf(handle func(any)) map[string]func() app.App {
	plain := actor.PropsFromFunc(func(ctx actor.Context) {
		switch ctx.Message().(type) {
		case int, string:
			handle(ctx.Message())
			if ctx.Sender() != nil {
				ctx.Respond("done")
			}
		}
	})
	receiver := checkedPlay{&play{receive: func(_ *app.Context, msg any) {
		if call, is := msg.(*process.Request); is {
			handle(call.Body)
			process.Respond(call.From, "done", nil)
			return
		}
		handle(msg)
	}}}
	return map[string]func() app.App{
		"top":     app.Props("", plain),
		"bounded": app.Props("", plain.Clone(actor.WithMailbox(actor.Bounded(256)))),
		"server":  app.Props("", genserver.Props(func() genserver.Server { return infoServer{handle: handle} })),
		"limited": app.Props("", genserver.Props(func() genserver.Server { return infoServer{handle: handle} }, genserver.WithQueue(1000))),
		"callee":  app.Props("", plainParent(app.TakesCalls(plain))),
		"app.App": func() app.App { return receiver },
	}
}

func TestWhatWaitsReachesTheNextInstanceHoweverARoleEnds(t *testing.T) {
	const sent = 100
	for ending, c := range map[string]struct {
		first func()
		then  func(*stage)
		moves bool
	}{
		"a panic":                                {first: func() { time.Sleep(time.Second); panic("poison") }},
		"a hang":                                 {first: func() { time.Sleep(2 * time.Minute) }, moves: true},
		"a move":                                 {first: func() { time.Sleep(3 * time.Second) }, then: func(s *stage) { s.tell(quiesce) }, moves: true},
		"the lease, before the controller hears": {first: func() { time.Sleep(3 * time.Second) }, then: func(s *stage) { s.lease.Lapse() }, moves: true},
		"the lease":                              {first: func() { time.Sleep(3 * time.Second) }, then: func(s *stage) { s.lease.Lapse(); s.tell(appctrl.Lapsed{Term: s.term}) }, moves: true},
	} {
		var mu sync.Mutex
		var handled []any
		for kind, newApp := range frontsOf(func(msg any) {
			mu.Lock()
			handled = append(handled, msg)
			mu.Unlock()
			if msg == 0 {
				c.first()
			}
		}) {
			byDefault(t, newApp, func(t *testing.T, s *stage) {
				source := moving{fixed{address: s.system.Address()}, new(atomic.Uint64)}
				source.present.Store(2)
				routers := &active.Routers{}
				defer routers.Close()
				target := active.New(s.system, "pair/switch", source, routers)
				var want []any
				send := func(from, to int) {
					for n := from; n < to; n++ {
						s.system.Root.Send(target.Router(), n)
						want = append(want, n)
					}
				}
				send(0, sent/2)
				called := callWithin(target, "call", time.Minute)
				if c.then != nil {
					c.then(s)
				}
				time.Sleep(1001 * time.Millisecond)
				send(sent/2, sent)
				time.Sleep(45 * time.Second)
				if c.moves {
					s.term = s.lease.Extend(time.Now(), time.Now().Add(time.Hour))
					source.present.Store(3)
					s.tell(s.active(3))
				}
				err := <-called
				time.Sleep(3 * time.Minute)
				mu.Lock()
				defer mu.Unlock()
				numbers := slices.DeleteFunc(slices.Clone(handled), func(msg any) bool { return msg == "call" })
				if err != nil || !slices.Equal(numbers, want) || len(handled) != sent+1 {
					t.Errorf("%s, %s: the call: %v; handled: %v\n%s", ending, kind, err, handled, s.reported())
				}
				handled = nil
			})
		}
	}
}

func TestAMessageWithoutAWayBackOutlastsThePanicOfAnActor(t *testing.T) {
	var handled atomic.Int64
	for kind, newApp := range frontsOf(func(msg any) {
		if msg == 0 {
			time.Sleep(time.Second)
			panic("poison")
		}
		handled.Add(1)
	}) {
		handled.Store(0)
		byDefault(t, newApp, func(t *testing.T, s *stage) {
			var dead atomic.Int64
			s.system.EventStream.Subscribe(func(ev any) {
				if letter, is := ev.(*actor.DeadLetterEvent); is && letter.Message == 1 {
					dead.Add(1)
				}
			})
			for _, n := range []int{0, 1, 1, 1} {
				_ = s.target(2).Send(n)
			}
			want := int64(3)
			if kind == "app.App" { // it is no actor
				want = 0
			}
			if time.Sleep(10 * time.Second); handled.Load() != want || dead.Load() != 3-want {
				t.Errorf("%s: %d are handled, and %d are dead letters", kind, handled.Load(), dead.Load())
			}
		})
	}
}

func TestOpenCallsGetTheirGraceAndEndWithTheInstance(t *testing.T) {
	answerLater := func(role *app.Context, after time.Duration, answer func()) {
		role.Go(func() error {
			select {
			case <-role.Done():
			case <-time.After(after):
				answer()
			}
			return nil
		})
	}
	tree := actor.PropsFromFunc(func(ctx actor.Context) {
		if after, is := ctx.Message().(time.Duration); is {
			root, sender := ctx.ActorSystem().Root, ctx.Sender()
			answerLater(app.From(ctx), after, func() { root.Send(sender, "done") })
		}
	})
	plain := &play{receive: func(role *app.Context, msg any) {
		call := msg.(*process.Request)
		answerLater(role, call.Body.(time.Duration), func() { process.Respond(call.From, "done", nil) })
	}}
	for kind, newApp := range map[string]func() app.App{"tree": app.Props("", tree), "app.App": plain.instance} {
		for _, c := range []struct {
			grace, answers, ends time.Duration
			want                 error
		}{
			{0, 5 * time.Second, 5 * time.Second, nil},
			{0, time.Hour, 6 * time.Second, active.ErrUncertain},
			{40 * time.Second, 35 * time.Second, 35 * time.Second, nil},
			{100 * time.Millisecond, 5 * time.Second, 100 * time.Millisecond, active.ErrUncertain},
		} {
			byDefault(t, newApp, func(t *testing.T, s *stage) {
				called := s.callAside(c.answers)
				began := time.Now()
				s.tell(quiesce)
				if err, took := <-called, time.Since(began); !errors.Is(err, c.want) || took < c.ends || took > c.ends+time.Millisecond {
					t.Errorf("%s, %+v: %v after %v", kind, c, err, took)
				}
				time.Sleep(10 * time.Millisecond)
				s.hasReported(t, "quiesced")
			}, func(cfg *appctrl.Config) { cfg.Limits.CallGrace = c.grace })
		}
	}
}

func TestAJobMayCallTheTopActorDuringADrain(t *testing.T) {
	var answered atomic.Int64
	byDefault(t, app.Props("tree", actor.PropsFromFunc(doer)), func(t *testing.T, s *stage) {
		s.do(2, func(ctx actor.Context) {
			worker := ctx.Spawn(actor.PropsFromFunc(doer))
			for range 5 {
				ctx.Send(worker, deed(func(ctx actor.Context) {
					time.Sleep(time.Second)
					if _, err := process.Call[uint64](app.From(ctx), s.system, ctx.Parent(), job("epoch")); err == nil {
						answered.Add(1)
					}
				}))
			}
		})
		if s.quiescesIn(t, 5*time.Second); answered.Load() != 5 {
			t.Errorf("%d calls are answered", answered.Load())
		}
	})
}

func TestAPlainApplicationFinishesWhatWasSentToItOrCountsIt(t *testing.T) {
	for sent, loss := range map[int]string{20: "", 40: "9 messages"} {
		var done atomic.Int64
		slow := &play{receive: func(*app.Context, any) {
			done.Add(1)
			time.Sleep(999 * time.Millisecond)
		}}
		byDefault(t, slow.instance, func(t *testing.T, s *stage) {
			for range sent {
				s.do(2, nil)
			}
			got := s.quiescesIn(t, 31*time.Second)
			if int(done.Load()) != min(sent, 31) || !strings.Contains(got, loss) || strings.Contains(got, "dropped") != (loss != "") {
				t.Errorf("%d of %d are done:\n%s", done.Load(), sent, got)
			}
		})
	}
}

// A chore takes a time in a worker, which counts it.
type chore struct{ takes time.Duration }

func TestWhatKeepsAMailboxFilledIsNoBacklog(t *testing.T) {
	type (
		tick  struct{}
		mail  struct{ number int }
		fetch struct{ number *int }
	)
	every := func(role *app.Context, pause time.Duration, send func(n int)) {
		role.Go(func() error {
			for n := 0; role.Err() == nil; n++ {
				send(n)
				time.Sleep(pause)
			}
			return nil
		})
	}
	neighbour := func(ctx actor.Context, s *stage, worker *actor.PID) { // an actor of another application
		sender := actor.PropsFromFunc(func(ctx actor.Context) {
			if m, is := ctx.Message().(mail); is {
				ctx.Send(worker, m)
			}
		})
		role, leave := app.Enter(app.Entry{Instance: "g/other", Role: app.Active, Epoch: 1, Lease: s.lease, Term: s.term, System: s.system})
		other := app.Props("other", sender)()
		_ = other.Start(role, app.Start{Role: app.Active})
		time.AfterFunc(2*time.Minute, func() {
			leave()
			_, _ = other.Stop(role)
		})
		every(app.From(ctx), 100*time.Millisecond, func(n int) { s.system.Root.Send(s.system.NewLocalPID("other"), mail{n}) })
	}
	for name, c := range map[string]struct {
		feed   func(ctx actor.Context, s *stage, worker *actor.PID)
		before time.Duration // from the beginning of the feed to the stop
		within time.Duration // the ten chores take 5 s
	}{
		"nothing": {feed: func(actor.Context, *stage, *actor.PID) {}, within: 5 * time.Second},
		"a ticker that is too fast": {feed: func(ctx actor.Context, s *stage, worker *actor.PID) {
			every(app.From(ctx), 50*time.Millisecond, func(int) { s.system.Root.Send(worker, tick{}) })
		}, before: time.Minute, within: 7 * time.Second},
		"ticks with a time": {feed: func(ctx actor.Context, s *stage, worker *actor.PID) {
			every(app.From(ctx), 50*time.Millisecond, func(int) { s.system.Root.Send(worker, time.Now()) })
		}, before: time.Minute, within: 7 * time.Second},
		"two tickers": {feed: func(ctx actor.Context, s *stage, worker *actor.PID) {
			every(app.From(ctx), 200*time.Millisecond, func(int) { s.system.Root.Send(worker, tick{}) })
			every(app.From(ctx), 200*time.Millisecond, func(int) { s.system.Root.Send(worker, mail{}) })
		}, before: time.Minute, within: 8 * time.Second},
		"ticks that the top forwards": {feed: func(ctx actor.Context, s *stage, worker *actor.PID) {
			top := ctx.Self()
			every(app.From(ctx), 50*time.Millisecond, func(int) {
				s.system.Root.Send(top, deed(func(ctx actor.Context) { ctx.Send(worker, tick{}) }))
			})
		}, before: time.Minute, within: 7 * time.Second},
		"another application": {feed: neighbour, within: 8 * time.Second},
		"a poll of its own":   {feed: func(ctx actor.Context, _ *stage, worker *actor.PID) { ctx.Send(worker, fetch{new(0)}) }, within: 7 * time.Second},
		"polls between two actors": {feed: func(ctx actor.Context, _ *stage, worker *actor.PID) {
			var ask deed
			ask = func(ctx actor.Context) { ctx.Request(worker, ask) }
			ask(ctx)
		}, within: 7 * time.Second},
	} {
		var done atomic.Int64
		worker := actor.PropsFromFunc(func(ctx actor.Context) {
			switch msg := ctx.Message().(type) {
			case chore:
				if time.Sleep(msg.takes); app.From(ctx).Active() {
					done.Add(1)
				}
			case tick, mail, time.Time:
				time.Sleep(150 * time.Millisecond)
			case fetch:
				time.Sleep(150 * time.Millisecond)
				ctx.Send(ctx.Self(), fetch{new(*msg.number + 1)})
			case deed:
				time.Sleep(150 * time.Millisecond)
				ctx.Respond(msg)
			}
		})
		byDefault(t, app.Props("tree", actor.PropsFromFunc(doer)), func(t *testing.T, s *stage) {
			s.do(2, func(ctx actor.Context) { c.feed(ctx, s, ctx.Spawn(worker)) })
			time.Sleep(c.before)
			s.do(2, func(ctx actor.Context) {
				for range 10 {
					ctx.Send(ctx.Children()[0], chore{500 * time.Millisecond})
				}
			})
			if got := s.quiescesIn(t, c.within); done.Load() != 10 || strings.Contains(got, "dropped") || t.Failed() {
				t.Errorf("%s: %d are done:\n%s", name, done.Load(), got)
			}
		})
	}
}

func TestJobsThatEqualATickAreFinished(t *testing.T) {
	const jobs = 60
	for _, feeder := range []string{"a timer", "the worker"} {
		var done atomic.Int64
		worker := actor.PropsFromFunc(func(ctx actor.Context) {
			if job, is := ctx.Message().(chore); is {
				time.Sleep(job.takes)
				if done.Add(1)%11 == 0 && feeder == "the worker" {
					ctx.Send(ctx.Self(), job)
				}
			}
		})
		byDefault(t, app.Props("tree", plainParent(worker)), func(t *testing.T, s *stage) {
			send := func() { s.system.Root.Send(s.system.NewLocalPID("tree/0"), chore{100 * time.Millisecond}) }
			for range jobs {
				send()
			}
			for n := range 30 {
				if feeder == "a timer" {
					time.AfterFunc(time.Duration(n)*400*time.Millisecond, send)
				}
			}
			if got := s.quiescesIn(t, 9*time.Second); done.Load() < jobs {
				t.Errorf("beside %s, %d are done:\n%s", feeder, done.Load(), got)
			}
		})
	}
}

func TestJobsThatSendThemselvesTheirNextStepsAreFinished(t *testing.T) {
	type step struct{ job, left int }
	const jobs = 30
	var done atomic.Int64
	worker := actor.PropsFromFunc(func(ctx actor.Context) {
		switch s, isStep := ctx.Message().(step); {
		case isStep && s.left > 0:
			time.Sleep(100 * time.Millisecond)
			ctx.Send(ctx.Self(), step{s.job, s.left - 1})
		case isStep && app.From(ctx).Active():
			done.Add(1)
		}
	})
	byDefault(t, app.Props("tree", plainParent(worker)), func(t *testing.T, s *stage) {
		for job := range jobs {
			s.system.Root.Send(s.system.NewLocalPID("tree/0"), step{job, 4})
		}
		if got := s.quiescesIn(t, 12100*time.Millisecond); done.Load() != jobs {
			t.Errorf("%d are done:\n%s", done.Load(), got)
		}
	})
}

func TestAHandlerThatBlocksUntilTheRoleEndsFailsNoStop(t *testing.T) {
	block := func(ctx actor.Context) { <-app.From(ctx).Done() }
	fromStart := actor.PropsFromFunc(func(ctx actor.Context) {
		if _, starts := ctx.Message().(*actor.Started); starts {
			block(ctx)
		}
	})
	for name, c := range map[string]struct {
		child       *actor.Props
		age, within time.Duration
	}{
		"since the start": {fromStart, 0, time.Second},
		"for long":        {actor.PropsFromFunc(doer), time.Minute, time.Second},
		"for 20 s":        {actor.PropsFromFunc(doer), 20 * time.Second, 10 * time.Second},
	} {
		byDefault(t, app.Props("tree", plainParent(c.child)), func(t *testing.T, s *stage) {
			if c.age > 0 {
				s.system.Root.Send(s.system.NewLocalPID("tree/0"), deed(block))
			}
			time.Sleep(c.age)
			if got := s.quiescesIn(t, c.within); strings.Contains(got, "dropped") || t.Failed() {
				t.Errorf("%s:\n%s", name, got)
			}
		})
	}
}

func TestALongBacklogPassesEveryStage(t *testing.T) {
	const jobs = 5000
	var done atomic.Int64
	byDefault(t, app.Props("tree", pipeline(&done, workStep{0, jobs}, workStep{time.Millisecond, 1}, workStep{2 * time.Millisecond, 0})), func(t *testing.T, s *stage) {
		s.do(2, nil)
		if got := s.quiescesIn(t, 10*time.Second); done.Load() != jobs || strings.Contains(got, "dropped") {
			t.Errorf("%d are done:\n%s", done.Load(), got)
		}
	})
}

// keepers is a tree whose children hand their labels over, and note what they take.
type keepers struct {
	mu    sync.Mutex
	taken []string
}

func (k *keepers) props(label string) *actor.Props {
	return actor.PropsFromFunc(func(ctx actor.Context) {
		switch ctx.Message().(type) {
		case *actor.Started:
			k.take(ctx, label)
		case *actor.Stopping:
			app.HandOver(ctx, []byte(label))
		}
	})
}

func (k *keepers) take(ctx actor.Context, label string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if state := app.TakeHandover(ctx); state != nil {
		k.taken = append(k.taken, label+"="+string(state))
	}
	if again := app.TakeHandover(ctx); again != nil {
		k.taken = append(k.taken, "twice")
	}
}

func startsWith(start func(actor.Context)) *actor.Props {
	return actor.PropsFromFunc(func(ctx actor.Context) {
		if _, starts := ctx.Message().(*actor.Started); starts {
			start(ctx)
		}
	})
}

func TestEachSuccessorGetsItsOwnHandover(t *testing.T) {
	k := &keepers{}
	named := func(labels ...string) *actor.Props {
		return startsWith(func(ctx actor.Context) {
			for _, label := range labels {
				_, _ = ctx.SpawnNamed(k.props(label), label)
			}
		})
	}
	unnamed := startsWith(func(ctx actor.Context) {
		ctx.Spawn(k.props("a"))
		ctx.Spawn(startsWith(func(ctx actor.Context) { ctx.SpawnPrefix(k.props("b"), "b") }))
		ctx.Spawn(k.props("c"))
	})
	replaces := startsWith(func(ctx actor.Context) {
		first := ctx.Spawn(k.props("outdated"))
		ctx.Spawn(k.props("b"))
		_ = ctx.StopFuture(first).Wait()
		ctx.Spawn(k.props("a"))
	})
	both := startsWith(func(ctx actor.Context) {
		ctx.Spawn(k.props("a"))
		ctx.Spawn(k.props("b"))
	})
	topTakes := startsWith(func(ctx actor.Context) { k.take(ctx, "top") })
	for name, c := range map[string]struct {
		trees []*actor.Props
		want  string
	}{
		"named":                    {[]*actor.Props{named("a", "b"), named("b", "a")}, "a=a b=b"},
		"supervised":               {[]*actor.Props{supervised(k.props("a"), k.props("b")), supervised(k.props("a"), k.props("b"))}, "a=a b=b"},
		"unnamed":                  {[]*actor.Props{unnamed, unnamed}, "a=a b=b c=c"},
		"one was replaced":         {[]*actor.Props{replaces, both}, "a=a b=b"},
		"a newcomer gets none":     {[]*actor.Props{named("a", "b"), named("c", "b")}, "b=b"},
		"one waits for its actor":  {[]*actor.Props{named("a", "b"), named("b"), named("a")}, "a=a b=b"},
		"a single one is for all":  {[]*actor.Props{named("a"), named("b")}, "b=a"},
		"the top takes the latest": {[]*actor.Props{supervised(k.props("a"), k.props("b")), topTakes}, "top=a"},
	} {
		on(t, &play{}, func(t *testing.T, s *stage) {
			var state []byte
			k.taken = nil
			for _, tree := range c.trees {
				_, stop, err := s.startTree(tree, app.Start{Handover: state}, 0)
				if err == nil {
					state, err = stop()
				}
				if synctest.Wait(); err != nil {
					t.Errorf("%s: %v", name, err)
				}
			}
			if got := strings.Join(slices.Sorted(slices.Values(k.taken)), " "); got != c.want {
				t.Errorf("%s: taken were %q", name, got)
			}
		})
	}
}

func TestAStopThatLosesAHandoverSaysSo(t *testing.T) {
	stopsWith := map[string]func(func(actor.Context)) *actor.Props{
		"plain": func(end func(actor.Context)) *actor.Props {
			return actor.PropsFromFunc(func(ctx actor.Context) {
				if _, stops := ctx.Message().(*actor.Stopping); stops {
					end(ctx)
				}
			})
		},
		"server": func(end func(actor.Context)) *actor.Props {
			return genserver.Props(func() genserver.Server { return infoServer{end: end} })
		},
	}
	handOver := func(ctx actor.Context) { app.HandOver(ctx, []byte("7")) }
	for kind, props := range stopsWith {
		for place, parent := range map[string]func(*actor.Props) *actor.Props{
			"top": func(p *actor.Props) *actor.Props { return p }, "child": plainParent, "supervised": parents["supervisor"],
		} {
			for want, end := range map[string]func(actor.Context){
				"before any handover": func(actor.Context) { panic("first") },
				"handover=1":          func(ctx actor.Context) { handOver(ctx); panic("afterwards") },
			} {
				byDefault(t, app.Props("tree", parent(props(end))), func(t *testing.T, s *stage) {
					if got := s.quiescesIn(t, time.Second); !strings.Contains(got, want) || strings.Contains(got, "err=") == (want == "handover=1") {
						t.Errorf("%s, %s: want %q in\n%s", kind, place, want, got)
					}
				})
			}
		}
	}
	tooMany := startsWith(func(ctx actor.Context) {
		for range 65 {
			ctx.Spawn(stopsWith["plain"](handOver))
		}
	})
	onDemand := actor.PropsFromFunc(func(ctx actor.Context) {
		if _, is := ctx.Message().(deed); is {
			ctx.Spawn(stopsWith["plain"](handOver))
		}
	})
	for _, tree := range []*actor.Props{tooMany, onDemand} {
		byDefault(t, app.Props("tree", tree), func(t *testing.T, s *stage) {
			s.do(2, nil)
			s.do(2, nil)
			if got := s.quiescesIn(t, time.Second); !strings.Contains(got, "an actor without a name") {
				t.Error(got)
			}
		})
	}
}

func callWithin(target *active.Target, req any, within time.Duration) <-chan error {
	result := make(chan error, 1)
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), within)
		defer cancel()
		_, err := active.Call[any](ctx, target, req)
		result <- err
	}()
	synctest.Wait()
	return result
}
