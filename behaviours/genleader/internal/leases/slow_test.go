package leases

import (
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

var lenient = room.Timing{Heartbeat: 100 * time.Millisecond, Election: 5 * time.Second, Lease: 10 * time.Second, StartAfter: 12 * time.Second}

func momentOf(round uint64) room.Moment {
	return room.Moment{Now: time.Unix(1000, 0).Add(time.Duration(round) * lenient.Heartbeat), Timing: lenient, Term: 1, Self: 1}
}

// Each wait is 70 of the 100 heartbeats that a lease lasts.
func TestALeaseAgesByOneWaitOnly(t *testing.T) {
	for name, wait := range map[string]struct{ answer, apply uint64 }{"for a majority": {answer: 70}, "for the log": {apply: 70}} {
		began, three := momentOf(0).Now, voters(3)
		g, own, holder := NewGrantor(began, true, nil), NewHolder(began, true), NewHolder(began, true)
		worker := room.Member{Name: "worker"}
		for round := uint64(1); round < 1000; round++ {
			m := momentOf(round)
			if round > 100 && !holder.Holds(m.Now) {
				t.Errorf("with a wait %s, the lease has ended in round %d", name, round)
				break
			}
			g.BeginRound(m, room.Member{Name: "m1"}, &own, false)
			b, progress := &wire.Heartbeat{Reached: round}, Progress{Applied: round - min(round, wait.apply)}
			if g.Grant(m, Log{Voters: three, Timing: record(lenient, lenient.StartAfter)}, worker, b); b.GetGranted() {
				holder.Granted(m.Now, b, lenient.Lease, progress)
			}
			g.ThinAcked(m.Now, worker, 4, holder.Ack(m.Now, 1, round))
			g.Acked(m, three, room.Member{Name: "m2"}, 2, &wire.Ack{Term: 1, Round: round - min(round, wait.answer)})
		}
	}
}

func TestVotersThatAnswerLateGetNoMoreRoundsThanALongLeaseNeeds(t *testing.T) {
	m := momentOf(0)
	g, own := NewGrantor(m.Now, true, nil), NewHolder(m.Now, true)
	if got := g.RegularPause(m, time.Second); got != m.Heartbeat {
		t.Errorf("regular rounds come every %v", got)
	}
	if got := g.HurriedPause(m); got != maxHurriedPause {
		t.Errorf("the first hurried rounds come every %v", got)
	}
	for range keptRounds {
		g.BeginRound(m, room.Member{Name: "m1"}, &own, false)
	}
	if got := g.HurriedPause(m); got != m.Heartbeat {
		t.Errorf("behind %d rounds without an answer, hurried ones come every %v", keptRounds, got)
	}
}
