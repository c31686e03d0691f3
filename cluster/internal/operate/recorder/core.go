package recorder

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// What a tracker takes, beside leader.Turn.
type (
	leaderLost struct{ at time.Time }
	linkUp     struct{ peer model.Member }
	linkDown   struct {
		peer model.Member
		at   time.Time
	}
	gap struct{} // events were dropped
)

// Why a unit has left its member.
const (
	causeDead    = "dead"    // the member's process is gone
	causeSilent  = "silent"  // the member does not answer
	causeLeft    = "left"    // the member has left in order
	causeStopped = "stopped" // the application has failed or ended, on a member that is up
	causePlanned = "planned" // it has quiesced for its successor
)

// A failover is the way of one unit from the end of an activation until the next one runs. A switchover is one, too.
type failover struct {
	model.Moved
	class
	epoch, term uint64
	stages      []stage // at least one; each begins where the one before ends
}

// A class is what failovers are counted by.
type class struct{ kind, cause string }

var kinds = map[app.Kind]string{app.Failover: "failover", app.Takeover: "takeover", app.Normal: "restart"}

type stage struct {
	name     string
	from, to time.Time
}

func (f *failover) began() time.Time { return f.stages[0].from }
func (f *failover) ended() time.Time { return f.stages[len(f.stages)-1].to }

// A move is a failover under way. Its moments are by the leader's monotonic clock, and zero until they have come.
type move struct {
	cause string
	epoch uint64 // of the latest activation; zero: none is planned yet

	lost    time.Time // the former member was heard last, or its link closed; zero if it is up
	noticed time.Time // the leader saw that the activation ends
	first   time.Time // it planned the first activation
	planned time.Time // and the latest one
	writing time.Time
	stored  time.Time
	started time.Time // by the wall clock of the successor
}

// newMove begins now, unless an earlier leader has noted the loss in the order.
func newMove(was *record.Order, now time.Time) *move {
	if was.LostAt.IsZero() {
		return &move{noticed: now}
	}
	return &move{noticed: now.Add(min(0, was.LostAt.Sub(now)))}
}

// A tracker finds the stages of failovers in the turns of the leader. Its memory is in the number of members, and of units that stand
// still.
type tracker struct {
	timing     spec.Timing
	term       uint64
	leaderLost time.Time
	closed     map[string]linkDown // by member: when its link closed
	moves      map[model.Unit]*move
}

func newTracker(timing spec.Timing) *tracker {
	return &tracker{timing: timing, closed: map[string]linkDown{}, moves: map[model.Unit]*move{}}
}

// take returns the failovers that an event completes.
func (k *tracker) take(event any) []failover {
	switch e := event.(type) {
	case leader.Turn:
		return k.turn(&e)
	case leaderLost:
		k.leaderLost = e.at
	case linkDown:
		if k.closed[e.peer.Name].peer != e.peer { // later ones only say more about the same end
			maps.DeleteFunc(k.closed, func(_ string, old linkDown) bool { return e.at.Sub(old.at) > closedFor })
			k.closed[e.peer.Name] = e
		}
	case linkUp:
		if k.closed[e.peer.Name].peer == e.peer {
			delete(k.closed, e.peer.Name)
		}
	case gap:
		clear(k.moves)
	}
	return nil
}

func (k *tracker) turn(t *leader.Turn) (done []failover) {
	if t.Term != k.term { // another leader may have planned meanwhile
		k.term = t.Term
		clear(k.moves)
	}
	for _, o := range t.Stored {
		if m := k.under(o.Unit, o.Epoch); m != nil {
			m.stored = cmp.Or(m.stored, t.Began)
		}
	}
	for _, r := range t.Reports {
		if m := k.under(r.Instance.Unit, r.Epoch); m != nil && r.Since.After(m.started) {
			m.started = r.Since
		}
	}
	for _, moved := range t.Moved {
		if m := k.moves[moved.Unit]; m != nil && m.epoch != 0 {
			done = append(done, failover{moved, class{kinds[moved.Kind], m.cause}, m.epoch, t.Term, k.stages(m, t.Began)})
			delete(k.moves, moved.Unit)
		}
	}
	for i := range t.Planned {
		k.plan(&t.Planned[i], t)
	}
	if t.Writing != nil {
		for o := range t.Writing {
			if m := k.under(o.Unit, o.Epoch); m != nil {
				m.writing = cmp.Or(m.writing, t.Ended)
			}
		}
	}
	return done
}

// under returns the move of a unit whose latest activation has that epoch, or nil.
func (k *tracker) under(unit model.Unit, epoch uint64) *move {
	if m := k.moves[unit]; m != nil && m.epoch != 0 && m.epoch == epoch {
		return m
	}
	return nil
}

func (k *tracker) plan(c *planner.Change, t *leader.Turn) {
	o, m := &c.Order, k.moves[c.Order.Unit]
	if m != nil && m.epoch > o.Epoch { // the activation was never stored, and the leader has thought better of it
		*m = move{noticed: m.noticed}
	}
	switch {
	case c.Urgency == planner.Outage:
		if m == nil {
			m = newMove(c.Was, t.Began)
			k.moves[o.Unit] = m
		}
		if m.epoch == 0 {
			m.first = t.Began
			m.cause, m.lost = k.causeOf(c.Was, t.Members)
		}
		if m.epoch != o.Epoch {
			m.epoch, m.planned, m.writing, m.stored, m.started = o.Epoch, t.Began, time.Time{}, time.Time{}, time.Time{}
		}
	case o.Active == nil && o.Previous == nil: // it is stopped
		delete(k.moves, o.Unit)
	case o.Active == nil || o.Quiesce || !o.LostAt.IsZero():
		if m == nil {
			k.moves[o.Unit] = newMove(c.Was, t.Began)
		}
	case m != nil && m.epoch == 0: // its member is back in time
		delete(k.moves, o.Unit)
	}
}

// causeOf says why the activation of an order has ended, and since when its member is lost, if that is so and known.
func (k *tracker) causeOf(was *record.Order, members []planner.MemberFacts) (cause string, lost time.Time) {
	from := cmp.Or(was.Active, was.Previous).Member
	i := slices.IndexFunc(members, func(m planner.MemberFacts) bool { return m.Member == from })
	if i < 0 {
		return causeDead, lost
	}
	switch m := members[i]; {
	case m.State == model.Up && was.Quiesce:
		return causePlanned, lost
	case m.State == model.Up && was.LostAt.IsZero():
		return causeStopped, lost
	case m.State == model.Left:
		return causeLeft, lost
	case m.State == model.Dead:
		return causeDead, k.lostAt(m)
	default:
		return causeSilent, k.lostAt(m)
	}
}

// closedFor is how long the end of a link is remembered. A failover that begins later is timed from the last lease.
const closedFor = 10 * time.Minute

// lostAt is when a member asked for its last lease. If its link closed at about that time, that is the more exact moment.
func (k *tracker) lostAt(m planner.MemberFacts) time.Time {
	if m.SafeAt.IsZero() {
		return time.Time{}
	}
	heard := m.SafeAt.Add(-k.timing.StartAfter.Std())
	if closed := k.closed[m.Member.Name]; closed.peer == m.Member && closed.at.Sub(heard).Abs() < k.timing.Election.Std() {
		return closed.at
	}
	return heard
}

// stages divides the time until end, when the leader heard that the unit runs. A stage that took no time is left out.
func (k *tracker) stages(m *move, end time.Time) (all []stage) {
	at := m.noticed
	until := func(name string, to time.Time) {
		if to.After(end) {
			to = end
		}
		if to.After(at) {
			all, at = append(all, stage{name, at, to}), to
		}
	}
	if !m.lost.IsZero() && m.lost.Before(m.noticed) {
		at = m.lost
		if k.leaderLost.After(m.lost.Add(-k.timing.Heartbeat.Std())) && k.leaderLost.Before(m.noticed) {
			until("detect", k.leaderLost)
			until("elect", m.noticed)
		}
		until("detect", m.noticed)
	}
	if m.cause == causePlanned || m.cause == causeStopped {
		until("quiesce", m.first)
	}
	until("wait_lease", m.first)
	until("retry", m.planned)
	until("plan", m.writing)
	until("commit", m.stored)
	// Only this moment is by another clock. If that is wrong, time moves between start and publish, and their sum stays right.
	until("start", end.Add(m.started.Sub(end)))
	if until("publish", end); len(all) == 0 {
		return []stage{{"publish", end, end}}
	}
	return all
}
