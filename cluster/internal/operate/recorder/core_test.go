package recorder

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

var (
	a1, b1 = model.Member{Name: "a1", Incarnation: 1}, model.Member{Name: "b1", Incarnation: 1}
	pair   = model.Unit{Group: "pair"}

	onA1      = record.Order{Unit: pair, Epoch: 1, Active: &record.Activation{Member: a1, Epoch: 1}}
	quiescing = record.Order{Unit: pair, Epoch: 1, Active: onA1.Active, Quiesce: true}
	lost      = record.Order{Unit: pair, Epoch: 1, Active: onA1.Active, LostAt: ms(500)}
	released  = record.Order{Unit: pair, Epoch: 1, Previous: onA1.Active}
)

func ms(n int) time.Time { return time.Unix(1e9, 0).Add(time.Duration(n) * time.Millisecond) }

func onB1(epoch uint64) record.Order {
	return record.Order{Unit: pair, Epoch: epoch, Active: &record.Activation{Member: b1, Epoch: epoch}}
}

func waits(at int, o record.Order) leader.Turn {
	return leader.Turn{Began: ms(at), Planned: []planner.Change{{Order: o, Was: &onA1, Urgency: planner.Upkeep}}}
}

// activates plans for 1 ms. Member a1 has asked for its last lease at 0.
func activates(at int, was record.Order, state model.MemberState) leader.Turn {
	o := onB1(was.Epoch + 1)
	return leader.Turn{
		Began: ms(at), Ended: ms(at + 1), Members: []planner.MemberFacts{{Member: a1, State: state, SafeAt: ms(1300)}},
		Planned: []planner.Change{{Order: o, Was: &was, Urgency: planner.Outage}}, Writing: slices.Values([]*record.Order{&o}),
	}
}

func stored(at int, epoch uint64) leader.Turn {
	return leader.Turn{Began: ms(at), Stored: []store.Order{{Order: new(onB1(epoch))}}}
}

func runs(at, since int, epoch uint64) leader.Turn {
	return leader.Turn{
		Began: ms(at), Moved: []model.Moved{{Unit: pair, From: a1, To: b1, Kind: app.Failover}},
		Reports: []*record.Report{{Instance: model.Instance{Unit: pair}, Epoch: epoch, Since: ms(since)}},
	}
}

var stories = []struct {
	name, want string
	events     []any
}{
	{"a kill of the leader", "dead: detect 1 elect 3 plan 1 commit 2 start 5 publish 8", []any{
		linkDown{a1, ms(30)},
		leaderLost{ms(31)},
		linkDown{a1, ms(33)},
		activates(34, onA1, model.Dead), stored(37, 2), runs(50, 42, 2),
	}},
	{"silence, after an election and a break of the link that are over", "silent: detect 500 wait_lease 800 plan 1 commit 2 start 1 publish 1", []any{
		leaderLost{ms(-900)},
		linkDown{a1, ms(-200)},
		linkUp{a1},
		waits(500, lost), activates(1300, lost, model.Suspect), stored(1303, 2), runs(1305, 1304, 2),
	}},
	{"a loss that an earlier leader has noted", "silent: detect 500 wait_lease 1500 plan 1 commit 2 start 1 publish 1", []any{
		leaderLost{ms(1900)}, activates(2000, lost, model.Suspect), stored(2003, 2), runs(2005, 2004, 2),
	}},
	{"a switchover to a clock that is ahead", "planned: quiesce 10 plan 1 commit 2 start 7", []any{
		waits(0, quiescing), activates(10, quiescing, model.Up), stored(13, 2), runs(20, 9000, 2),
	}},
	{"a failure, and a clock that is behind", "stopped: quiesce 10 plan 1 commit 2 publish 7", []any{
		waits(0, released), activates(10, released, model.Up), stored(13, 2), runs(20, -9000, 2),
	}},
	{"a successor that fails", "left: retry 100 plan 1 commit 2 start 1 publish 1", []any{
		activates(0, onA1, model.Left), stored(3, 2), activates(100, onB1(2), model.Left), stored(103, 3), runs(105, 104, 3),
	}},
	{"a member that is back in time", "", []any{waits(500, lost), waits(600, onA1)}},
	{"an activation that is not stored", "", []any{activates(1300, lost, model.Suspect), waits(1400, onA1)}},
	{"a halt", "", []any{waits(0, released), waits(9, record.Order{Unit: pair, Epoch: 1})}},
	{"another term", "", []any{activates(0, onA1, model.Dead), leader.Turn{Term: 2}}},
	{"events that are lost", "", []any{activates(0, onA1, model.Dead), gap{}, runs(9, 8, 2)}},
}

func TestTheStagesOfAFailover(t *testing.T) {
	const milli = spec.Duration(time.Millisecond)
	for _, story := range stories {
		k, got := newTracker(spec.Timing{Heartbeat: 50 * milli, Election: 500 * milli, StartAfter: 1300 * milli}), ""
		for _, event := range story.events {
			for _, f := range k.take(event) {
				got += f.cause + ":"
				for _, s := range f.stages {
					got += fmt.Sprint(" ", s.name, " ", s.to.Sub(s.from).Milliseconds())
				}
			}
		}
		if got != story.want || len(k.moves) > 0 {
			t.Errorf("%s: %q with %d moves left, want %q", story.name, got, len(k.moves), story.want)
		}
	}
}
