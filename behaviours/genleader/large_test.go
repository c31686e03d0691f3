package genleader

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader/internal/leases"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// largeWorld has 31 members, of which the first five vote. None is started.
func largeWorld() *world {
	var names []string
	for i := range 31 {
		names = append(names, fmt.Sprintf("m%02d", i+1))
	}
	return newWorld(1, names...)
}

func largeBegun(t *testing.T) *world {
	t.Helper()
	return groupOf(t, 31)
}

// groupOf returns a group of up to 31 members that has begun. Its first five members vote.
func groupOf(t *testing.T, members int) *world {
	t.Helper()
	w := newWorld(1, largeWorld().names[:members]...)
	for _, name := range w.names {
		w.start(name)
	}
	w.run(time.Second)
	if names := w.unleased(); len(names) > 0 {
		t.Fatalf("the group has not begun: without a lease: %v", names)
	}
	return w
}

// count counts the packets that are sent from now on and match.
func (w *world) count(match func(to string, p *wire.Packet) bool) *int {
	n := new(int)
	w.loses = func(_, to string, p *wire.Packet) bool {
		if match(to, p) {
			*n++
		}
		return false
	}
	return n
}

func (w *world) unleased() (names []string) {
	for _, name := range w.names {
		if h := w.hosts[name]; !h.gone && !h.core.lease.Content(h.core.now) {
			names = append(names, name)
		}
	}
	return names
}

func isRaft(p *wire.Packet, kind raftpb.MessageType) bool {
	return p.GetRaft() != nil && raftType(p.GetRaft()) == kind
}

func TestALargeGroupBeginsQuicklyAndWithFewPackets(t *testing.T) {
	w := largeWorld()
	w.rules.listenFor = 500 * time.Millisecond
	var joins, appends int
	w.loses = func(_, _ string, p *wire.Packet) bool {
		if p.GetJoin() != nil {
			joins++
		}
		if isRaft(p, raftpb.MsgApp) {
			appends++
		}
		return false
	}
	for _, name := range w.names {
		w.start(name)
	}
	w.run(w.rules.listenFor + 250*time.Millisecond)
	if names := w.unleased(); len(names) > 0 {
		t.Errorf("without a lease: %v", names)
	}
	if pairs := 31 * 30; joins > pairs+30 {
		t.Errorf("%d questions between %d pairs", joins, pairs)
	}
	if appends > 500 { // each of 26 admissions goes to four voters, and not to the learners before it
		t.Errorf("%d appends", appends)
	}
}

func TestAHurryForOneMemberSparesTheLearners(t *testing.T) {
	for _, slow := range []string{"m02", "m20"} { // a voter and a learner
		w := largeBegun(t)
		w.hosts[slow].paused = true
		w.run(w.timing.Lease + w.timing.Heartbeat)
		toOther := 0
		w.loses = func(_, to string, p *wire.Packet) bool {
			if to == "m30" && p.GetHeartbeat() != nil {
				toOther++
			}
			return to == slow && isRaft(p, raftpb.MsgApp) // so it answers, and cannot use a grant
		}
		w.call("m01", "missed", time.Second)
		w.run(10 * time.Millisecond)
		w.resume(slow)
		w.run(time.Second)
		if got := w.unleased(); !slices.Equal(got, []string{slow}) || toOther < 9 || toOther > 12 {
			t.Errorf("while %s waits: without a lease: %v; another learner got %d heartbeats in a second", slow, got, toOther)
		}
	}
}

func TestALearnerThatReturnsGetsItsLeaseWithinAHeartbeat(t *testing.T) {
	w := largeBegun(t)
	w.hosts["m20"].paused = true
	w.run(w.timing.Lease + w.timing.Heartbeat*11/10)
	w.resume("m20")
	w.run(w.timing.Heartbeat / 2)
	if names := w.unleased(); len(names) > 0 {
		t.Errorf("without a lease: %v", names)
	}
}

func TestLearnersKeepTheirLeasesWhenTheLeaderFallsSilent(t *testing.T) {
	w := largeBegun(t)
	leader := w.leader()
	leader.paused = true
	for range 200 {
		w.run(10 * time.Millisecond)
		if names := slices.DeleteFunc(w.unleased(), func(name string) bool { return name == leader.self.Name }); len(names) > 0 {
			t.Fatalf("without a lease: %v", names)
		}
	}
}

func TestReadsCostTheLearnersNothing(t *testing.T) {
	w := largeBegun(t)
	heartbeats := w.count(func(to string, p *wire.Packet) bool { return to == "m30" && isRaft(p, raftpb.MsgHeartbeat) })
	var last uint64
	for range 100 {
		last = w.read("m20", time.Second)
		w.run(10 * time.Millisecond)
	}
	if got := w.hosts["m20"].reads[last]; got != "sees " || *heartbeats < 9 || *heartbeats > 11 {
		t.Errorf("the last read %q; another learner got %d heartbeats of Raft in a second", got, *heartbeats)
	}
}

func TestHeartbeatsLeaveBeforeBulk(t *testing.T) {
	c := begun(t, 1, "a1", "b1", "c1").leader().core
	c.recycle()
	for _, name := range []string{"b1", "c1"} {
		c.sendRaft(&raftpb.Message{Type: raftpb.MsgApp.Enum(), To: new(c.members.idNamed(name)), Entries: []*raftpb.Entry{{Data: make([]byte, bulkBytes)}}})
	}
	c.beginRound()
	c.sendOutbox()
	var order []string
	for _, e := range c.out {
		if s, is := e.(send); is {
			order = append(order, fmt.Sprint(s.to, " ", isRenewal(s.packets[0])))
		}
	}
	if want := []string{"b1 true", "c1 true", "b1 false", "c1 false"}; !slices.Equal(order, want) {
		t.Errorf("sent %q, want %q", order, want)
	}
}

// A learner ignores heartbeats that overtake a new leader's first entry.
func TestALearnerThatMissesANewLeadersFirstHeartbeatsIsSoonSentAnother(t *testing.T) {
	w := largeBegun(t)
	var sent []time.Time
	w.loses = func(from, to string, p *wire.Packet) bool {
		greets := from == "m02" && to == "m30" && p.GetHeartbeat() != nil
		if greets {
			sent = append(sent, w.now)
		}
		return greets
	}
	w.transfer("m01", "m02", time.Second)
	w.run(time.Second)
	if len(sent) < 10 || len(sent) > 10+greetings || sent[2].Sub(sent[0]) > w.timing.Heartbeat/4 {
		t.Errorf("heartbeats at %v", sent)
	}
}

func TestBulkWaitsOnlyWhileMostMembersAnswerLate(t *testing.T) {
	bulk := strings.Repeat("x", bulkBytes/31+1)
	for _, c := range []struct {
		late    int
		message string
		waits   bool
	}{{20, bulk, true}, {20, "small", false}, {10, bulk, false}} {
		w := largeBegun(t)
		late := w.names[31-c.late:]
		for _, name := range late {
			w.hosts[name].paused = true
		}
		w.run(3 * w.timing.Heartbeat)
		w.call("m01", c.message, time.Second)
		w.run(w.timing.Heartbeat / 2)
		if done := w.calls[0].done; done == c.waits {
			t.Errorf("%d bytes while %d members are late: done: %t", len(c.message), c.late, done)
		}
		for _, name := range late {
			w.resume(name)
		}
		w.run(w.timing.Heartbeat / 5)
		if !w.calls[0].done {
			t.Errorf("%d bytes are not done after %d members have answered", len(c.message), c.late)
		}
	}
}

func TestBulkWaitsOnlySoLong(t *testing.T) {
	w := largeBegun(t)
	for _, name := range w.names[11:] {
		w.hosts[name].paused = true
	}
	w.run(2 * w.timing.Heartbeat)
	w.call("m01", strings.Repeat("x", bulkBytes), time.Second)
	w.run((leases.CongestedHeartbeats + 1) * w.timing.Heartbeat)
	w.run(10 * time.Millisecond)
	if !w.calls[0].done {
		t.Error("it is not done")
	}
}
