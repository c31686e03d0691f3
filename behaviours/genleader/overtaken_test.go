package genleader

import (
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// An acknowledgement from before a member gave up its vote arrives after its release. The member is about to leave, so it must not vote again.
func TestAnOvertakenAcknowledgementGivesNoVoteBack(t *testing.T) {
	w := begun(t, 1, "a1", "b1", "c1")
	var old *wire.Packet
	w.loses = func(from, _ string, p *wire.Packet) bool {
		if from == "c1" && p.GetAck() != nil && old == nil {
			old = p
		}
		return false
	}
	w.run(2 * w.timing.Heartbeat)
	released := false
	w.giveUp("c1", time.Second, func(err error) { released = err == nil })
	w.run(2 * w.timing.Heartbeat)
	leader := w.leader()
	before := leader.core.store.logEnd
	leader.take(received{from: w.hosts["c1"].self, packets: []*wire.Packet{old}})
	w.run(w.timing.Heartbeat)
	if !released || leader.core.store.logEnd != before || leader.core.members.voterNames() != "a1, b1" {
		t.Errorf("released: %t; %d more entries; voters: %s", released, leader.core.store.logEnd-before, leader.core.members.voterNames())
	}
}
