package gendactest

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

func echoes(ctx actor.Context) {
	if msg, is := ctx.Message().(*wrapperspb.StringValue); is {
		ctx.Respond(msg)
	}
}

// A frontPair calls the pair "back" from its handler, without a deadline.
type frontPair struct {
	starts  atomic.Int32
	waited  atomic.Int64
	outcome atomic.Pointer[error]
}

func (f *frontPair) Receive(ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case *actor.Started:
		f.starts.Add(1)
	case *wrapperspb.StringValue:
		began := time.Now()
		back, err := app.From(ctx).Group("back")
		for range 2 {
			if _, err = active.Call[any](context.Background(), back, msg); !errors.Is(err, active.ErrUncertain) || msg.GetValue() != "repeat" {
				break
			}
		}
		f.waited.Store(int64(time.Since(began)))
		f.outcome.Store(&err)
	}
}

// run sends the front one request, when the machine of the back has been silent for a second.
func (f *frontPair) run(t *testing.T, front program.Group, fault, request string) error {
	t.Helper()
	p := program.Program{Cluster: "pairs", Groups: []program.Group{front.On("front"), program.Pair("back", actor.PropsFromFunc(echoes)).On("back")}}
	p.Edit = func(s *spec.Spec) { s.Groups[0].FailoverDelay = spec.Duration(20 * time.Second) } // as if the leader were lost too
	RunProgram(t, p, RealTiming(), Members("server", 1), Members("front", 2), Members("back", 2), Members("worker", 0),
		Replay("seed 1\n1s "+fault+" active:back for 30s"),
		once(t, afterTheFault, func(_ context.Context, c *Cluster) error {
			target, err := c.named("front1").Active("front")
			if err != nil {
				return err
			}
			return target.Send(wrapperspb.String(request))
		}))
	if f.starts.Load() != 1 || f.outcome.Load() == nil {
		t.Fatalf("the front has started %d times, and its call has ended with %v", f.starts.Load(), f.outcome.Load())
	}
	return *f.outcome.Load()
}

func (f *frontPair) props() *actor.Props {
	return actor.PropsFromProducer(func() actor.Actor { return f })
}

func TestOnePairsFailoverSparesThePairThatCallsIt(t *testing.T) {
	// A request that has gone to the silent machine is uncertain at the failover, so only its caller may repeat it.
	for fault, request := range map[string]string{"isolate": "once", "kill": "once", "pause": "repeat", "drop-in": "repeat"} {
		t.Run(fault, func(t *testing.T) {
			f := &frontPair{}
			err := f.run(t, program.Pair("front", f.props()), fault, request)
			if waited := time.Duration(f.waited.Load()); err != nil || waited < 17*time.Second { // the checks of the short timing find a hang by then
				t.Errorf("after %v: %v", waited, err)
			}
		})
	}
}

func TestACallGivesUpBeforeAHangLimitOfTheUser(t *testing.T) {
	f := &frontPair{}
	if err := f.run(t, program.Pair("front", f.props()).HangAfter(6*time.Second), "pause", "once"); err == nil || time.Duration(f.waited.Load()).Round(time.Second) != process.DefaultTimeout {
		t.Errorf("after %v: %v", time.Duration(f.waited.Load()), err)
	}
}

func TestTheDefaultHangLimitFollowsTheTiming(t *testing.T) {
	for takes, wantStarts := range map[time.Duration]int32{31 * time.Second: 1, 38 * time.Second: 2} {
		var starts atomic.Int32
		slow := actor.PropsFromFunc(func(ctx actor.Context) {
			switch ctx.Message().(type) {
			case *actor.Started:
				starts.Add(1)
			case *wrapperspb.StringValue:
				time.Sleep(takes)
			}
		})
		p := program.Program{Cluster: "slow", Groups: []program.Group{program.Pair("slow", slow)}}
		RunProgram(t, p, RealTiming(), Members("server", 1), Members("worker", 1), Replay("seed 1"), func(c *settings) { c.hasFaultyCode = true },
			once(t, afterFaults, func(_ context.Context, c *Cluster) error {
				target, err := c.named("server1").Active("slow")
				if err == nil {
					err = target.Send(wrapperspb.String("work"))
				}
				time.Sleep(45 * time.Second)
				if starts.Load() != wantStarts {
					t.Errorf("a message of %v: %d starts", takes, starts.Load())
				}
				return err
			}))
	}
}

func TestAStartOutlastsACallThatNobodyAnswers(t *testing.T) {
	var starts atomic.Int32
	greets := func(other string) *actor.Props {
		return actor.PropsFromFunc(func(ctx actor.Context) {
			if _, is := ctx.Message().(*actor.Started); is {
				starts.Add(1)
				if target, err := app.From(ctx).Group(other); err == nil {
					_, _ = active.Call[any](context.Background(), target, wrapperspb.String("hello"))
				}
			}
			echoes(ctx)
		})
	}
	p := program.Program{Cluster: "greeting", Groups: []program.Group{program.Pair("east", greets("west")), program.Pair("west", greets("east"))}}
	RunProgram(t, p, RealTiming(), Members("server", 1), Members("worker", 1), Replay("seed 1"))
	if starts.Load() != 2 {
		t.Errorf("%d starts", starts.Load())
	}
}

type knock struct{ entity.Returns[int] }

// The calls are made through a member that is cut off for 15 s.
func TestEveryCallWithoutADeadlineOutlastsAFailover(t *testing.T) {
	doors := entity.Of("doors", entity.OnCall(func(*entity.Entity, *int, knock) (int, error) { return 0, nil }))
	sums := leaderWith[int]()
	p := program.Program{
		Cluster: "calls", Entities: []*entity.Kind{doors}, Leaders: program.Leaders{sums},
		Groups: []program.Group{program.Pair("back", actor.PropsFromFunc(echoes)).On("back")},
		Edit:   func(s *spec.Spec) { s.Groups[1].Copies, s.Groups[1].On = 1, []spec.Tier{{"back"}} },
	}
	ctx, hello := context.Background(), wrapperspb.String("hello")
	failure := func(_ any, err error) error { return err }
	calls := map[string]func(m *Member, back *active.Target) error{
		"pair": func(_ *Member, back *active.Target) error { return failure(active.Call[any](ctx, back, hello)) },
		"router": func(m *Member, back *active.Target) error {
			return failure(process.Call[any](ctx, m.System(), back.Router(), hello))
		},
		"entity": func(m *Member, _ *active.Target) error {
			return failure(entity.Ask(ctx, entity.In("doors", m.Active), "front", knock{}))
		},
		"write":       func(m *Member, _ *active.Target) error { return failure(m.Dict().Store(ctx, "key", nil)) },
		"read":        func(m *Member, _ *active.Target) error { return failure(m.Dict().Read(ctx, gdict.Linearizable)) },
		"leader":      func(m *Member, _ *active.Target) error { return failure(sums.Call(ctx, m.System(), 1)) },
		"leader read": func(m *Member, _ *active.Target) error { return sums.Read(ctx, m.System(), func(*int) {}) },
	}
	for _, name := range []string{"server3", "worker1"} {
		var open atomic.Int32
		RunProgram(t, p, RealTiming(), Members("worker", 1), Members("back", 2), Replay("seed 1\n1s isolate "+name+" for 15s"),
			once(t, afterTheFault, func(_ context.Context, c *Cluster) error {
				m := c.named(name)
				back, err := m.Active("back")
				for kind, call := range calls {
					open.Add(1)
					go func() {
						defer open.Add(-1)
						began := time.Now()
						if err := call(m, back); err != nil || time.Since(began) <= process.DefaultTimeout {
							t.Errorf("%s through %s, after %v: %v", kind, name, time.Since(began), err)
						}
					}()
				}
				return err
			}))
		if open.Load() > 0 {
			t.Errorf("%d calls through %s have not ended", open.Load(), name)
		}
	}
}

// afterTheFault says yes from a second after a fault that a script has at 1s.
func afterTheFault(c *Cluster) bool { return c.Now() >= c.run.opened+2*time.Second }
