package appctrl_test

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/ctxext"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/genserver"
)

func TestAPIDReachesTheNextInstanceButCannotStopIt(t *testing.T) {
	for name, tree := range fronts() {
		onPair(t, app.Actor{Props: tree}, func(t *testing.T, s *stage) {
			var subscribers actor.PIDSet // it keeps the first PID of a name
			var events atomic.Uint64
			for epoch := uint64(1); epoch <= 3; epoch++ {
				s.tell(s.active(epoch))
				s.do(epoch, func(ctx actor.Context) { subscribers.Add(ctx.Self()) })
				if epoch > 1 {
					s.system.Root.Stop(subscribers.Get(0))
					s.system.Root.Poison(subscribers.Get(0))
				}
				s.system.Root.Send(subscribers.Get(0), deed(func(actor.Context) { events.Add(1) }))
				time.Sleep(time.Second)
				if got := events.Load(); got != epoch {
					t.Errorf("%s: %d of %d events have arrived", name, got, epoch)
				}
			}
		})
	}
}

func TestAnAbandonedActorDoesNotActThroughItsSuccessor(t *testing.T) {
	onPair(t, app.Actor{Props: fronts()["plain/top"]}, func(t *testing.T, s *stage) {
		s.tell(s.active(1))
		s.do(1, func(ctx actor.Context) {
			child, _ := ctx.SpawnNamed(actor.PropsFromFunc(doer), "child")
			blockForLong(ctx)
			ctx.Send(child, deed(func(actor.Context) { t.Error("the successor's child works for the abandoned actor") }))
		})
		time.Sleep(time.Minute)
		s.tell(s.active(2))
		var child *actor.PID
		s.do(2, func(ctx actor.Context) { child, _ = ctx.SpawnNamed(actor.PropsFromFunc(doer), "child") })
		if child == nil {
			t.Error("there is no successor")
		}
		time.Sleep(5 * time.Minute)
	})
}

func TestTheJournalShortensThePanicOfAnActor(t *testing.T) {
	onPair(t, app.Actor{Props: fronts()["plain/top"]}, func(t *testing.T, s *stage) {
		s.tell(s.active(1))
		s.do(1, func(actor.Context) { panic(strings.Repeat("long", 1<<14)) })
		time.Sleep(time.Second)
		entries, err := appctrl.Journal(t.Context(), s.system, s.pid)
		if text := fmt.Sprint(entries); !strings.Contains(text, "longlong") || len(text) > 1<<14 {
			t.Errorf("the journal has %d bytes: %v", len(text), err)
		}
	})
}

func TestAPIDStillReachesARestartedChild(t *testing.T) {
	onPair(t, app.Actor{Props: fronts()["plain/supervisor"]}, func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		var first *actor.PID
		s.do(2, func(ctx actor.Context) {
			first = ctx.Self()
			ctx.Stop(first)
		})
		time.Sleep(time.Second)
		if err := s.system.Root.RequestFuture(first, job("epoch"), time.Second).Wait(); err != nil {
			t.Error(err)
		}
	})
}

func TestAMiddlewareSeesACallAsItSeesAFuture(t *testing.T) {
	guarded := actor.PropsFromFunc(doer, actor.WithReceiverMiddleware(func(next actor.ReceiverFunc) actor.ReceiverFunc {
		return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
			if _, isJob := envelope.Message.(job); isJob {
				c.ActorSystem().Root.Send(envelope.Sender, "refused")
				return
			}
			next(c, envelope)
		}
	}))
	for _, tree := range []*actor.Props{guarded, supervised(app.TakesCalls(guarded))} {
		onPair(t, app.Actor{Props: tree}, func(t *testing.T, s *stage) {
			s.tell(s.active(2))
			if got, err := active.Call[any](t.Context(), s.target(2), job("epoch")); got != "refused" {
				t.Errorf("%v, %v", got, err)
			}
		})
	}
}

func TestTheCallerOfATopActorHearsOfItsPanic(t *testing.T) {
	onTill(t, func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		if _, err := active.Call[any](t.Context(), s.target(2), "panic"); !errors.Is(err, active.ErrUncertain) || !strings.Contains(err.Error(), "panic: till") {
			t.Error(err)
		}
	})
}

var usersExtension = ctxext.NextContextExtensionID()

func TestTheFirstContextExtensionIsTheUsers(t *testing.T) {
	if usersExtension != 1 {
		t.Errorf("its ID is %d, and Get panics above 2 unless Set has come first", usersExtension)
	}
}

type warmServer struct {
	workServer
	receive actor.ReceiveFunc
}

func (w warmServer) Init(ctx *genserver.Context) error {
	w.receive(ctx)
	return nil
}

func (w warmServer) HandleInfo(ctx *genserver.Context, _ any) genserver.Return {
	w.receive(ctx)
	return genserver.NoReply()
}

func TestAWarmStandbyIsToldOfItsPromotion(t *testing.T) {
	var seen *stage
	warm := func(ctx actor.Context) {
		role := app.From(ctx)
		switch msg := ctx.Message().(type) {
		case *actor.Started:
			seen.see("started as " + role.Role().String())
			ctx.Send(ctx.Self(), role.Role())
		case app.Role:
			if msg == app.Standby {
				seen.see("follows")
			}
		case *app.Promoted:
			seen.see(fmt.Sprintf("promoted %d %t %q", msg.Epoch, role.Active(), app.TakeHandover(ctx)))
		default:
			doer(ctx)
		}
	}
	server := genserver.Props(func() genserver.Server { return warmServer{receive: warm} })
	for _, front := range []*actor.Props{actor.PropsFromFunc(warm), server} {
		for _, tree := range []*actor.Props{front, parents["deep"](app.TakesCalls(front))} {
			onPair(t, app.Actor{Props: tree, Warm: true}, func(t *testing.T, s *stage) {
				seen = s
				s.tell(appctrl.Goal{Want: appctrl.Standby, Epoch: 1})
				s.saw(t, "started as standby", "follows")
				s.tell(appctrl.Goal{Want: appctrl.Active, Epoch: 2, Term: s.term, Handover: []byte("7")})
				s.saw(t, `promoted 2 true "7"`)
				s.answers(t, 2)
				s.tell(s.active(3))
				s.saw(t, "started as active", `promoted 3 true ""`)
				s.tell(appctrl.Goal{Want: appctrl.Standby, Epoch: 4})
				s.saw(t, "started as standby", "follows")
			})
		}
	}
}
