package active_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

type (
	undeclared struct{}
	// A newerReply is one that only the release of the instance knows.
	newerReply struct{}
)

func (newerReply) Carried() (string, any) { return "of.a.newer.release", nil }

func TestACallCountsAsItsCallerHasSeenIt(t *testing.T) {
	for name, c := range map[string]struct {
		request, reply any
		names          string
		isHandled      bool
	}{
		"the request cannot be sent":    {undeclared{}, "", "active_test.undeclared is neither a protobuf message nor declared: add a value of it to process.RegisterTypes", false},
		"the reply cannot be sent":      {"", undeclared{}, "active_test.undeclared is neither a protobuf message nor declared: add a value of it to process.RegisterTypes", true},
		"the caller lacks the reply":    {"", newerReply{}, "of.a.newer.release", true},
		"the caller wants another type": {"", 7, "want string, got int", true},
	} {
		t.Run(name, func(t *testing.T) {
			actorstest.Run(t, func(t *testing.T, here *actor.ActorSystem) {
				there, unlink := linkedTo(here, time.Millisecond)
				defer unlink()
				members, routers := &cluster{system: there, next: make(chan struct{})}, &active.Routers{}
				defer routers.Close()
				handled, now := 0, &activation{epoch: 1}
				instance := there.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
					if msg, is := ctx.Message().(*doors.Message); is {
						call, _ := msg.Take()
						handled++
						process.Respond(call.(*process.Request).From, c.reply, nil)
					}
				}))
				defer doors.Open(there, "till/app", 1, alwaysActive{}, instance)()
				members.choose(now)
				tally := (&outcome.Counter{Board: process.Outcomes(there), Subject: outcome.Subject{Instance: "till/app"}}).Tally()
				var verdict outcome.Verdict
				for range 10 {
					_, err := active.Call[string](t.Context(), active.New(here, "till/app", members, routers), c.request)
					if errors.Is(err, active.ErrUncertain) != c.isHandled || errors.Is(err, process.ErrUnsupported) == c.isHandled {
						t.Errorf("the error is %v", err)
					}
					actorstest.Sleep(time.Second)
					verdict, _ = tally.Close(time.Now())
				}
				if said := verdict.String(); verdict.Code != outcome.Failing || !strings.HasPrefix(said, "10 of the last 10 ") || !strings.Contains(said, c.names) {
					t.Errorf("the verdict is %v", verdict)
				}
				if (handled == 10) != c.isHandled {
					t.Errorf("%d calls were handled", handled)
				}
			})
		})
	}
}

type alwaysActive struct{}

func (alwaysActive) Active() bool { return true }
