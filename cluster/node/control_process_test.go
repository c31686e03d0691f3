//go:build process

package node

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// TestAMemberIsEmptiedAlthoughTheLeaderDies: an engineer has a1 blocked for an upgrade, and the leader is killed just after the
// wish was stored. The next one carries it out. Once it is taken back, a1 stands by.
func TestAMemberIsEmptiedAlthoughTheLeaderDies(t *testing.T) {
	c := newCluster(t)
	c.start("a1", "b1", "w1")
	c.eventually("settled", c.settled("w1", "a1", "b1"))
	leader := c.nodes["w1"].Status().Leader
	at := map[string]string{"w1": "b1", "a1": "w1", "b1": "w1"}[leader]
	control := c.nodes[at].Control()
	w, err := control.Ask(amply(t), model.Wish{What: model.Block, Member: "a1", By: "ann", Why: "upgrade"})
	if err != nil {
		t.Fatal(err)
	}
	c.kill(leader)
	c.start(leader)
	done, err := control.Await(amply(t), w.ID)
	if err != nil || done.State != model.Done {
		t.Fatalf("the wish is %+v: %v", done, err)
	}
	c.eventually("b1 is active alone", func() bool {
		g, _ := c.nodes[at].Status().Group("pair")
		return g.Active == "b1" && g.Phase == "running" && len(g.Standby) == 0
	})
	var why model.Explanation
	c.eventually("a1 is in contact", func() bool {
		why, err = control.Why(amply(t), model.Unit{Group: "pair"})
		return err == nil && len(why.Others) == 2 && why.Others[0].Code != model.OutOfContact
	})
	if why.Active != "b1" || why.Others[0].Code != model.IsBlocked || why.Others[0].Wish != w.ID || time.Since(why.AsOf) > time.Minute {
		t.Errorf("the pair is explained as %+v", why)
	}
	time.Sleep(time.Second) // it is blocked, and gets nothing
	if g, _ := c.nodes[at].Status().Group("pair"); g.Active != "b1" || len(g.Standby) != 0 {
		t.Errorf("a1 is blocked, and the pair is %+v", g)
	}
	if err := control.Withdraw(amply(t), w.ID, "ann"); err != nil {
		t.Fatal(err)
	}
	c.eventually("a1 stands by", c.settled(at, "b1", "a1"))
	if all := control.Wishes(); len(all) != 1 || all[0].State != model.Withdrawn || all[0].By != "ann" {
		t.Errorf("what was asked: %+v", all)
	}
	for _, name := range []string{"a1", "b1", "w1"} {
		if name != at {
			c.kill(name)
		}
	}
	c.eventually("the explanation says that there is no leader", func() bool {
		why, err := control.Why(amply(t), model.Unit{Group: "pair"})
		return err == nil && strings.HasPrefix(why.Awaits, "a leader")
	})
}

// TestWhatCannotBeAskedIsRefused before anything is stored, with the field that is wrong.
func TestWhatCannotBeAskedIsRefused(t *testing.T) {
	c := newCluster(t)
	c.start("a1", "b1", "w1")
	c.eventually("settled", c.settled("w1", "a1", "b1"))
	control := c.nodes["w1"].Control()
	for _, w := range []model.Wish{{}, {What: model.Block}, {What: model.Bar}, {What: model.Block, Member: "a1", Unit: model.Unit{Group: "pair"}}} {
		if _, err := control.Ask(amply(t), w); !errors.Is(err, admin.ErrBadRequest) {
			t.Errorf("%+v: %v", w, err)
		}
	}
	if err := control.Withdraw(amply(t), 7, "ann"); !errors.Is(err, admin.ErrUnknownWish) {
		t.Errorf("a wish that nobody has asked for: %v", err)
	}
	if all := control.Wishes(); len(all) != 0 {
		t.Errorf("stored: %+v", all)
	}
	w, err := control.Ask(amply(t), model.Wish{What: model.Move, Unit: model.Unit{Group: "pair"}, Member: "w1"})
	if err != nil {
		t.Fatal(err)
	}
	if w, err = control.Await(amply(t), w.ID); err != nil || w.State != model.Refused || w.Code != model.Unfit || w.Reason == "" {
		t.Errorf("a move to a witness: %+v, %v", w, err)
	}
}
