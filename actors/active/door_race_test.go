package active_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// endings are the events after which an instance may stop without another look at its mailbox.
var endings = map[string]func(*departure.Departure){"a planned stop": (*departure.Departure).BeginDrain, "a failure": (*departure.Departure).Close}

// A postHook stands in for an instance or a router.
type postHook struct {
	actor.Process
	posted func()
}

func (h postHook) SendUserMessage(*actor.PID, any) { h.posted() }

func hookAt(system *actor.ActorSystem, id string, posted func()) *actor.PID {
	pid, _ := system.ProcessRegistry.Add(postHook{posted: posted}, id)
	return pid
}

// sendAsRouter gives a router's first message to the door of epoch 1.
func sendAsRouter(system *actor.ActorSystem) {
	door := system.NewLocalPID(doors.ID("till/app", 1))
	proc, _ := system.ProcessRegistry.Get(door)
	proc.(process.Routed).SendRouted(door, "hello", system.Address(), 1)
}

func TestTheEndOfARoleWaitsForAMessageThatHasPassedTheDoor(t *testing.T) {
	for name, end := range endings {
		system, leaving, ended := actorstest.System(), &departure.Departure{}, make(chan struct{})
		instance := hookAt(system, "instance", func() {
			go func() {
				end(leaving)
				close(ended)
			}()
			select {
			case <-ended:
				t.Errorf("%s has overtaken the message", name)
			case <-time.After(50 * time.Millisecond):
			}
		})
		doors.Open(system, "till/app", 1, leavingRole{context.WithValue(t.Context(), departure.Key{}, leaving)}, instance)
		sendAsRouter(system)
		<-ended
	}
}

func TestAMessageGoesBackFromADoorThatIsNotShutYet(t *testing.T) {
	for name, end := range endings {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var reached []string
			hookAt(system, departure.RouterID("till/app"), func() { reached = append(reached, "router") })
			instance := hookAt(system, "instance", func() { reached = append(reached, "instance") })
			leaving := &departure.Departure{}
			doors.Open(system, "till/app", 1, leavingRole{context.WithValue(t.Context(), departure.Key{}, leaving)}, instance)
			end(leaving)
			if sendAsRouter(system); !slices.Equal(reached, []string{"router"}) {
				t.Errorf("after %s, the message has reached %v", name, reached)
			}
		})
	}
}

func TestAMessageGoesBackFromADoorThatIsBeingOpenedAgain(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		defer doors.RemoveClosed(system)
		returned := 0
		hookAt(system, departure.RouterID("till/app"), func() { returned++ })
		failed := &departure.Departure{}
		failed.Close()
		doors.Open(system, "till/app", 1, leavingRole{context.WithValue(t.Context(), departure.Key{}, failed)}, hookAt(system, "instance", func() {}))()
		defer doors.Serve(system, "till/app", 1, direct("handler"))()
		if sendAsRouter(system); returned != 1 {
			t.Errorf("the message has gone back %d times", returned)
		}
	})
}

func TestARouterKeepsAMessageWhileTheDoorIsBeingOpened(t *testing.T) {
	on(t, func(t *testing.T, c *cluster, _ *active.Target) {
		routers := &active.Routers{}
		defer routers.Close()
		defer doors.Serve(c.system, "till/app", 1, direct("handler"))()
		c.choose(&activation{epoch: 1})
		c.system.Root.Send(active.New(c.system, "till/app", c, routers).Router(), "hello")
		arrived := make(chan any, 1)
		c.receive(1, func(sent any) { arrived <- sent })
		if actorstest.Sleep(time.Second); len(arrived) != 1 {
			t.Error("the message is lost")
		}
	})
}

func TestAMessageIsEitherHandledOrSentBack(t *testing.T) {
	type scene struct {
		take, shut, endRole func()
		leaving             *departure.Departure
	}
	for name, c := range map[string]struct {
		play func(scene)
		want string
	}{
		"taken, then shut":          {func(s scene) { s.take(); s.shut() }, "instance"},
		"never taken":               {func(s scene) { s.shut() }, "router"},
		"shut, then taken":          {func(s scene) { s.shut(); s.take() }, "router"},
		"taken after the role ends": {func(s scene) { s.endRole(); s.take(); s.shut() }, "router"},
		"a planned stop":            {func(s scene) { s.leaving.BeginDrain(); s.shut(); s.take() }, "router"},
		"a failure":                 {func(s scene) { s.endRole(); s.shut(); s.take() }, "router"},
	} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			defer doors.RemoveClosed(system)
			var reached []string
			var msg *doors.Message
			hookAt(system, departure.RouterID("till/app"), func() { reached = append(reached, "router") })
			instance := system.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) { msg, _ = ctx.Message().(*doors.Message) }))
			leaving := &departure.Departure{}
			held := endingRole{context.WithValue(t.Context(), departure.Key{}, leaving), &role{}}
			shut := doors.Open(system, "till/app", 1, held, instance)
			sendAsRouter(system)
			actorstest.Sleep(time.Millisecond)
			take := func() {
				if _, ok := msg.Take(); ok {
					reached = append(reached, "instance")
				}
			}
			if c.play(scene{take, shut, func() { held.Store(true) }, leaving}); strings.Join(reached, " ") != c.want {
				t.Errorf("%s: the message has reached %v", name, reached)
			}
		})
	}
}

// An endingRole has a departure, and is held until it is set.
type endingRole struct {
	context.Context
	*role
}

func TestADoorThatIsShutSendsLaterMessagesBack(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		defer doors.RemoveClosed(system)
		returned := 0
		hookAt(system, departure.RouterID("till/app"), func() { returned++ })
		leaving := &departure.Departure{}
		doors.Open(system, "till/app", 1, leavingRole{context.WithValue(t.Context(), departure.Key{}, leaving)}, hookAt(system, "instance", func() {}))()
		if sendAsRouter(system); returned != 1 {
			t.Errorf("the message has gone back %d times", returned)
		}
	})
}
