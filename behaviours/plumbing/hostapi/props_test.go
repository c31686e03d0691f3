package hostapi_test

import (
	"sync"
	"sync/atomic"
	"testing"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
)

// A counter counts the messages that reach it as a process.
type counter struct {
	actor.Mailbox
	posted atomic.Int64
}

func (c *counter) PostUserMessage(any) { c.posted.Add(1) }

// A PID keeps the process that it has found, until that has the mark. So a PID that misses the mark never reaches a namesake.
func TestAnActorThatLosesItsNameDuringAStopKeepsItsMark(t *testing.T) {
	system := actor.NewActorSystem()
	defer system.Shutdown()
	for round := range 5000 {
		var first, second counter
		proc := actor.NewActorProcess(&first)
		pid, _ := system.ProcessRegistry.Add(proc, "a")
		system.Root.Send(pid, "finds the process")
		var stoppers, running sync.WaitGroup
		running.Add(1)
		stoppers.Go(func() {
			running.Done()
			for range 500 {
				hostapi.TakeStopMark(system, pid, proc)
			}
		})
		running.Wait()
		system.ProcessRegistry.Remove(pid)
		stoppers.Wait()
		system.ProcessRegistry.Add(actor.NewActorProcess(&second), "a")
		if system.Root.Send(pid, "for the namesake"); second.posted.Load() != 1 {
			t.Fatalf("round %d: the PID still leads to the actor that has ended", round)
		}
		system.ProcessRegistry.Remove(pid)
	}
}
