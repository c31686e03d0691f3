package remoting

import (
	"strings"
	"testing"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/process"
)

// A sink blocks the link that brings its messages, until hold is closed.
type sink struct {
	actor.Process
	hold chan struct{}
}

func (s *sink) SendUserMessage(*actor.PID, any) { <-s.hold }

func TestAFloodToAPausedPeerIsCountedAndCostsOthersNothing(t *testing.T) {
	a, b := pair(t)
	hold := make(chan struct{})
	flooded, _ := b.system.ProcessRegistry.Add(&sink{hold: hold}, "sink")
	innocent, _ := b.system.ProcessRegistry.Add(&noter{node: b}, "noter")
	flooded, innocent = actor.NewPID(b.Addr(), flooded.GetId()), actor.NewPID(b.Addr(), innocent.GetId())
	budget, large := process.QuotaOf(a.system), wrapperspb.Bytes(make([]byte, 1<<20))
	for range 100 {
		a.system.Root.Send(flooded, large)
	}
	dropped := budget.Refused()
	if all := budget.Overflows(); dropped == 0 || dropped > 100-64 || len(all) != 1 || all[0].Link != b.Addr() {
		t.Errorf("%d messages count as dropped, in %v", dropped, all)
	}
	for range 100 {
		a.system.Root.Send(innocent, wrapperspb.String(strings.Repeat("x", 100_000)))
	}
	a.system.Root.Send(innocent, wrapperspb.String("last"))
	close(hold)
	b.await(t, "last")
	if now := budget.Refused(); now != dropped {
		t.Errorf("%d messages to another actor are dropped", now-dropped)
	}
}
