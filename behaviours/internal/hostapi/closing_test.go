package hostapi_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/internal/hostapi"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A journaled actor looks like one that embeds the Mixin of Proto.Actor's persistence.
type journaled struct{ actor.ReceiveFunc }

func (journaled) PersistReceive(proto.Message) {}
func (journaled) Recovering() bool             { return false }

// A closingScene is an actor that takes a minute for one step of its stop.
type closingScene struct {
	slowIn    string // "Stopping", "its child", "Stopped", or "the gap" between the loss of its name and Stopped
	hasChild  bool
	panics    bool // in Stopping and Terminated
	isDeaf    bool // an outer middleware keeps Terminated from it
	isEvicted bool // its name is taken from the registry after ten seconds
	isPlain   bool
}

func (s closingScene) pause(in string) {
	if in == s.slowIn {
		time.Sleep(time.Minute)
	}
}

func (s closingScene) receive(c actor.Context) {
	switch c.Message().(type) {
	case *actor.Started:
		if s.hasChild {
			c.Spawn(actor.PropsFromFunc(func(c actor.Context) {
				if _, is := c.Message().(*actor.Stopping); is {
					s.pause("its child")
				}
			}))
		}
	case *actor.Stopping, *actor.Terminated:
		if s.pause("Stopping"); s.panics {
			panic("no cleanup")
		}
	case *actor.Stopped:
		s.pause("Stopped")
	}
}

// passOn stands in for persistence.Using.
func passOn(next actor.ReceiverFunc) actor.ReceiverFunc { return next }

func (s closingScene) props() *actor.Props {
	produce := func() actor.Actor {
		if s.isPlain {
			return actor.ReceiveFunc(s.receive)
		}
		return journaled{s.receive}
	}
	props := actor.PropsFromProducer(produce, actor.WithReceiverMiddleware(passOn), hostapi.NoteClosing)
	hostapi.PrecedeMiddleware(props, func(next actor.ReceiverFunc) actor.ReceiverFunc {
		return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
			switch envelope.Message.(type) {
			case *actor.Stopped:
				s.pause("the gap")
			case *actor.Terminated:
				if s.isDeaf {
					return
				}
			}
			next(c, envelope)
		}
	})
	return props
}

func TestAPersistentActorBearsItsNameUntilStoppedHasReturned(t *testing.T) {
	for scene, want := range map[closingScene]bool{
		{slowIn: "Stopped"}:                                    true,
		{slowIn: "Stopped", panics: true}:                      true,
		{slowIn: "Stopped", panics: true, hasChild: true}:      true,
		{slowIn: "Stopped", isDeaf: true, hasChild: true}:      true,
		{slowIn: "Stopped", isPlain: true}:                     false,
		{slowIn: "the gap"}:                                    true,
		{slowIn: "the gap", hasChild: true}:                    true,
		{slowIn: "Stopping", isEvicted: true}:                  false,
		{slowIn: "its child", hasChild: true, isEvicted: true}: false,
	} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			pid, _ := system.Root.SpawnNamed(scene.props(), "book")
			own := hostapi.BearerOf(system, "book")
			system.Root.Stop(pid)
			if actorstest.Sleep(10 * time.Second); scene.isEvicted {
				system.ProcessRegistry.Remove(pid)
			}
			if bearer := hostapi.BearerOf(system, "book"); (bearer == own) != want || (bearer == nil) == want {
				t.Errorf("%+v: the bearer is %v", scene, bearer)
			}
			if actorstest.Sleep(time.Minute); hostapi.BearerOf(system, "book") != nil {
				t.Errorf("%+v: the name has a bearer after the end", scene)
			}
		})
	}
}

func TestTheEndOfAnEvictedActorLeavesTheNameToItsSuccessor(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		first, _ := system.Root.SpawnNamed(closingScene{slowIn: "Stopping"}.props(), "book")
		system.Root.Stop(first)
		actorstest.Sleep(30 * time.Second)
		system.ProcessRegistry.Remove(first)
		second, _ := system.Root.SpawnNamed(closingScene{slowIn: "Stopped"}.props(), "book")
		own := hostapi.BearerOf(system, "book")
		system.Root.Stop(second)
		if actorstest.Sleep(45 * time.Second); hostapi.BearerOf(system, "book") != own {
			t.Error("the successor has lost its name in Stopped")
		}
		if actorstest.Sleep(time.Minute); hostapi.BearerOf(system, "book") != nil {
			t.Error("the name has a bearer after the end")
		}
	})
}

func TestAPanicOutsideOfAStopGoesToTheSupervisorOfAPersistentActor(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var starts atomic.Int64
		props := actor.PropsFromProducer(func() actor.Actor {
			return journaled{func(c actor.Context) {
				switch c.Message().(type) {
				case *actor.Started:
					if starts.Add(1) == 1 {
						c.Stop(c.Spawn(actor.PropsFromFunc(func(actor.Context) {})))
					}
				case *actor.Terminated:
					panic("no child")
				}
			}}
		}, actor.WithReceiverMiddleware(passOn), hostapi.NoteClosing)
		system.Root.Spawn(props)
		if actorstest.Sleep(time.Second); starts.Load() != 2 {
			t.Errorf("%d starts", starts.Load())
		}
	})
}
