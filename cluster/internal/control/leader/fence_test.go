package leader

import (
	"context"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/model"
)

// TestALeaderThatIsCutOffFencesNobody: all others look lost to it, and it does not know yet that it leads no more.
func TestALeaderThatIsCutOffFencesNobody(t *testing.T) {
	inCluster(t, pairGroup, func(c *cluster) {
		m, runs := c.leader(), 0
		h := &shell{
			Config: Config{
				Dict: m.dict, Logger: m.system.Logger(),
				Fence: func(context.Context, planner.Fence, []string) error { runs++; return nil },
			},
			system: m.system, self: m.leader.Load(),
		}
		f := fence{Fence: planner.Fence{Group: "pair", Member: model.Member{Name: "a1", Incarnation: 1}}, term: m.view().Term}
		f.until = time.Now().Add(time.Second)
		h.fence(context.Background(), f)
		if runs != 1 {
			t.Fatalf("%d runs with a majority, want 1", runs)
		}
		c.cut(m.self.Name, true)
		f.until = time.Now().Add(5 * time.Second)
		h.fence(context.Background(), f)
		c.cut(m.self.Name, false)
		c.pass(5 * time.Second)
		f.until = time.Now().Add(5 * time.Second)
		h.fence(context.Background(), f) // another term has begun since
		if runs != 1 {
			t.Errorf("it ran cut off, or in a term that is over: %d runs", runs)
		}
	})
}

func TestACancelledFenceEndsItsCommand(t *testing.T) {
	inCluster(t, pairGroup, func(c *cluster) {
		m, began := c.leader(), make(chan context.Context, 1)
		h := &shell{
			Config: Config{
				Dict: m.dict, Logger: m.system.Logger(),
				Fence: func(ctx context.Context, _ planner.Fence, _ []string) error {
					began <- ctx
					<-ctx.Done()
					return ctx.Err()
				},
			},
			system: m.system, self: m.leader.Load(), fences: map[uint64]context.CancelFunc{},
		}
		h.perform(nil, fence{run: 7, term: m.view().Term, until: time.Now().Add(time.Minute)})
		command := <-began
		h.perform(nil, cancelFence{run: 7})
		if err := command.Err(); err != context.Canceled {
			t.Errorf("the context of the command: %v, want it cancelled", err)
		}
		c.pass(time.Second)
	})
}
