package entity_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

func sleeps(d time.Duration) func(*puppet) genserver.Return {
	return func(p *puppet) genserver.Return {
		time.Sleep(d)
		return p.say()
	}
}

// A call is queued while the lease holds, and its turn comes after that.
func TestNothingBeginsAfterTheLease(t *testing.T) {
	verbs := play{
		"slow": sleeps(time.Second),
		"quit": func(p *puppet) genserver.Return {
			time.Sleep(time.Second)
			return genserver.StopReply(nil, text(""))
		},
	}
	for _, first := range []string{"slow", "quit"} {
		perform(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
			s.lease = time.Second / 2
			s.restart()
			var calls sync.WaitGroup
			beside(&calls, func() { s.says("a", "", first, "") })
			actorstest.Sleep(time.Second / 4)
			s.fails("a", "", "add x", active.ErrNobody, "")
			calls.Wait()
			pid := s.system.NewLocalPID("entity/notes/a")
			if _, err := process.Call[any](actorstest.Context(s.t), s.system, pid, text("add x")); !errors.Is(err, process.ErrNoProc) {
				s.t.Errorf("a call to the PID: %v", err)
			}
			s.saw("a:add x", 0)
			s.saw("a:init", 1)
		})
	}
}

// A former actor's write, which was given up, is done while the request is handled again. It has not changed the state.
func TestALateReplyWinsOverASecondHandling(t *testing.T) {
	run(t, entity.Config{}, func(t *testing.T, s *site) {
		time.AfterFunc(time.Second/2, func() {
			body, _ := proto.Marshal(text("first"))
			late, _ := proto.Marshal(&wire.Reply{Type: "google.protobuf.StringValue", Body: body})
			if _, err := s.member.Dict().Store(t.Context(), "entity/notes/request/1/a/1", late); err != nil {
				t.Error(err)
			}
		})
		s.says("a", "1", "slow x", "first")
		s.says("a", "", "read", "")
	})
}

func TestAnErrorMeansTheSameAfterAHop(t *testing.T) {
	for _, sentinel := range []error{active.ErrUncertain, active.ErrNobody, process.ErrOverload, entity.ErrUnavailable, context.DeadlineExceeded} {
		var broken atomic.Bool
		verbs := play{
			"inner": func(p *puppet) genserver.Return {
				if broken.Load() {
					return genserver.ReplyError(sentinel)
				}
				return p.say()
			},
			"outer": func(p *puppet) genserver.Return {
				if _, err := entity.Call[any](p.Context(), p.site.Group, "b", text("inner")); err != nil {
					return genserver.ReplyError(fmt.Errorf("passed on: %w", err))
				}
				return p.say()
			},
		}
		perform(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
			broken.Store(true)
			s.fails("a", "1", "outer x", sentinel, "passed on")
			s.fails("c", "", "outer y", sentinel, "passed on")
			broken.Store(false)
			s.says("a", "1", "outer x", "x")
			s.says("a", "1", "outer x", "x")
			if errors.Is(sentinel, active.ErrUncertain) || errors.Is(sentinel, context.DeadlineExceeded) {
				s.says("c", "", "read", "y")
			} else {
				s.says("c", "", "read", "")
			}
		})
	}
}

func TestANestedCallDoesNotStallAMove(t *testing.T) {
	for within, ctxOf := range map[time.Duration]func(*puppet) context.Context{
		200 * time.Millisecond:  (*puppet).Context,
		1100 * time.Millisecond: func(*puppet) context.Context { return context.Background() },
	} {
		verbs := play{"outer": func(p *puppet) genserver.Return {
			time.Sleep(20 * time.Millisecond)
			if _, err := entity.CallOnce[any](ctxOf(p), p.site.Group, "b", "inner", text("add y")); err != nil {
				return genserver.ReplyError(err)
			}
			return p.say()
		}}
		perform(t, entity.Config{}, verbs, func(t *testing.T, s stage) {
			s.says("a", "", "read", "")
			var calls sync.WaitGroup
			beside(&calls, func() { s.says("a", "1", "outer x", "x") })
			began := time.Now()
			s.restart()
			if calls.Wait(); time.Since(began) > within {
				t.Errorf("the move took %v, and may take %v", time.Since(began), within)
			}
			s.says("a", "", "read", "x")
			s.says("b", "", "read", "y")
		})
	}
}

func TestASlowKeyHoldsUpNoOtherAtAStop(t *testing.T) {
	verbs := play{
		"slow": sleeps(8 * time.Second),
		"terminate": func(p *puppet) genserver.Return {
			time.Sleep(100 * time.Millisecond)
			p.text += "."
			return p.say()
		},
	}
	perform(t, entity.Config{}, verbs, func(t *testing.T, s stage) {
		const keys = 600
		var calls sync.WaitGroup
		for i := range keys {
			s.casts(fmt.Sprint(i), "read")
		}
		for _, key := range []string{"x", "y", "z"} {
			beside(&calls, func() { s.fails(key, "", "slow 1", active.ErrUncertain, "abandoned") })
		}
		began := time.Now()
		if s.restart(); time.Since(began) > 1100*time.Millisecond {
			t.Errorf("the stop took %v", time.Since(began))
		}
		for i := range keys {
			s.stored(fmt.Sprint(i), `"."`)
		}
		s.says("x", "", "add 2", "2")
		calls.Wait()
		actorstest.Sleep(8 * time.Second)
		s.stored("x", `"2"`)
		s.stored("y", "")
	})
}

func TestAKeyOutlivesAnActorThatHangs(t *testing.T) {
	var (
		hung    chan struct{}
		tokens  [2]atomic.Uint64
		expired atomic.Bool
	)
	verbs := play{
		"hang": func(p *puppet) genserver.Return {
			tokens[0].Store(p.Token())
			ctx := p.Context()
			<-hung
			expired.Store(ctx.Err() != nil)
			return p.say()
		},
		"token": func(p *puppet) genserver.Return {
			tokens[1].Store(p.Token())
			return p.say()
		},
	}
	perform(t, entity.Config{Timeout: time.Second}, verbs, func(t *testing.T, s stage) {
		hung = make(chan struct{})
		s.casts("a", "hang 1")
		s.casts("a", "add 2")
		s.says("a", "", "token", "2")
		if tokens[1].Load() <= tokens[0].Load() {
			t.Errorf("the token %d follows %d", tokens[1].Load(), tokens[0].Load())
		}
		if g := s.stats(); g.Stuck != 1 || g.OldestStuck.Key != "a" {
			t.Errorf("%+v", g)
		}
		s.fails("a", "", "hang 3", active.ErrUncertain, "abandoned")
		s.fails("a", "", "hang 4", active.ErrUncertain, "abandoned")
		s.fails("a", "", "read", entity.ErrCrashed, "3 earlier actors")
		close(hung)
		actorstest.Sleep(0)
		s.says("a", "", "read", "2")
		if g := s.stats(); g.Stuck != 0 || g.Live != 1 || !expired.Load() {
			t.Errorf("%+v, and its context has ended: %v", g, expired.Load())
		}
	})
}

func TestAServerThatStopsItselfLosesNoCast(t *testing.T) {
	verbs := play{
		"info": func(*puppet) genserver.Return { return genserver.Stop(nil) },
		"quit": func(*puppet) genserver.Return { return genserver.Stop(nil) },
		"idle": func(p *puppet) genserver.Return {
			p.ctx.Send(p.ctx.Self(), struct{}{})
			return genserver.NoReply()
		},
		"terminate": sleeps(time.Millisecond),
	}
	perform(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
		want := ""
		for i := range 60 {
			s.casts("a", fmt.Sprint([]string{"quit ", "idle ", "add "}[i%3], i))
			want += fmt.Sprint(i)
			actorstest.Sleep(time.Duration(i%4) * time.Millisecond / 2)
		}
		s.says("a", "", "read", want)
	})
}

// The actor ends on a message that lies before the job in its mailbox.
func TestAJobThatItsActorHasNotSeenGoesToTheNext(t *testing.T) {
	var infos atomic.Int32
	verbs := play{
		"idle": func(p *puppet) genserver.Return {
			p.ctx.Send(p.ctx.Self(), struct{}{})
			p.ctx.Send(p.ctx.Self(), struct{}{})
			return sleeps(time.Second)(p)
		},
		"info": func(*puppet) genserver.Return {
			if infos.Add(1) == 2 {
				return genserver.Stop(nil)
			}
			return genserver.NoReply()
		},
	}
	perform(t, entity.Config{}, verbs, func(_ *testing.T, s stage) {
		s.casts("a", "idle 1")
		s.casts("a", "add 2")
		s.says("a", "", "read", "12")
		s.saw("a:init", 2)
	})
}

func TestAnActorThatIsNeverIdleAnswersAndStores(t *testing.T) {
	again := func(p *puppet) genserver.Return {
		p.ctx.Send(p.ctx.Self(), struct{}{})
		return sleeps(100 * time.Millisecond)(p)
	}
	perform(t, entity.Config{Timeout: time.Second}, play{"loop": again, "info": again}, func(_ *testing.T, s stage) {
		s.says("a", "", "loop x", "x")
		actorstest.Sleep(3 * time.Second)
		s.says("a", "", "add y", "xy")
		s.stored("a", `"xy"`)
		s.saw("a:init", 1)
	})
}

var waits = play{
	"wait": func(p *puppet) genserver.Return {
		p.kept = p.from
		return genserver.NoReply()
	},
	"share": func(p *puppet) genserver.Return {
		p.kept = p.from
		p.Interleave()
		return genserver.NoReply()
	},
	"release": func(p *puppet) genserver.Return {
		genserver.Answer(p.kept, text(p.text))
		return p.say()
	},
}

func TestALaterAnswerLetsCastsPass(t *testing.T) {
	perform(t, entity.Config{}, waits, func(_ *testing.T, s stage) {
		var calls sync.WaitGroup
		s.says("a", "", "read", "")
		beside(&calls, func() { s.says("a", "1", "wait 1", "12") })
		beside(&calls, func() { s.says("a", "", "add 3", "123") }) // a call waits
		s.stored("a", "")
		s.casts("a", "release 2")
		calls.Wait()

		beside(&calls, func() { s.says("a", "2", "share 4", "12345") })
		beside(&calls, func() { s.says("a", "2", "share 4", "12345") })
		s.fails("a", "2", "share 5", entity.ErrReusedID, "")
		s.says("a", "", "read", "1234") // which stores the first half
		s.stored("a", `"1234"`)
		s.says("a", "", "release 5", "12345")
		calls.Wait()
		s.saw("a:share 4", 1)
	})
}

func TestARequestThatIsStoredInPartIsNotRepeated(t *testing.T) {
	perform(t, entity.Config{}, waits, func(_ *testing.T, s stage) {
		var calls sync.WaitGroup
		s.says("a", "", "read", "")
		beside(&calls, func() { s.fails("a", "1", "wait 1", active.ErrUncertain, "before it answered") })
		beside(&calls, func() { s.says("b", "1", "wait", "2!") }) // it has changed nothing, and is handled again
		s.casts("a", "add 2")
		s.casts("b", "add 2")
		actorstest.Sleep(0)
		s.restart()
		actorstest.Sleep(time.Second)
		s.casts("b", "release !")
		calls.Wait()
		s.says("a", "", "read", "12")
	})
}

func TestAPlainActorAnswersLater(t *testing.T) {
	props := actor.PropsFromProducer(func() actor.Actor {
		var kept string
		return actor.ReceiveFunc(func(c actor.Context) {
			switch msg := c.Message().(type) {
			case *actor.Started:
				if err := entity.From(c).Keep(&kept); err != nil {
					panic(err)
				}
			case *wrapperspb.StringValue:
				switch kept += msg.GetValue()[:1]; msg.GetValue() {
				case "reenter":
					c.ReenterAfter(actor.NewFuture(c.ActorSystem(), time.Second), func(any, error) {
						kept += "!"
						c.Respond(text(kept))
					})
				case "forward":
					child, err := c.SpawnNamed(actor.PropsFromFunc(func(c actor.Context) {
						if _, is := c.Message().(*wrapperspb.StringValue); is {
							time.Sleep(time.Second)
							c.Respond(text("child"))
						}
					}), "1")
					if err != nil {
						panic(err)
					}
					c.Forward(child)
				case "ignore":
				default:
					c.Respond(text(kept))
				}
			}
		})
	})
	runProps(t, props, entity.Config{}, func(_ *testing.T, s *site) {
		var calls sync.WaitGroup
		beside(&calls, func() { s.says("acme", "1", "reenter", "rx!") })
		actorstest.Sleep(time.Second / 2)
		s.says("acme", "", "x", "rx")
		calls.Wait()
		s.stored("acme", `"rx!"`)
		s.says("acme", "1", "reenter", "rx!")
		s.fails("acme", "", "ignore", process.ErrUnsupported, "has not answered")
		s.says("acme/1", "", "y", "y")
		s.says("acme", "", "forward", "child")
		s.stored("acme", `"rx!f"`)
	})
}

func TestRepliesAreForgottenHoweverOftenTheUnitRestarts(t *testing.T) {
	run(t, entity.Config{Remember: time.Minute}, func(t *testing.T, s *site) {
		if _, err := s.member.Dict().Store(t.Context(), "entity/notes/request/1/a/of 0.3", nil); err != nil {
			t.Error(err)
		}
		s.says("a", "1", "add x", "x")
		for second := 5; second <= 90; second += 5 {
			actorstest.Sleep(5 * time.Second)
			s.restart()
			left := s.member.Dict().View().FetchKeys("entity/notes/request/")
			if second <= 60 && len(left) != 2 || second == 90 && len(left) != 0 {
				t.Errorf("after %d s: %v", second, left)
			}
		}
	})
}

// Release 0.3 encodes the entries of a map in any order.
func TestTheSameRequestMayHaveOtherBytes(t *testing.T) {
	props := actor.PropsFromFunc(func(c actor.Context) {
		if _, is := c.Message().(*structpb.Struct); is {
			c.Respond(nil)
		}
	})
	runProps(t, props, entity.Config{}, func(t *testing.T, s *site) {
		entry := func(name string) []byte {
			data, _ := proto.Marshal(&structpb.Struct{Fields: map[string]*structpb.Value{name: structpb.NewBoolValue(true)}})
			return data
		}
		actorstest.Sleep(time.Second) // for the claim
		target, _ := surroundings{s}.Group("notes")
		for _, c := range []struct {
			first, second string
			want          error
		}{{"a", "b", nil}, {"b", "a", nil}, {"a", "c", entity.ErrReusedID}} {
			reply, err := active.Call[*wire.Reply](t.Context(), target, &wire.Request{
				Key: []byte("a"), Id: []byte("1"), Type: "google.protobuf.Struct", Body: append(entry(c.first), entry(c.second)...), Within: 1e9,
			})
			if err = errors.Join(err, process.UnmarshalError(reply.GetError())); !errors.Is(err, c.want) {
				t.Errorf("%+v: %v", c, err)
			}
		}
	})
}

func TestTheDeadlineAndTheTraceReachTheEntity(t *testing.T) {
	state, _ := trace.ParseTraceState("a=b")
	span := trace.NewSpanContext(trace.SpanContextConfig{TraceID: trace.TraceID{1}, SpanID: trace.SpanID{2}, TraceFlags: trace.FlagsSampled, TraceState: state})
	look := func(p *puppet) genserver.Return {
		deadline, _ := p.Context().Deadline()
		p.text = fmt.Sprint(time.Until(deadline), " ", trace.SpanContextFromContext(p.Context()).Equal(span.WithRemote(true)))
		return p.say()
	}
	verbs := play{"look": look, "outer": func(p *puppet) genserver.Return {
		time.Sleep(time.Second)
		p.Send(at("c"), text("look"))
		reply, _ := entity.Call[any](p.Context(), p.site.Group, "b", text("look"))
		return genserver.Reply(reply)
	}}
	perform(t, entity.Config{}, verbs, func(t *testing.T, s stage) {
		s.says("a", "", "read", "")
		ctx, cancel := context.WithTimeout(trace.ContextWithSpanContext(t.Context(), span), 3*time.Second)
		defer cancel()
		if got, err := entity.Call[*wrapperspb.StringValue](ctx, s.Group, "a", text("outer")); got.GetValue() != "2s true" {
			t.Errorf("%v, %v", got, err)
		}
		actorstest.Sleep(0)
		s.stored("c", `"30s true"`)
	})
}

func TestEntitiesAreObserved(t *testing.T) {
	run(t, entity.Config{}, func(t *testing.T, s *site) {
		var started, took atomic.Int64
		defer entityhost.Observe(s.system, entityhost.Observer{
			Activated: func(string) { started.Add(1) },
			Answered:  func(_ string, d time.Duration) { took.Add(int64(d)) },
		})()
		s.says("b", "", "read", "")
		s.casts("a", "slow")
		s.casts("a", "read")
		actorstest.Sleep(0)
		if got, want := s.stats(), (entityhost.GroupStats{Group: "notes", Live: 2, Queued: 1, IDsLast: 24 * time.Hour}); got != want {
			t.Errorf("%+v, wanted %+v", got, want)
		}
		if s.says("a", "", "read", ""); started.Load() != 2 || time.Duration(took.Load()) != time.Second {
			t.Errorf("%d starts, and calls took %v", started.Load(), time.Duration(took.Load()))
		}
	})
}

func TestAnEntityThatForwardsEverythingDoesNotForwardItsStart(t *testing.T) {
	props := actor.PropsFromFunc(func(c actor.Context) {
		if _, is := c.Message().(*actor.Started); is {
			starts := 0
			c.Spawn(actor.PropsFromFunc(func(c actor.Context) {
				switch c.Message().(type) {
				case *actor.Started:
					starts++
				case *wrapperspb.StringValue:
					c.Respond(text(fmt.Sprint(starts, " start")))
				}
			}))
		}
		if len(c.Children()) > 0 {
			c.Forward(c.Children()[0])
		}
	})
	runProps(t, props, entity.Config{}, func(_ *testing.T, s *site) { s.says("acme", "1", "count", "1 start") })
}
