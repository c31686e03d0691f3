package leader

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/control/agent"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

const pairGroup = "- {name: pair, members: [a1, b1], pair: {active: [switch]}}"

// TestOrdersAreCarriedOut: the leader plans, every member obeys, and everybody can read where things stand.
func TestOrdersAreCarriedOut(t *testing.T) {
	inCluster(t, pairGroup, func(c *cluster) {
		c.happened("a1 normal epoch 1", "b1 normal")
		for name, m := range c.members {
			order := m.order("pair")
			if order.Active == nil || order.Active.Member.Name != "a1" || len(order.Standby) != 1 {
				t.Errorf("%s has the order %v", name, order)
			}
			instances := m.reports()
			if len(instances) != 2 || instances[0].Member.Name != "a1" || instances[0].Start != "normal" || instances[1].Phase != record.Running {
				t.Errorf("%s has the instances %v", name, instances)
			}
			if membership := m.records.View().Membership; len(membership.Members) != 3 || membership.Members[2].State != model.Up || len(membership.Alarms) != 0 {
				t.Errorf("%s reads %v", name, membership)
			}
		}
	})
}

func TestASwitchoverHandsOver(t *testing.T) {
	inCluster(t, pairGroup, func(c *cluster) {
		c.happened("a1 normal epoch 1", "b1 normal")
		c.leader().switchover("pair")
		c.pass(time.Second)
		c.happened("a1 stops as active", "b1 takeover(a1) epoch 2 with what a1 left", "a1 normal")
		if w := c.leader().ask(model.Wish{What: model.Move, Unit: model.Unit{Group: "nowhere"}}); w.Code != model.UnknownUnit {
			t.Errorf("a group that is not there: %+v", w)
		}
	})
}

// TestALargeHandoverDoesNotKeepAGroupFromItsSuccessor, neither one that is too large at all nor one that only this
// dictionary refuses: the takeover goes on without it.
func TestALargeHandoverDoesNotKeepAGroupFromItsSuccessor(t *testing.T) {
	for _, c := range []struct {
		name   string
		leaves int
		limits []gdict.Option
	}{
		{"more than an instance may hand over", 1 << 20, nil},
		{"more than the dictionary takes", 5000, []gdict.Option{gdict.MaxValue(4000)}},
	} {
		t.Run(c.name, func(t *testing.T) {
			inCluster(t, pairGroup, func(cl *cluster) {
				cl.happened("a1 normal epoch 1", "b1 normal")
				cl.mu.Lock()
				cl.leaves = c.leaves
				cl.mu.Unlock()
				cl.leader().switchover("pair")
				cl.pass(time.Second)
				cl.happened("a1 stops as active", "b1 takeover(a1) epoch 2", "a1 normal")
			}, c.limits...)
		})
	}
}

// TestAWishSurvivesItsLeader: the leader is cut off just after it was asked, through another member, to block the active's
// member. The next leader carries it out.
func TestAWishSurvivesItsLeader(t *testing.T) {
	inCluster(t, pairGroup, func(c *cluster) {
		c.happened("a1 normal epoch 1", "b1 normal")
		leader := c.leader()
		asked := c.members["c1"]
		if leader == asked {
			asked = c.members["b1"]
		}
		if _, err := store.Ask(c.t.Context(), asked.dict, model.Wish{What: model.Block, Member: "a1"}); err != nil {
			t.Fatal(err)
		}
		c.cut(leader.self.Name, true)
		c.pass(5 * time.Second)
		c.cut(leader.self.Name, false)
		c.pass(5 * time.Second)
		wishes := asked.records.Wishes()
		if len(wishes) != 1 || wishes[0].State != model.Done {
			t.Errorf("the wish is %+v", wishes)
		}
		if o := asked.order("pair"); o.Active == nil || o.Active.Member.Name == "a1" {
			t.Errorf("the order is %+v", o)
		}
	})
}

// TestAMassFailureIsARecord: two of five members are lost, and one may be. The pause outlives its leader, and ends when they are back.
func TestAMassFailureIsARecord(t *testing.T) {
	inCluster(t, `
members: {a1: {}, b1: {}, c1: {}, d1: {}, e1: {}}
max_lost: 1
groups: [{name: solo, on: [a1, b1, c1, d1, e1], run: [switch], packed: true}]
`, func(c *cluster) {
		c.happened("a1 normal epoch 1")
		pause := func(want model.WishState) {
			t.Helper()
			wishes := c.leader().records.Wishes()
			if len(wishes) != 1 || wishes[0].ID != model.OwnPause || wishes[0].What != model.Pause || wishes[0].State != want {
				t.Errorf("the pause should be %v, and the wishes are %+v", want, wishes)
			}
		}
		c.cut("a1", true)
		c.cut("b1", true)
		c.pass(5 * time.Second)
		c.happened("a1 stops as active")
		pause(model.Done)
		next := "d1"
		if c.leader().self.Name == next {
			next = "e1"
		}
		if err := c.leader().group.TransferLeadership(c.t.Context(), next); err != nil {
			t.Fatal(err)
		}
		c.pass(5 * time.Second)
		c.happened()
		pause(model.Done)
		c.cut("b1", false)
		c.cut("a1", false)
		c.pass(5 * time.Second)
		pause(model.Withdrawn)
		if o := c.leader().order("solo"); o.Active == nil || o.Active.Epoch != 2 {
			t.Errorf("the order is %+v", o)
		}
		c.lines = nil
	})
}

// TestAMemberThatIsCutOffStopsInTime: its lease ends, its instance stops, and only then another one is active. When it is
// back it becomes the standby. pass looks all the time that never two are active.
func TestAMemberThatIsCutOffStopsInTime(t *testing.T) {
	inCluster(t, pairGroup, func(c *cluster) {
		c.happened("a1 normal epoch 1", "b1 normal")
		c.cut("a1", true)
		c.pass(5 * time.Second)
		c.happened("a1 stops as active", "b1 failover(a1) epoch 2")
		c.cut("a1", false)
		c.pass(5 * time.Second)
		c.happened("a1 normal")
	})
}

// TestALeaderThatIsHeldUpInItsLookActivatesNobody: a1 is silent for less than its lease, and the leader reads that
// just then. When it goes on, the moment that it has read is over, and a1 has a later lease.
func TestALeaderThatIsHeldUpInItsLookActivatesNobody(t *testing.T) {
	inCluster(t, pairGroup, func(c *cluster) {
		c.happened("a1 normal epoch 1", "b1 normal")
		if err := c.leader().group.TransferLeadership(c.t.Context(), "c1"); err != nil {
			t.Fatal(err)
		}
		c.pass(time.Second)
		c.mu.Lock()
		heldUp := false
		c.stall = func(m *testMember) {
			view := m.group.View()
			lost := slices.ContainsFunc(view.Members, func(s genleader.MemberStatus) bool { return s.Name == "a1" && s.State == genleader.Suspect })
			if lost && !heldUp {
				heldUp = true
				time.Sleep(3 * time.Second)
			}
		}
		c.mu.Unlock()
		c.cut("a1", true)
		c.pass(560 * time.Millisecond) // half a lease, and no more than it takes to stand for election
		c.cut("a1", false)
		c.pass(5 * time.Second)
		if !heldUp {
			t.Fatal("the leader was not held up")
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		if !c.active[held{"a1", "pair/switch"}].Active() || c.active[held{"b1", "pair/switch"}] != nil {
			t.Errorf("a1 acts: %v; happened:\n  %s", c.active[held{"a1", "pair/switch"}].Active(), strings.Join(c.lines, "\n  "))
		}
	})
}

// The leader reads its view before the dictionary. A process writes its record once, so an erased one would be missing for good.
func TestAProcessThatJoinsDuringALookKeepsItsRecord(t *testing.T) {
	inCluster(t, pairGroup, func(c *cluster) {
		leader := c.leader()
		c.members["c1"].stop()
		c.pass(3 * time.Second)
		var heldUp atomic.Bool
		c.mu.Lock()
		delete(c.members, "c1")
		c.stall = func(m *testMember) {
			if m == leader && !heldUp.Swap(true) {
				time.Sleep(3 * time.Second)
			}
		}
		c.mu.Unlock()
		leader.system.Root.Send(leader.leader.Load(), Look{})
		c.start("c1", 9)
		c.pass(10 * time.Second)
		records := leader.records.View().Members
		if _, has := records[c.members["c1"].self]; !has || len(records) != 3 {
			t.Errorf("the records are %v", records)
		}
	})
}

// TestAMemberThatIsCutOffKnowsWhatRunsOnIt, although it cannot write that down for others.
func TestAMemberThatIsCutOffKnowsWhatRunsOnIt(t *testing.T) {
	inCluster(t, pairGroup, func(c *cluster) {
		m := c.members["a1"]
		shows := func(want string) {
			t.Helper()
			if got := m.here.Reports(); len(got) != 1 || got[0].Member != m.self || got[0].Instance.String() != "pair/switch" || got[0].String() != want {
				t.Errorf("here are %v, want %s", got, want)
			}
		}
		shows("running active e1 after normal")
		c.cut("a1", true)
		c.pass(5 * time.Second)
		shows(`idle e1 err="lease lost"`)
		if told := m.reports(); told[0].Phase != record.Running {
			t.Errorf("the dictionary has heard of it: %v", told[0])
		}
		c.cut("a1", false)
		c.pass(5 * time.Second)
		shows("running standby e2")
	})
}

// TestAnInstanceThatFailedIsTriedAgain: there is nowhere else to go, so it is tried again in its place after the pause
// that follows a failure.
func TestAnInstanceThatFailedIsTriedAgain(t *testing.T) {
	inCluster(t, "- {name: solo, on: [a1], run: [switch]}", func(c *cluster) {
		c.happened("a1 normal epoch 1")
		c.mu.Lock()
		c.failing = true
		ctx := c.active[held{"a1", "solo/switch"}]
		c.mu.Unlock()
		ctx.Fail(errors.New("broken"))
		c.pass(20 * time.Second)
		c.mu.Lock()
		c.failing, c.lines = false, nil
		c.mu.Unlock()
		c.pass(3 * time.Second)
		c.happened("a1 normal epoch 8")
	})
}

// TestAStopTellsThatEverythingHasStopped: what the last reports say is in the dictionary before the controller ends.
func TestAStopTellsThatEverythingHasStopped(t *testing.T) {
	inCluster(t, pairGroup, func(c *cluster) {
		c.happened("a1 normal epoch 1", "b1 normal")
		m := c.members["a1"]
		m.system.Root.Send(m.agent.Load(), agent.Stop{Patience: 5 * time.Second})
		if reason := <-m.ended; !errors.Is(reason, process.ErrNormal) {
			t.Errorf("ended: %v", reason)
		}
		synctest.Wait()
		for _, i := range m.reports() {
			if i.Member.Name == "a1" && i.Phase != record.Idle {
				t.Errorf("the last report of a1 is %v", i)
			}
		}
		c.pass(time.Second)
		c.happened("a1 stops as active", "b1 takeover(a1) epoch 2 with what a1 left")
	})
}

// TestAMemberThatStopsHandsOver, whether it leads or not, to its standby or, in a group of tiers, to the next candidate:
// the successor has the group, and what was left to it, before the member's controller ends.
func TestAMemberThatStopsHandsOver(t *testing.T) {
	for name, groups := range map[string]string{"pair": pairGroup, "tiers": "- {name: pair, on: [a1, b1], run: [switch]}"} {
		for _, leads := range []string{"a1", "c1"} {
			t.Run(name+" led by "+leads, func(t *testing.T) {
				inCluster(t, groups, func(c *cluster) {
					if leader := c.leader(); leader.self.Name != leads {
						if err := leader.group.TransferLeadership(c.t.Context(), leads); err != nil {
							t.Fatal(err)
						}
					}
					c.pass(time.Second)
					c.mu.Lock()
					c.lines = nil
					c.mu.Unlock()
					m := c.members["a1"]
					m.system.Root.Send(m.agent.Load(), agent.Stop{Patience: 5 * time.Second})
					if reason := <-m.ended; !errors.Is(reason, process.ErrNormal) {
						t.Errorf("ended: %v", reason)
					}
					if order := m.order("pair"); order.Active == nil || order.Active.Member.Name != "b1" {
						t.Errorf("a1 has ended, and the group's order is %v", order)
					}
					c.happened("a1 stops as active", "b1 takeover(a1) epoch 2 with what a1 left")
				})
			})
		}
	}
}

// TestAMemberThatStopsAloneDoesNotWait for a successor that there is not.
func TestAMemberThatStopsAloneDoesNotWait(t *testing.T) {
	inCluster(t, "- {name: solo, on: [a1], run: [switch]}", func(c *cluster) {
		m, began := c.members["a1"], time.Now()
		m.system.Root.Send(m.agent.Load(), agent.Stop{Patience: 5 * time.Second})
		if reason := <-m.ended; !errors.Is(reason, process.ErrNormal) {
			t.Errorf("ended: %v", reason)
		}
		if took := time.Since(began); took > 500*time.Millisecond {
			t.Errorf("it took %v", took)
		}
		c.happened("a1 normal epoch 1", "a1 stops as active")
	})
}

// TestAStopWithNobodyToHearIt: a member that is cut off waits for a successor no longer than its lease runs, and ends with
// nothing told.
func TestAStopWithNobodyToHearIt(t *testing.T) {
	inCluster(t, pairGroup, func(c *cluster) {
		m := c.members["a1"]
		c.cut("a1", true)
		began := time.Now()
		m.system.Root.Send(m.agent.Load(), agent.Stop{Patience: 5 * time.Second})
		if reason := <-m.ended; !errors.Is(reason, process.ErrNormal) {
			t.Errorf("it ended with %v", reason)
		}
		if took := time.Since(began); took > 1500*time.Millisecond { // a lease, and the patience of telling
			t.Errorf("it took %v", took)
		}
	})
}

// TestHistoryTellsWhatMovedUnits: every member reads why the pair has moved, and for how long nobody was active.
func TestHistoryTellsWhatMovedUnits(t *testing.T) {
	inCluster(t, pairGroup, func(c *cluster) {
		c.leader().switchover("pair")
		c.cut("b1", true)
		c.pass(5 * time.Second)
		c.cut("b1", false)
		c.pass(5 * time.Second)
		for name, m := range c.members {
			history := m.records.History()
			if len(history) != 2 {
				t.Fatalf("%s reads %+v", name, history)
			}
			for i, want := range []struct {
				from  string
				kind  app.Kind
				least time.Duration
			}{{"a1", app.Takeover, 0}, {"b1", app.Failover, 500 * time.Millisecond}} {
				e := history[i]
				if e.From.Name != want.from || e.Kind != want.kind || e.Count != 1 || e.Longest < want.least || e.Longest > 3*time.Second || e.Leader.Name == "" || e.Cause == "" {
					t.Errorf("%s reads %+v, wanted %+v", name, e, want)
				}
			}
		}
	})
}
