package active

import (
	"context"
	"errors"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/process"
)

// Only the caller's member sees a RequestFuture time out, while calls to an app actor count on the member that runs it. So a router counts
// how its futures end, and reports that to the door.

// reportFuturesAfter is the longest time for which a router keeps an outcome to itself.
const reportFuturesAfter = time.Second

// A future is the process of an actor.Future.
type future interface{ PipeTo(pids ...*actor.PID) }

// NewFuture returns a pointer in the oldest supported Proto.Actor, and an interface in the newest.
var _ = func() future { return actor.NewFuture(nil, 0) }

// futureOf returns the future of this member that waits for the answer to a message, if there is one.
func futureOf(system *actor.ActorSystem, envelope any) (future, bool) {
	sender := actor.UnwrapEnvelopeSender(envelope)
	if _, isCall := actor.UnwrapEnvelopeMessage(envelope).(*process.Request); isCall || sender == nil || !process.IsLocal(system, sender) {
		return nil, false
	}
	proc, _ := system.ProcessRegistry.GetLocal(sender.GetId())
	f, is := proc.(future)
	return f, is
}

// isExpiredFuture reports whether a message is a RequestFuture of this member that waits no more.
func isExpiredFuture(system *actor.ActorSystem, envelope any) bool {
	sender := actor.UnwrapEnvelopeSender(envelope)
	if !departure.IsFutureRequest(envelope) || !process.IsLocal(system, sender) {
		return false
	}
	_, waits := system.ProcessRegistry.GetLocal(sender.GetId())
	return !waits
}

// A futureCounter is the process that gets a copy of the result of each future that has gone to one activation.
type futureCounter struct {
	system   *actor.ActorSystem
	life     context.Context
	me, door *actor.PID
	types    *gotypes.Uses

	holders        atomic.Int64 // the open futures, and the router while the activation is the present one
	answered, late atomic.Uint32
	isReportDue    atomic.Bool
}

// futureCounters numbers the counters, for their ids.
var futureCounters atomic.Uint64

func newFutureCounter(life context.Context, system *actor.ActorSystem, door *actor.PID) *futureCounter {
	c := &futureCounter{system: system, life: life, door: door, types: gotypes.UsesOf(system)}
	c.holders.Store(1)
	c.me, _ = system.ProcessRegistry.Add(c, "to-active-futures/"+strconv.FormatUint(futureCounters.Add(1), 10))
	return c
}

func (c *futureCounter) follow(f future) {
	c.holders.Add(1)
	f.PipeTo(c.me)
}

// release ends one hold on the counter, which may be nil.
func (c *futureCounter) release() {
	if c != nil && c.holders.Add(-1) == 0 {
		c.system.ProcessRegistry.Remove(c.me)
	}
}

// SendUserMessage implements actor.Process. A dead letter is a failure, since the actor may have forwarded the message. The door ignores
// those of a role that has ended.
func (c *futureCounter) SendUserMessage(_ *actor.PID, result any) {
	defer c.release()
	switch err, _ := result.(error); {
	case errors.Is(err, actor.ErrTimeout), errors.Is(err, actor.ErrDeadLetter):
		c.late.Add(1)
	default:
		c.answered.Add(1)
		c.types.Note(result)
	}
	if !c.isReportDue.Swap(true) {
		time.AfterFunc(reportFuturesAfter, c.report)
	}
}

// SendSystemMessage implements actor.Process.
func (*futureCounter) SendSystemMessage(*actor.PID, any) {}

// Stop implements actor.Process.
func (*futureCounter) Stop(*actor.PID) {}

// report ignores a refusal: the activation has ended.
func (c *futureCounter) report() {
	c.isReportDue.Store(false)
	_, _ = process.Call[any](c.life, c.system, c.door, doors.FutureReport{Answered: c.answered.Swap(0), Late: c.late.Swap(0)})
}
