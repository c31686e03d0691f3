package leader

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// TestAWishIsNeverHalfDone cuts off the leader, the member that a unit is on, or the one that it goes to, or the first two
// together, at many moments of each wish, and for longer than a lease. When all are back, the wish has ended, and the unit is as
// it says. That never two are active is looked at all the time.
func TestAWishIsNeverHalfDone(t *testing.T) {
	long.Test(t)
	pair := model.Unit{Group: "pair"}
	for _, wish := range []model.Wish{
		{What: model.Move, Unit: pair},
		{What: model.Restart, Unit: pair},
		{What: model.Block, Member: "a1"},
		{What: model.Halt, Unit: pair},
		{What: model.Drain, Member: "a1"},
		{What: model.Mode, Mode: "night"},
	} {
		for _, lost := range []string{"leader", "source", "destination", "leader and source"} {
			for _, after := range []time.Duration{0, time.Millisecond, 3 * time.Millisecond, 12 * time.Millisecond, 60 * time.Millisecond} {
				t.Run(fmt.Sprintf("%v, %s lost after %v", wish.What, lost, after), func(t *testing.T) {
					inCluster(t, pairGroup+"\nmodes: {night: []}", func(c *cluster) { c.sweep(wish, lost, after) })
				})
			}
		}
	}
}

func (c *cluster) sweep(wish model.Wish, lost string, after time.Duration) {
	leader, asked := c.leader(), c.members["c1"]
	c.loseAfterAsking(wish, after, map[string][]string{
		"leader": {leader.self.Name}, "source": {"a1"}, "destination": {"b1"}, "leader and source": {leader.self.Name, "a1"},
	}[lost])
	wishes := asked.records.Wishes()
	for _, w := range wishes {
		if w.State == model.Open {
			c.t.Errorf("the wish is %v: %s", w.State, w.Reason)
		}
	}
	o, active := asked.order("pair"), c.acting()["pair/switch"]
	switch {
	case len(wishes) == 0 || wish.What != model.Halt && wish.What != model.Mode:
		if len(active) != 1 || o.Active == nil || o.Active.Member.Name != active[0] {
			c.t.Errorf("%v are active under %+v", active, o)
		}
		if len(wishes) > 0 && wish.What.Empties() && len(active) == 1 && active[0] == "a1" {
			c.t.Error("a1 is blocked, and active")
		}
	case len(active) != 0:
		c.t.Errorf("%v are active, and the unit is halted", active)
	}
}

// loseAfterAsking is loseAfter with a wish that c1 asks for.
func (c *cluster) loseAfterAsking(wish model.Wish, after time.Duration, away []string) {
	c.loseAfter(func() {
		_, _ = store.Ask(c.t.Context(), c.members["c1"].dict, wish) // it may have been asked although this fails, and then it is judged as well
	}, after, away)
}

// loseAfter begins something, cuts members off a moment later, for longer than a lease, and lets everything come to rest.
func (c *cluster) loseAfter(ask func(), after time.Duration, away []string) {
	asked := make(chan struct{})
	go func() {
		defer close(asked)
		ask()
	}()
	time.Sleep(after)
	for _, name := range away {
		c.cut(name, true)
	}
	c.pass(4 * time.Second)
	for _, name := range away {
		c.cut(name, false)
	}
	c.pass(20 * time.Second)
	<-asked
}

// acting are the members that may act, by instance.
func (c *cluster) acting() map[string][]string {
	c.mu.Lock()
	defer c.mu.Unlock()
	members := map[string][]string{}
	for at, ctx := range c.active {
		if ctx.Active() {
			members[at.instance] = append(members[at.instance], at.member)
		}
	}
	return members
}

// toldTo is the configuration by which an instance acts.
func (c *cluster) toldTo(instance string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	for at, ctx := range c.active {
		if at.instance == instance && ctx.Active() {
			return string(ctx.Config())
		}
	}
	return ""
}

// TestARebalanceIsNeverHalfDone: four units are on a1, and b1 is to have two of them. Whoever is lost meanwhile, in the end the wish has
// ended, every unit is active once, and the members are as equal as the wish says.
func TestARebalanceIsNeverHalfDone(t *testing.T) {
	long.Test(t)
	const groups = "- {name: g, on: [[a1, b1]], copies: 4, run: [switch]}"
	for _, lost := range []string{"leader", "a1", "b1"} {
		for _, after := range []time.Duration{0, time.Millisecond, 3 * time.Millisecond, 12 * time.Millisecond, 60 * time.Millisecond} {
			t.Run(fmt.Sprintf("%s lost after %v", lost, after), func(t *testing.T) {
				inCluster(t, groups, func(c *cluster) { c.sweepRebalance(lost, after) })
			})
		}
	}
}

func (c *cluster) sweepRebalance(lost string, after time.Duration) {
	c.members["c1"].ask(model.Wish{What: model.Move, Unit: model.Unit{Group: "g"}, Member: "a1"})
	if lost == "leader" {
		lost = c.leader().self.Name
	}
	c.loseAfterAsking(model.Wish{What: model.Rebalance}, after, []string{lost})
	on := map[string]int{}
	acting := c.acting()
	for i := range 4 {
		o, active := c.members["c1"].order(fmt.Sprintf("g/%d", i+1)), acting[fmt.Sprintf("g/%d/switch", i+1)]
		if len(active) != 1 || o.Active == nil || o.Active.Member.Name != active[0] || o.MoveTo != (model.Member{}) {
			c.t.Errorf("%v are active under %+v", active, o)
			continue
		}
		on[active[0]]++
	}
	for _, w := range c.members["c1"].records.Wishes() {
		if w.State == model.Open || w.What == model.Rebalance && w.State == model.Done && lost != "a1" && lost != "b1" && on["a1"] != on["b1"] {
			c.t.Errorf("the %v is %v (%s), and the units are on %v", w.What, w.State, w.Reason, on)
		}
	}
}

// TestAMoveIsTakenBackOrDone: whenever somebody takes it back, it is withdrawn and the unit is where it was, or it is done and the unit has
// moved.
func TestAMoveIsTakenBackOrDone(t *testing.T) {
	ends := map[model.WishState]int{}
	for after := range 12 {
		inCluster(t, pairGroup, func(c *cluster) {
			c.mu.Lock()
			c.stall = func(*testMember) { time.Sleep(500 * time.Microsecond) } // each look takes a moment
			c.mu.Unlock()
			asked := c.members["c1"]
			w, err := store.Ask(c.t.Context(), asked.dict, model.Wish{What: model.Move, Unit: model.Unit{Group: "pair"}})
			if err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Duration(after) * 100 * time.Microsecond)
			for err = gdict.ErrConflict; errors.Is(err, gdict.ErrConflict); {
				asked.records.CatchUp()
				if known := asked.records.Wishes()[0]; known.Holds() {
					err = store.Withdraw(c.t.Context(), asked.dict, known, "ann", time.Now())
				} else {
					break
				}
			}
			c.pass(2 * time.Second)
			w = asked.records.Wishes()[0].Wish
			ends[w.State]++
			at := asked.order("pair").Active.Member.Name
			if moved := at == "b1"; w.State == model.Open || moved != (w.State == model.Done) {
				t.Errorf("taken back after %d steps, the move is %v (%s), and the pair is at %s", after, w.State, w.Reason, at)
			}
		})
	}
	if ends[model.Withdrawn] == 0 || ends[model.Done] == 0 {
		t.Errorf("the moments were badly chosen: %v", ends)
	}
}
