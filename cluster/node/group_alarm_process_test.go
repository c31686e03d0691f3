//go:build process

package node

import (
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/behaviours/genleader"
)

type brittle struct{ genleader.Stateless }

func (brittle) HandleLeaderCall(_ *genleader.Election, _ genleader.From, req []byte) genleader.Answer {
	return genleader.ReplyAfter(req, req)
}

func (brittle) FromLeader(_ *genleader.Election, msg []byte) []byte {
	if string(msg) == "break" {
		panic("broken")
	}
	return nil
}

func TestAUsersGroupThatHasEndedRaisesAnAlarm(t *testing.T) {
	t.Parallel()
	c, ctx := newCluster(t), amply(t)
	c.start("a1", "b1", "w1")
	var group *genleader.Group
	for _, n := range c.nodes {
		var err error
		if group, err = n.Group("vases", genleader.Config{Behaviour: brittle{}}); err != nil {
			t.Fatal(err)
		}
	}
	hasAlarm := func() bool {
		isIt := func(text string) bool {
			return strings.HasPrefix(text, `group-failing: the group "vases"`) && strings.Contains(text, "broken")
		}
		for _, n := range c.nodes {
			if slices.ContainsFunc(n.Status().Alarms, isIt) {
				return true
			}
		}
		return false
	}
	c.eventually("the group answers", func() bool {
		_, err := group.LeaderCall(ctx, []byte("hold"))
		return err == nil
	})
	if hasAlarm() {
		t.Error("a group that works has an alarm")
	}
	_, _ = group.LeaderCall(ctx, []byte("break")) // the group ends before it answers, or after
	c.eventually("the alarm is raised", hasAlarm)
	for name, n := range c.nodes { // a replica that lags may panic during its member's stop, which then says so
		delete(c.nodes, name)
		if err := n.Stop(ctx, Force()); err != nil && !strings.HasSuffix(err.Error(), "group vases: process: panic: broken") {
			t.Errorf("stop %s: %v", name, err)
		}
	}
}
