package leader

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

func (m *testMember) explain(unit model.Unit) model.Explanation {
	m.cluster.t.Helper()
	feed := m.records.Feed(store.Everything, func() {})
	defer feed.Close()
	told, known := Explain(m.records.Specification(), m.group.View(), feed.Take(), unit, time.Now())
	if !known {
		m.cluster.t.Errorf("%v is not known", unit)
	}
	return told
}

// TestEveryMemberExplainsTheSame from its own records. Until when the lease of a lost member runs is known to the leader alone.
func TestEveryMemberExplainsTheSame(t *testing.T) {
	pair := model.Unit{Group: "pair"}
	inCluster(t, pairGroup, func(c *cluster) {
		same := func(want model.Explanation) {
			t.Helper()
			for name, m := range c.members {
				told := m.explain(pair)
				if told.Leads != (m == c.leader()) {
					t.Errorf("%s leads: %v", name, told.Leads)
				}
				if told.Leads = false; !c.away[name] && !reflect.DeepEqual(told, want) {
					t.Errorf("%s says\n%+v, want\n%+v", name, told, want)
				}
			}
		}
		ready := model.Elsewhere{Member: "b1", Code: model.ReadyToFollow, Why: "b1 stands by, and takes over when a1 is lost"}
		nobody := model.Elsewhere{Member: "c1", Code: model.NotCandidate, Why: "c1 is not a candidate"}
		same(model.Explanation{Unit: pair, Active: "a1", Why: "it was started on a1 (first start)", Others: []model.Elsewhere{ready, nobody}})

		c.leader().ask(model.Wish{What: model.Bar, Unit: pair, Member: "a1", By: "ann", Why: "new disk"})
		c.pass(2 * time.Second)
		barred := model.Elsewhere{Member: "a1", Code: model.IsBarred, Why: "a1 is not permitted to run it (ann: new disk)", Wish: 1}
		same(model.Explanation{
			Unit: pair, Active: "b1", Why: "it took over from a1, because a1 is not permitted to run it (ann: new disk)", Others: []model.Elsewhere{barred, nobody},
		})
	})
}

// TestOnlyTheLeaderKnowsUntilWhen a unit waits whose member was cut off.
func TestOnlyTheLeaderKnowsUntilWhen(t *testing.T) {
	pair := model.Unit{Group: "pair"}
	inCluster(t, pairGroup, func(c *cluster) {
		lost := "a1"
		if c.leader().self.Name == lost { // somebody else is to notice it
			c.leader().switchover("pair")
			c.pass(2 * time.Second)
			lost = "b1"
		}
		c.cut(lost, true)
		for range 200 {
			c.pass(10 * time.Millisecond)
			if c.leader().order("pair").LostAt.IsZero() {
				continue
			}
			for name, m := range c.members {
				if told := m.explain(pair); name != lost && (told.Awaits == "" || told.Until.IsZero() == told.Leads) {
					t.Errorf("%s, which leads: %v, says that the unit waits: %q until %v", name, told.Leads, told.Awaits, told.Until)
				}
			}
			return
		}
		t.Error("nobody has noticed")
	})
}

func TestAForecastSaysWhenAMoveBegins(t *testing.T) {
	inCluster(t, strings.Replace(pairGroup, "members: [a1, b1], pair: {active: [switch]}", "on: [a1, b1], run: [switch]", 1), func(c *cluster) {
		m := c.members["c1"]
		feed := m.records.Feed(store.Everything, func() {})
		defer feed.Close()
		now := time.Now()
		bar := model.Wish{What: model.Bar, Unit: model.Unit{Group: "pair"}, Member: "a1", Until: now.Add(time.Minute)}
		seen := Foresee(m.records.Specification(), m.group.View(), feed.Take(), nil, now, Supposition{Wishes: []model.Wish{bar}, Within: time.Hour})
		if len(seen.Moved) != 2 || seen.Moved[0].Later != 0 || seen.Moved[1].Later < time.Minute {
			t.Errorf("%+v, want a move at once, and one back when the bar has ended", seen.Moved)
		}
	})
}

func TestAForecastOfAKillKnowsTheGuard(t *testing.T) {
	inCluster(t, pairGroup, func(c *cluster) {
		m := c.members["c1"]
		s := m.records.Specification()
		for unguarded, want := range map[bool]time.Duration{false: 0, true: s.Spec.Timing.StartAfter.Std()} {
			feed := m.records.Feed(store.Everything, func() {})
			records := feed.Take()
			feed.Close()
			program := &record.Program{More: true, Unguarded: unguarded}
			records.Members = append(records.Members, store.MemberRecord{Member: m.order("pair").Active.Member, Digest: s.Digest, Program: program})
			seen := Foresee(s, m.group.View(), records, nil, time.Now(), Supposition{Killed: []string{"a1"}, Within: time.Hour})
			if len(seen.Moved) != 1 || seen.Moved[0].Lasted != want {
				t.Errorf("unguarded: %v: %+v, want an outage of %v", unguarded, seen.Moved, want)
			}
		}
	})
}
