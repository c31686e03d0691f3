package hostapi_test

import (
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
	panics    bool // in Stopping, which an outer middleware catches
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
	case *actor.Stopping:
		if s.pause("Stopping"); s.panics {
			panic("no cleanup")
		}
	case *actor.Stopped:
		s.pause("Stopped")
	}
}

func (s closingScene) props() *actor.Props {
	produce := func() actor.Actor {
		if s.isPlain {
			return actor.ReceiveFunc(s.receive)
		}
		return journaled{s.receive}
	}
	props := actor.PropsFromProducer(produce, actor.WithReceiverMiddleware(func(next actor.ReceiverFunc) actor.ReceiverFunc { return next }))
	hostapi.NoteClosing(props)
	hostapi.PrecedeMiddleware(props, func(next actor.ReceiverFunc) actor.ReceiverFunc {
		return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
			defer func() { _ = recover() }()
			if _, is := envelope.Message.(*actor.Stopped); is {
				s.pause("the gap")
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

// An evicted actor may get its Stopped under another name, which would leave the first one taken for ever.
func TestAnActorThatWasEvictedInStoppingDoesNotTakeItsNameBack(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		props := closingScene{slowIn: "Stopping"}.props()
		hostapi.PrecedeMiddleware(props, func(next actor.ReceiverFunc) actor.ReceiverFunc {
			return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
				if _, is := envelope.Message.(*actor.Stopped); !is {
					next(c, envelope)
				}
			}
		})
		pid, _ := system.Root.SpawnNamed(props, "book")
		system.Root.Stop(pid)
		actorstest.Sleep(10 * time.Second)
		system.ProcessRegistry.Remove(pid)
		if actorstest.Sleep(time.Minute); hostapi.BearerOf(system, "book") != nil {
			t.Error("the name is taken")
		}
	})
}
