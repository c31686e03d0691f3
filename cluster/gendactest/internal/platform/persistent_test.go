package platform_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/cluster/program"
)

// A journaled actor looks like one that embeds the Mixin of Proto.Actor's persistence.
type journaled struct{ actor.ReceiveFunc }

func (journaled) PersistReceive(proto.Message) {}
func (journaled) Recovering() bool             { return false }

func TestAPersistentActorThatIsDownShowsInTheStatus(t *testing.T) {
	var system atomic.Pointer[actor.ActorSystem]
	book := journaled{func(c actor.Context) {
		switch msg := c.Message().(type) {
		case *actor.Started:
			system.Store(c.ActorSystem())
		case time.Duration:
			time.Sleep(msg)
		}
	}}
	top := supervisor.Props(supervisor.Spec{Strategy: supervisor.OneForAll, Children: []supervisor.Child{
		{ID: "clerk", Props: actor.PropsFromFunc(func(actor.Context) {})},
		{ID: "book", Props: actor.PropsFromProducer(func() actor.Actor { return book })},
	}})
	playCell(t, withTill(program.Pair("till", top).On("worker")), idle, steady, func(c *cell) {
		system.Load().Root.Send(system.Load().NewLocalPID("till/book"), 50*time.Second)
		c.pass(time.Second)
		system.Load().Root.Stop(system.Load().NewLocalPID("till/clerk"))
		for _, want := range []bool{false, true, false} {
			c.pass(20 * time.Second)
			alarms := fmt.Sprint(c.Running()[0].Status().Alarms)
			c.want(strings.Contains(alarms, "till: actor-down: actor till/book is down because its predecessor still hangs") == want, "the alarms are %v", alarms)
		}
	})
}
