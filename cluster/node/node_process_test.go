//go:build process

package node

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// TestAMemberAloneIsNotInItsCluster: nobody may take its empty dictionary for the cluster's.
func TestAMemberAloneIsNotInItsCluster(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.startWith(func(cfg *Config) { cfg.Admin = "127.0.0.1:0" }, "a1")
	n := c.nodes["a1"]
	dict := admin.Client{Addr: n.Admin()}.Dict()
	if _, err := dict.Get(t.Context(), "k", gdict.Local); !errors.Is(err, admin.ErrNotJoined) || !strings.Contains(err.Error(), `"a1" is gathering`) {
		t.Errorf("alone: %v", err)
	}
	c.start("b1", "w1")
	c.eventually("a1 is in the cluster", func() bool { return n.Joined() == nil })
	if _, err := dict.Get(t.Context(), "k", gdict.Linearizable); !errors.Is(err, admin.ErrKeyNotFound) {
		t.Errorf("in the cluster: %v", err)
	}
}

// TestPairStartsSwitchesOverAndMovesWhenItsMemberLeaves is the life of a pair without any failure.
func TestPairStartsSwitchesOverAndMovesWhenItsMemberLeaves(t *testing.T) {
	c := newCluster(t)
	c.start("a1", "b1", "w1")
	for _, at := range []string{"a1", "b1", "w1"} {
		c.eventually(at+" sees a1 active and b1 standby", c.settled(at, "a1", "b1"))
	}
	c.eventually("the leader tells how far everybody has the log", func() bool {
		s := c.nodes[c.nodes["a1"].Status().Leader].Status()
		return !slices.ContainsFunc(s.Members, func(m admin.Member) bool { return m.Sending != "replicate" || m.Log < s.Commit }) && s.Applied > 0
	})
	began := c.nodes["w1"].Status()
	pair, _ := began.Group("pair")
	first := pair.Epoch
	if least := uint64(c.nodes["w1"].core.Group().View().Bootstrapped.UnixMilli()); first != least+1 || !strings.Contains(strings.Join(began.Alarms, ""), "new and empty") {
		t.Errorf("the first epoch is %d, the cluster began at %d, and the alarms are %q", first, least, began.Alarms)
	}
	if err := c.nodes["w1"].Switchover(amply(t), "pair"); err != nil {
		t.Fatal(err)
	}
	c.eventually("b1 active and a1 standby", c.settled("w1", "b1", "a1"))
	if want := fmt.Sprintf(`b1 active takeover(a1) e%d "from a1"`, first+1); !c.log.has(want) {
		t.Errorf("b1 was not started as %s: %q", want, c.log.all())
	}
	c.stop("b1")
	c.eventually("a1 active again", func() bool {
		g, _ := c.nodes["w1"].Status().Group("pair")
		return g.Active == "a1" && g.Epoch == first+2 && g.Phase == "running"
	})
	c.start("b1")
	c.eventually("b1 returns as standby", c.settled("w1", "a1", "b1"))
	if g, _ := c.nodes["w1"].Status().Group("pair"); g.Epoch != first+2 {
		t.Errorf("epoch %d after a standby returned, want %d", g.Epoch, first+2)
	}
	var journal []appctrl.Entry
	for entry, err := range c.nodes["a1"].Journal(t.Context(), model.Instance{Unit: model.Unit{Group: "pair"}, App: "switch"}) {
		if err != nil {
			t.Fatal(err)
		}
		journal = append(journal, entry)
	}
	if last := len(journal) - 1; last < 5 || journal[last].To != appctrl.Running || journal[last].Epoch != first+2 {
		t.Errorf("the journal of a1 is %v", journal)
	}
	if err := appctrl.Replay(journal); err != nil {
		t.Error(err)
	}
}

func TestSwitchoverIsRefusedWithItsReason(t *testing.T) {
	c := newCluster(t)
	c.start("a1")
	ctx := amply(t)
	if err := c.nodes["a1"].Switchover(ctx, "pair"); !errors.Is(err, admin.ErrNoLeader) {
		t.Errorf("without a majority: %v, want ErrNoLeader", err)
	}
	c.start("b1", "w1")
	c.eventually("settled", c.settled("a1", "a1", "b1"))
	for _, at := range []string{"a1", "b1", "w1"} {
		c.eventually("settled at "+at, c.settled(at, "a1", "b1"))
		if err := c.nodes[at].Switchover(ctx, "nothing"); !errors.Is(err, admin.ErrUnknownGroup) {
			t.Errorf("unknown group at %s: %v, want ErrUnknownGroup", at, err)
		}
	}
	c.stop("b1")
	c.eventually("no standby", func() bool {
		g, _ := c.nodes["w1"].Status().Group("pair")
		return len(g.Standby) == 0 && len(c.nodes["w1"].Status().Alarms) == 2 // and that the cluster began just now
	})
	if err := c.nodes["w1"].Switchover(ctx, "pair"); !errors.Is(err, admin.ErrNoStandby) {
		t.Errorf("without a standby: %v, want ErrNoStandby", err)
	}
}

// TestTheLastOneShowsThatItHasStopped: nobody is left to write to, so what it tells others stays as it was.
func TestTheLastOneShowsThatItHasStopped(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.start("a1", "b1", "w1")
	c.eventually("settled", c.settled("a1", "a1", "b1"))
	c.kill("b1")
	c.kill("w1")
	c.eventually("a1 has stopped its instance, and says so", func() bool {
		s := c.nodes["a1"].Status()
		g, _ := s.Group("pair")
		i, _ := s.Instance("pair/switch", "a1")
		return s.Leader == "" && i.Phase == "idle" && i.Err == appctrl.LeaseLost && g.Phase == record.Unreported.String() && !s.AsOf.IsZero()
	})
	c.eventually("a1 says whom it misses", func() bool {
		alarms := c.nodes["a1"].Status().Alarms
		return len(alarms) > 0 && strings.Contains(alarms[0], "no leader: no link to b1, w1")
	})
	for _, m := range c.nodes["a1"].Status().Members {
		if want := map[bool]string{true: model.Up.String(), false: model.Unknown.String()}[m.Name == "a1"]; m.State != want {
			t.Errorf("%s is %s, want %s", m.Name, m.State, want)
		}
	}
}

func newClusterOnDisk(t *testing.T) *cluster {
	data := t.TempDir() // first, so that it is removed after the members have ended
	c := newCluster(t)
	c.data = data
	return c
}

func (c *cluster) start(names ...string) {
	c.t.Helper()
	c.startWith(func(*Config) {}, names...)
}

// startWith starts members whose configurations are changed.
func (c *cluster) startWith(change func(*Config), names ...string) {
	c.t.Helper()
	for _, name := range names {
		cfg := c.config(name)
		change(&cfg)
		n, err := Start(cfg)
		rig.Check(c.t, err)
		c.nodes[name] = n
	}
}

// kill ends a member without a goodbye.
func (c *cluster) kill(name string) {
	n := c.nodes[name]
	delete(c.nodes, name)
	n.core.Abort(nil)
}

// patience bounds a hang.
const patience = time.Minute

// eventually waits until something is so, and says what is so instead if it never is. It looks seldom, because members need the CPU to keep
// their leases.
func (c *cluster) eventually(what string, ok func() bool) {
	c.t.Helper()
	rig.Patience{Within: patience, Every: 50 * time.Millisecond}.Await(c.t, what, func() (any, bool) { return c, ok() })
}

// String has the status of each member, and what the application has seen.
func (c *cluster) String() (text string) {
	for name, n := range c.nodes {
		text += fmt.Sprintf("%s: %+v\n", name, n.Status())
	}
	return text + fmt.Sprintf("the application saw %q", c.log.all())
}

// settled says whether a member sees the group running on active with that standby.
func (c *cluster) settled(at, active, standby string) func() bool {
	return func() bool {
		s := c.nodes[at].Status()
		g, _ := s.Group("pair")
		i, _ := s.Instance("pair/switch", standby)
		for _, m := range s.Members { // the leader stores their states after the orders
			if (m.Name == active || m.Name == standby) && m.State != model.Up.String() {
				return false
			}
		}
		return g.Active == active && g.Phase == "running" && i.Role == "standby" && i.Phase == "running"
	}
}
