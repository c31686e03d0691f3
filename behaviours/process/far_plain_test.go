package process_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/bench/long"
)

// A plainScene is a plain actor that does what the test says, and a target on the same member or on another.
type plainScene struct {
	w            *world
	here, there  *actor.ActorSystem
	self, target *actor.PID
	seen         []string
}

func (s *plainScene) do(f func(actor.Context)) {
	s.here.Root.Send(s.self, f)
	actorstest.Sleep(time.Second)
}

func (s *plainScene) note(args ...any) { s.seen = append(s.seen, fmt.Sprint(args...)) }

func (s *plainScene) Receive(c actor.Context) {
	switch msg := c.Message().(type) {
	case func(actor.Context):
		msg(c)
	case *wrapperspb.StringValue:
		s.note(msg.GetValue())
	case *actor.Terminated:
		s.note("terminated ", msg.GetWho().Equal(s.target), " ", msg.GetWhy())
	}
}

func (s *plainScene) await(c actor.Context, msg any) {
	c.ReenterAfter(c.RequestFuture(s.target, msg, time.Hour), func(reply any, err error) {
		text, _ := reply.(*wrapperspb.StringValue)
		s.note(text.GetValue(), errors.Is(err, actor.ErrDeadLetter))
	})
}

func plainTarget(c actor.Context) {
	switch text, _ := c.Message().(*wrapperspb.StringValue); text.GetValue() {
	case "":
	case "panic":
		panic("told to")
	case "plain reply":
		c.Respond(neverDeclared{})
	case "header":
		c.Respond(wrapperspb.String(c.MessageHeader().Get("tenant")))
	default:
		c.Respond(text)
	}
}

// restarting is an actor of this package that protoactor restarts after any message.
func restarting() *actor.Props {
	return process.Props(func(actor.Context) process.Machine[int, int, int] {
		return process.Machine[int, int, int]{
			Lift:    func(c actor.Context) (int, bool) { plainTarget(c); return 0, false },
			Step:    func(state, _ int) (int, []int) { return state, nil },
			Perform: func(actor.Context, int) {},
		}
	})
}

// TestAContextWorksAlikeOnOneMemberAndAcrossTwo has every method of actor.Context that takes a PID, or answers a sender.
func TestAContextWorksAlikeOnOneMemberAndAcrossTwo(t *testing.T) {
	long.Test(t)
	hello := wrapperspb.String("hello")
	watch := func(s *plainScene) { s.do(func(c actor.Context) { c.Watch(s.target) }) }
	stop := func(s *plainScene) { s.there.Root.Stop(actor.NewPID(s.target.GetAddress(), s.target.GetId())) }
	const stopped = "terminated true Stopped"
	for name, c := range map[string]struct {
		play    func(*plainScene)
		want    []string
		farOnly bool
	}{
		"Request":                 {play: func(s *plainScene) { s.do(func(c actor.Context) { c.Request(s.target, hello) }) }, want: []string{"hello"}},
		"RequestWithCustomSender": {play: func(s *plainScene) { s.here.Root.RequestWithCustomSender(s.target, hello, s.self) }, want: []string{"hello"}},
		"RequestFuture":           {play: func(s *plainScene) { s.do(func(c actor.Context) { s.await(c, hello) }) }, want: []string{"hellofalse"}},
		"RequestFuture of an actor that has ended": {
			play: func(s *plainScene) { stop(s); actorstest.Sleep(0); s.do(func(c actor.Context) { s.await(c, hello) }) }, want: []string{"true"},
		},
		"Send, Forward and MessageHeader": {play: func(s *plainScene) {
			via := s.here.Root.Spawn(actor.PropsFromFunc(func(c actor.Context) {
				if c.Sender() != nil {
					c.Forward(s.target)
				}
			}))
			s.here.Root.Send(via, &actor.MessageEnvelope{Header: map[string]string{"tenant": "acme"}, Message: wrapperspb.String("header"), Sender: s.self})
		}, want: []string{"acme"}},
		"Watch of a living actor": {play: watch},
		"Watch twice":             {play: func(s *plainScene) { watch(s); watch(s); stop(s) }, want: []string{stopped}},
		"Watch of an actor that has ended": {
			play: func(s *plainScene) { stop(s); actorstest.Sleep(0); watch(s) }, want: []string{"terminated true NotFound"},
		},
		"Watch across a restart": {play: func(s *plainScene) {
			s.target = s.there.Root.WithGuardian(actor.DefaultSupervisorStrategy()).Spawn(restarting())
			s.target = actor.NewPID(s.target.GetAddress(), s.target.GetId())
			watch(s)
			s.do(func(c actor.Context) { c.Send(s.target, wrapperspb.String("panic")) })
			s.do(func(c actor.Context) { c.Request(s.target, hello) })
			stop(s)
		}, want: []string{"hello", stopped}},
		"Unwatch": {play: func(s *plainScene) { watch(s); s.do(func(c actor.Context) { c.Unwatch(s.target) }); stop(s) }},
		"Stop":    {play: func(s *plainScene) { watch(s); s.do(func(c actor.Context) { c.Stop(s.target) }) }, want: []string{stopped}},
		"Poison":  {play: func(s *plainScene) { watch(s); s.do(func(c actor.Context) { c.Poison(s.target) }) }, want: []string{stopped}},
		"StopFuture": {
			play: func(s *plainScene) {
				s.do(func(c actor.Context) { s.note(c.StopFuture(s.target).Wait()); s.await(c, hello) })
			}, want: []string{"<nil>", "true"},
		},
		"PoisonFuture": {
			play: func(s *plainScene) {
				s.do(func(c actor.Context) { s.note(c.PoisonFuture(s.target).Wait()); s.await(c, hello) })
			}, want: []string{"<nil>", "true"},
		},
		"Watch when the member ends": {
			play: func(s *plainScene) { watch(s); s.w.sever("a:1", "b:1") }, want: []string{"terminated true AddressTerminated"}, farOnly: true,
		},
		"a request that is no protobuf message": {
			play: func(s *plainScene) { s.do(func(c actor.Context) { s.await(c, neverDeclared{}) }) }, want: []string{"true"}, farOnly: true,
		},
		"a reply that is no protobuf message": {
			play: func(s *plainScene) { // the future times out: a dead letter would say that nobody has handled the request
				s.do(func(c actor.Context) { s.await(c, wrapperspb.String("plain reply")) })
				actorstest.Sleep(time.Hour)
			}, want: []string{"false"}, farOnly: true,
		},
		"a watcher that ends": {play: func(s *plainScene) {
			watch(s)
			s.here.Root.Stop(s.self)
			actorstest.Sleep(time.Second)
			s.w.mu.Lock()
			s.w.lose = func([]byte) bool { s.note("the watch was left behind"); return false }
			s.w.mu.Unlock()
			stop(s)
		}, farOnly: true},
	} {
		for _, far := range []bool{false, true} {
			if c.farOnly && !far {
				continue
			}
			t.Run(fmt.Sprint(name, ", far=", far), func(t *testing.T) {
				runWorld(t, true, func(t *testing.T, w *world, a, b *actor.ActorSystem) {
					s := &plainScene{w: w, here: a, there: a}
					if far {
						s.there = b
					}
					s.self = a.Root.Spawn(actor.PropsFromProducer(func() actor.Actor { return s }))
					s.target = actor.NewPID(s.there.Address(), s.there.Root.Spawn(actor.PropsFromFunc(plainTarget)).GetId())
					c.play(s)
					actorstest.Sleep(time.Second)
					if !slices.Equal(s.seen, c.want) {
						t.Errorf("got %q, want %q", s.seen, c.want)
					}
				})
			})
		}
	}
}
