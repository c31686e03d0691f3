package platform_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/gendactest/internal/platform"
	"github.com/gendac/gendac/cluster/program"
)

// A callHandler is the same code in every kind of user code. It answers with its error, or else forwards the call if it returns a PID.
type callHandler func(*actor.ActorSystem) (*actor.PID, error)

type (
	handlingServer struct {
		genserver.Defaults
		handle callHandler
	}
	handlingAnswerer struct{ handle callHandler }
	handlingApp      struct {
		app.Defaults
		handle callHandler
	}
)

func (h callHandler) receive(ctx actor.Context) {
	if _, is := ctx.Message().(*emptypb.Empty); !is {
		return
	}
	if to, _ := h(ctx.ActorSystem()); to != nil {
		ctx.Forward(to)
		return
	}
	ctx.Respond(ctx.Message())
}

func (h callHandler) serve(system *actor.ActorSystem, msg any, forward func(*actor.PID)) {
	if call, is := msg.(*process.Request); is {
		if to, err := h(system); to != nil {
			forward(to)
		} else {
			process.Respond(call.From, call.Body, err)
		}
	}
}

func (s handlingServer) HandleCall(ctx *genserver.Context, _ genserver.From, _ any) genserver.Return {
	s.handle.serve(ctx.ActorSystem(), ctx.Message(), ctx.Forward)
	return genserver.NoReply()
}

func (handlingAnswerer) AnswersCalls() {}

func (a handlingAnswerer) Receive(ctx actor.Context) {
	a.handle.serve(ctx.ActorSystem(), ctx.Message(), ctx.Forward)
}

func (handlingApp) Start(*app.Context, app.Start) error { return nil }

func (a handlingApp) Receive(role *app.Context, msg any) {
	a.handle.serve(role.System(), msg, func(to *actor.PID) { role.System().Root.Send(to, msg) })
}

// playHandler runs a handler as the pairs and entities that handlerGroups names.
func playHandler(t *testing.T, h callHandler, scene func(*cell)) {
	playCell(t, way{declare: func(c *code) release {
		p := program.Program{Groups: []program.Group{ledgerPair(c), program.Pair("app", func() app.App { return handlingApp{handle: h} })}}
		for name, props := range map[string]*actor.Props{
			"plain":    actor.PropsFromFunc(h.receive),
			"server":   genserver.Props(func() genserver.Server { return handlingServer{handle: h} }),
			"answerer": actor.PropsFromProducer(func() actor.Actor { return handlingAnswerer{h} }),
		} {
			p.Groups = append(p.Groups, program.Pair(name, props))
			p.Entities = append(p.Entities, entity.OfProps(name+"s", props, entity.Config{}))
		}
		return actorRelease(group, p)
	}}, idle, steady, scene)
}

// handlerGroups are pairs, and in the plural entities.
var handlerGroups = []string{"plain", "server", "answerer", "app", "plains", "servers", "answerers"}

func callHandlerOf(from platform.Process, name string, within time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	if name[len(name)-1] == 's' {
		_, err := entity.Call[*emptypb.Empty](ctx, entity.In(name, from.Active), "key", &emptypb.Empty{})
		return err
	}
	target, err := from.Active(name)
	if err == nil {
		_, err = active.Call[*emptypb.Empty](ctx, target, &emptypb.Empty{})
	}
	return err
}

// A refuser treats messages as an application does whose role has just ended.
type refuser struct{ actor.Process }

func (r refuser) SendUserMessage(me *actor.PID, envelope any) {
	if call, is := actor.UnwrapEnvelopeMessage(envelope).(*process.Request); is {
		call.Refuse(me)
		return
	}
	r.Process.SendUserMessage(me, envelope)
}

func TestACallThatAHandlerHasSeenIsNeverNotDone(t *testing.T) {
	long.Test(t)
	for name, h := range map[string]callHandler{
		"forwards to nobody": func(s *actor.ActorSystem) (*actor.PID, error) { return s.NewLocalPID("nobody"), nil },
		"forwards, and is refused": func(s *actor.ActorSystem) (*actor.PID, error) {
			pid, _ := s.ProcessRegistry.Add(refuser{s.DeadLetter}, "refuser")
			return pid, nil
		},
		"crashes on ErrNoProc": func(*actor.ActorSystem) (*actor.PID, error) { panic(process.ErrNoProc) },
		"crashes on ErrNobody": func(*actor.ActorSystem) (*actor.PID, error) { panic(active.ErrNobody) },
	} {
		t.Run(name, func(t *testing.T) {
			var runs atomic.Int64
			playHandler(t, func(s *actor.ActorSystem) (*actor.PID, error) { runs.Add(1); return h(s) }, func(c *cell) {
				for _, from := range c.Running() {
					for _, to := range handlerGroups {
						err := callHandlerOf(from, to, 2*time.Second)
						saysNotDone := errors.Is(err, process.ErrNoProc) || errors.Is(err, active.ErrNobody)
						isUndone := errors.Is(err, entity.ErrCrashed)
						if n := runs.Swap(0); n != 1 || err == nil || (saysNotDone && !isUndone) {
							t.Errorf("from %s, %s has run %d times: %v", from.Name, to, n, err)
						}
					}
					c.pass(5 * time.Second)
				}
			})
		})
	}
}

// TestCallsToALostChildCountAsFailing plays the row neverReplies with a top actor that forwards to a child that has ended.
func TestCallsToALostChildCountAsFailing(t *testing.T) {
	long.Test(t)
	for _, caller := range []way{wayOf(func(*code) []program.Group { return nil }), futures} {
		for _, m := range []moment{steady, rollout} {
			playCell(t, way{declare: func(c *code) release {
				r := caller.declare(c)
				r.program.Groups = []program.Group{program.Pair(group, actor.PropsFromFunc(func(ctx actor.Context) {
					id, is := ctx.Message().(*wrapperspb.StringValue)
					switch {
					case !is:
					case c.enter(app.From(ctx), id.GetValue()) == nil:
						ctx.Respond(&emptypb.Empty{})
					default:
						ctx.Forward(ctx.ActorSystem().NewLocalPID(group + "/child"))
					}
				})).On("worker")}
				return r
			}}, neverReplies, m, moments[m])
		}
	}
}

func TestABacklogOfCallersThatHaveGoneDrains(t *testing.T) {
	long.Test(t)
	for _, to := range []string{"plain", "server", "app", "servers"} {
		t.Run(to, func(t *testing.T) {
			var stall atomic.Int64
			playHandler(t, func(*actor.ActorSystem) (*actor.PID, error) {
				time.Sleep(50*time.Millisecond + time.Duration(stall.Swap(0)))
				return nil, nil
			}, func(c *cell) {
				skipped := stallAndRecover(c, &stall, func(from platform.Process) error { return callHandlerOf(from, to, 2*time.Second) })
				c.want(skipped > 0 || to == "servers", "no skipped call is counted")
			})
		})
	}
}

func TestAnImpatientCallerFailsNoPatientOne(t *testing.T) {
	long.Test(t)
	playHandler(t, func(*actor.ActorSystem) (*actor.PID, error) {
		time.Sleep(500 * time.Millisecond)
		return nil, nil
	}, func(c *cell) {
		var failed atomic.Int64
		var callers sync.WaitGroup
		from := c.Running()[0]
		patient := func() {
			if callHandlerOf(from, "plain", 30*time.Second) != nil {
				failed.Add(1)
			}
		}
		for range 40 { // a backlog of 20 s, which the calls below keep up
			callers.Go(patient)
		}
		for range 40 {
			time.Sleep(time.Second)
			callers.Go(patient)
			callers.Go(func() { _ = callHandlerOf(from, "plain", 5*time.Second) })
		}
		callers.Wait()
		c.want(failed.Load() == 0, "%d patient calls have failed", failed.Load())
	})
}

// stallAndRecover has 60 clients use 60 % of a handler of 50 ms, and makes one message last 8 s.
func stallAndRecover(c *cell, stall *atomic.Int64, call func(platform.Process) error) (skipped int64) {
	var failed atomic.Int64
	var clients sync.WaitGroup
	end, members := time.Now().Add(65*time.Second), c.Running()
	for i := range 60 {
		time.Sleep(5 * time.Second / 60)
		clients.Go(func() {
			for time.Now().Before(end) {
				if call(members[i%len(members)]) != nil {
					failed.Add(1)
					continue
				}
				time.Sleep(5 * time.Second)
			}
		})
	}
	stall.Store(int64(8 * time.Second))
	c.pass(40 * time.Second)
	c.want(failed.Swap(0) > 0, "the long message has failed no call")
	clients.Wait()
	c.want(failed.Load() == 0, "%d calls have failed after 40 s", failed.Load())
	for _, p := range members {
		skipped += process.Outcomes(p.System).Skipped()
	}
	return skipped
}

// behindChildren has the messages of a top actor pass a chain of children, of which the last handles them. Later ones have earlier names.
func behindChildren(n int, receive actor.ReceiveFunc) *actor.Props {
	if n == 0 {
		return actor.PropsFromFunc(receive)
	}
	forward := func(ctx actor.Context, to *actor.PID) {
		switch ctx.Message().(type) {
		case *emptypb.Empty, *wrapperspb.StringValue, *wrapperspb.Int64Value:
			ctx.Forward(to)
		}
	}
	return actor.PropsFromFunc(func(ctx actor.Context) {
		if _, starts := ctx.Message().(*actor.Started); starts {
			ctx.Spawn(actor.PropsFromFunc(receive))
			for i := range n - 1 {
				next := ctx.Children()[i]
				ctx.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
					time.Sleep(5 * time.Millisecond)
					forward(ctx, next)
				}))
			}
		}
		if children := ctx.Children(); len(children) == n {
			forward(ctx, children[n-1])
		}
	})
}

func TestABacklogOfForwardedCallsDrains(t *testing.T) {
	long.Test(t)
	var stall, sent, arrived atomic.Int64
	props := behindChildren(1, func(ctx actor.Context) {
		switch ctx.Message().(type) {
		case *emptypb.Empty:
			time.Sleep(50*time.Millisecond + time.Duration(stall.Swap(0)))
			ctx.Respond(ctx.Message())
		case *wrapperspb.Int64Value:
			arrived.Add(1)
		}
	})
	playCell(t, withTill(program.Pair("till", props)), idle, steady, func(c *cell) {
		skipped := stallAndRecover(c, &stall, func(from platform.Process) error {
			target, _ := from.Active("till")
			from.System.Root.Send(target.Router(), wrapperspb.Int64(sent.Add(1)))
			return callHandlerOf(from, "till", 2*time.Second)
		})
		c.want(skipped > 0 && arrived.Load() == sent.Load(), "%d calls are skipped, and %d of %d sends have arrived", skipped, arrived.Load(), sent.Load())
	})
}

// The batch takes 50 s, and the polls make the mailbox grow meanwhile.
func TestADashboardThatPollsFailsNoPatientCaller(t *testing.T) {
	long.Test(t)
	for children := range 2 {
		props := behindChildren(children, func(ctx actor.Context) {
			switch ctx.Message().(type) {
			case *emptypb.Empty:
				ctx.Respond(ctx.Message())
			case *wrapperspb.Int64Value:
				time.Sleep(time.Second)
			}
		})
		playCell(t, withTill(program.Pair("till", props)), idle, steady, func(c *cell) {
			var failed atomic.Int64
			var callers sync.WaitGroup
			members := c.Running()
			ask := func(n int, within time.Duration) error {
				from := members[n%len(members)]
				if target, _ := from.Active("till"); n/len(members)%2 == 0 {
					return from.System.Root.RequestFuture(target.Router(), &emptypb.Empty{}, within).Wait()
				}
				return callHandlerOf(from, "till", within)
			}
			batch, _ := members[0].Active("till")
			for range 50 {
				members[0].System.Root.Send(batch.Router(), wrapperspb.Int64(1))
			}
			for n := range 160 {
				time.Sleep(time.Second / 4)
				callers.Go(func() { _ = ask(n, 2*time.Second) })
				if n >= 130 {
					callers.Go(func() {
						if ask(n, time.Minute) != nil {
							failed.Add(1)
						}
					})
				}
			}
			callers.Wait()
			c.want(failed.Load() == 0, "with %d children, %d of 30 patient callers have failed", children, failed.Load())
		})
	}
}

func TestACallThatMeetsAFailingStartWaitsForTheNext(t *testing.T) {
	var fails atomic.Bool
	playCell(t, withTill(program.Pair("till", actor.PropsFromFunc(func(ctx actor.Context) {
		switch ctx.Message().(type) {
		case *actor.Started:
			if fails.Swap(false) {
				time.Sleep(time.Second)
				panic("no database")
			}
		case *wrapperspb.BoolValue:
			fails.Store(true)
			panic("a fault")
		case *emptypb.Empty:
			ctx.Respond(ctx.Message())
		}
	}))), idle, steady, func(c *cell) {
		c.tell("till")
		time.Sleep(time.Second / 2)
		c.want(!fails.Load(), "the start has not begun")
		err := callHandlerOf(c.Running()[0], "till", 5*time.Second)
		c.want(err == nil, "%v", err)
	})
}

func TestLateCallsAreDoneWhileNobodyWaitsBehindThem(t *testing.T) {
	long.Test(t)
	var runs atomic.Int64
	playHandler(t, func(*actor.ActorSystem) (*actor.PID, error) {
		runs.Add(1)
		time.Sleep(100 * time.Millisecond)
		return nil, nil
	}, func(c *cell) {
		for range 300 {
			_ = callHandlerOf(c.Running()[0], "plain", 25*time.Millisecond)
		}
		c.pass(30 * time.Second)
		c.want(runs.Load() == 300, "%d of 300 calls were done", runs.Load())
	})
}
