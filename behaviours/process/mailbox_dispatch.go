package process

import (
	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/sched"
)

// throughput is how many messages an actor handles before it lets others run: protoactor's own number.
const throughput = 300

// dispatcher runs each burst of messages in a new goroutine, as protoactor's does, but with a stack that is large enough.
// A new goroutine has 2 KB, which the way from a mailbox to a callback exceeds; the runtime then moves a dozen frames,
// and that costs more than all the rest of a call. Here it grows while there is nothing to move.
type dispatcher struct{ large bool }

var _ actor.Dispatcher = dispatcher{}

// WithLargeStack gives an actor 16 KB of stack from the start of each burst of messages; Props gives 8 KB. It saves time if most messages
// need that much, as nested protobuf does. It fits protoactor's own Props too. An idle actor has no stack in either case.
func WithLargeStack() actor.PropsOption { return actor.WithDispatcher(dispatcher{large: true}) }

func (d dispatcher) Schedule(run func()) {
	go func() {
		if d.large {
			sched.GrowLargeStack()
		} else {
			sched.GrowStack()
		}
		run()
	}()
}

func (dispatcher) Throughput() int { return throughput }
