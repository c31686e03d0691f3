package app_test

import (
	"errors"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

func TestANamedActorRunsInSeveralGroupsOfAMember(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		held := lease.New(func() time.Duration { return 0 }, time.Hour)
		term := held.Extend(time.Now(), time.Now().Add(time.Hour))
		var started string
		newApp := app.Props("till", actor.PropsFromFunc(func(c actor.Context) {
			if _, is := c.Message().(*actor.Started); is {
				started = c.Self().GetId()
			}
		}))
		start := func(instance, want string) (stop func()) {
			t.Helper()
			started = ""
			ctx, leave := app.Enter(app.Entry{Instance: instance, Role: app.Active, Epoch: 1, Lease: held, Term: term, System: system})
			a := newApp()
			if err := a.Start(ctx, app.Start{Role: app.Active, Epoch: 1}); started != want || (want == "") != errors.Is(err, actor.ErrNameExists) {
				t.Errorf("%s has started as %q, want %q: %v", instance, started, want, err)
			}
			stop = func() {
				leave()
				ctx.Wait()
				if _, err := a.Stop(ctx); err != nil {
					t.Error(err)
				}
			}
			return stop
		}
		stopEast, stopWest := start("east/till", "till"), start("west/till", "till@west")
		defer start("north/1/till", "till/1")()
		defer start("south/1/till", "till/1@south")()
		start("east/till", "")() // while the former actor of the instance runs
		stopEast()
		start("west/till", "")()
		stopWest()
		start("west/till", "till")()
	})
}
