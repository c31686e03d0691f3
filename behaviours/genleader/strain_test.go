package genleader

import (
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/leases"
	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// smallestLarge is the size of the smallest large group.
const smallestLarge = largeGroup + 1

// standStill pauses all members for a time.
func (w *world) standStill(d time.Duration) {
	for _, name := range w.names {
		w.hosts[name].paused = true
	}
	w.run(d)
	for _, name := range w.names {
		w.resume(name)
	}
}

func TestOnlyALargeGroupThatRecoversUnderStrainWaitsLongerForItsLeader(t *testing.T) {
	const strained = 80 * time.Millisecond
	for name, c := range map[string]struct {
		isSmall, lostLeases bool
		link, load          time.Duration // the steady delay of each message, and one that comes and goes
		after               time.Duration // until the leader stalls
		keepsLeader         bool
	}{
		"it recovers":         {lostLeases: true, load: strained, after: 3 * time.Second, keepsLeader: true},
		"it has recovered":    {lostLeases: true, load: strained, after: 10 * time.Second},
		"it is not strained":  {lostLeases: true, after: 3 * time.Second},
		"its links are slow":  {lostLeases: true, link: 40 * time.Millisecond, after: 3 * time.Second},
		"it holds its leases": {load: strained, after: time.Second},
		"it is small":         {isSmall: true, lostLeases: true, load: strained, after: 3 * time.Second},
	} {
		w := groupOf(t, smallestLarge)
		if c.isSmall {
			w = groupOf(t, smallestLarge-1)
		}
		w.delay = c.link
		w.run(20 * time.Second)
		if c.lostLeases {
			w.standStill(2 * w.timing.Lease)
		}
		for range c.after / time.Second {
			w.delay = c.link
			w.run(500 * time.Millisecond)
			w.delay = c.link + c.load
			w.run(500 * time.Millisecond)
		}
		leader, term := w.leader(), w.latest
		leader.paused = true
		w.run(3 * w.timing.Election)
		if keeps := w.latest == term; keeps != c.keepsLeader {
			t.Errorf("%s: keeps its leader: %t", name, keeps)
		}
		w.run(4 * w.timing.Election)
		if w.latest == term {
			t.Errorf("%s: a silent leader is never replaced", name)
		}
		w.wasSafe(t)
	}
}

func TestALeaderWithoutALeaseAsksForPatienceFromItsFirstHeartbeatOn(t *testing.T) {
	w := groupOf(t, smallestLarge)
	former := w.leader().self.Name
	var timeouts []time.Duration
	w.loses = func(from, _ string, p *wire.Packet) bool {
		if b := p.GetHeartbeat(); b != nil && from != former {
			timeouts = append(timeouts, time.Duration(b.GetTimeout()))
		}
		return false
	}
	w.standStill(2 * w.timing.Lease)
	w.kill(former)
	w.run(time.Second)
	if first, last := timeouts[0], timeouts[len(timeouts)-1]; first != 4*w.timing.Election || last != w.timing.Election {
		t.Errorf("the first timeout is %v, and the last %v", first, last)
	}
}

func TestStrainCausesNoMoreRoundsThoughASlowLinkDoes(t *testing.T) {
	w := groupOf(t, smallestLarge)
	w.delay = 80 * time.Millisecond
	heartbeats := w.count(func(to string, p *wire.Packet) bool { return to == "m09" && p.GetHeartbeat() != nil })
	w.run(5 * time.Second)
	if *heartbeats > 52 {
		t.Errorf("%d heartbeats in the first 5 s", *heartbeats)
	}
	w.run(30 * time.Second)
	*heartbeats = 0
	w.run(time.Second)
	if names := w.unleased(); *heartbeats < 38 || len(names) > 0 {
		t.Errorf("%d heartbeats a second on a link that stays slow; without a lease: %v", *heartbeats, names)
	}
}

func TestAStrainedLeaderHardlyHurries(t *testing.T) {
	w := groupOf(t, smallestLarge)
	w.delay = 40 * time.Millisecond
	w.hosts["m02"].paused = true
	w.run(2 * w.timing.Lease)
	heartbeats := w.count(func(to string, p *wire.Packet) bool { return to == "m03" && p.GetHeartbeat() != nil })
	w.resume("m02")
	w.run(time.Second)
	if names := w.unleased(); *heartbeats > 21 || len(names) > 0 {
		t.Errorf("%d heartbeats to a voter while another one returns; without a lease: %v", *heartbeats, names)
	}
}

func TestAMemberOnASlowLinkGetsItsLeaseBackAtOnce(t *testing.T) {
	w := groupOf(t, smallestLarge)
	w.delay = 75 * time.Millisecond
	w.run(30 * time.Second)
	w.hosts["m08"].paused = true
	w.run(w.timing.Lease + w.timing.Heartbeat)
	w.resume("m08")
	w.run(w.timing.Lease / 2)
	if names := w.unleased(); len(names) > 0 {
		t.Errorf("without a lease: %v", names)
	}
}

// The load comes and goes at random, also while the group has no leases.
func TestALargeGroupComesToRestAfterAnyStrain(t *testing.T) {
	for seed := range uint64(10) {
		w := groupOf(t, smallestLarge)
		w.dice += seed
		for range 12 {
			w.delay = time.Duration(w.random(300)) * time.Millisecond
			if w.random(4) == 0 {
				w.standStill(time.Duration(w.random(2000)) * time.Millisecond)
			}
			w.run(time.Duration(w.random(1000)) * time.Millisecond)
		}
		w.delay = 0
		w.run(3 * time.Second)
		if names := w.unleased(); len(names) > 0 {
			t.Errorf("seed %d: without a lease: %v", seed, names)
		}
		w.wasSafe(t)
	}
}

func TestAfterAStopOfAllALargeGroupGetsItsLeasesWhenItsMembersAreBack(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		members, away int
		gap           time.Duration // between the starts of the members without a vote
		least, most   time.Duration // from the election until the first lease
	}{
		"all are there":    {members: 12, most: 250 * ms},
		"one stays away":   {members: 12, away: 1, least: 1000 * ms, most: 1300 * ms},
		"they keep coming": {members: 12, gap: 300 * ms, least: 1200 * ms, most: 2300 * ms},
		"they come slowly": {members: 20, gap: 700 * ms, least: 5000 * ms, most: 5200 * ms},
		"it is small":      {members: smallestLarge - 1, away: 1, most: 50 * ms},
	} {
		w := newWorld(1, largeWorld().names[:c.members]...)
		w.durable = true
		for _, name := range w.names {
			w.start(name)
		}
		w.run(10 * time.Second)
		for _, name := range w.names {
			w.kill(name)
		}
		term := w.latest
		for i, name := range w.names[:c.members-c.away] {
			w.after(time.Duration(max(0, i+1-defaultMaxVoters))*c.gap, func() { w.start(name) })
		}
		for step := 0; w.latest == term && step < 1000; step++ {
			w.run(10 * ms)
		}
		elected := w.now
		isLeased := func(name string) bool { return !w.hosts[name].gone && w.hosts[name].core.lease.Holds(w.now) }
		for step := 0; !slices.ContainsFunc(w.names, isLeased) && step < 1000; step++ {
			w.run(10 * ms)
		}
		if took := w.now.Sub(elected); took < c.least || took > c.most {
			t.Errorf("%s: the first lease begins after %v, want %v to %v", name, took, c.least, c.most)
		}
		if w.run(50 * ms); len(w.unleased()) > 0 {
			t.Errorf("%s: %v have no lease, although others have", name, w.unleased())
		}
		w.wasSafe(t)
	}
}

func TestALeaderThatHasJustRestartedDoesNotGatherAGroupThatHoldsLeases(t *testing.T) {
	m := room.Moment{Now: time.Unix(1000, 0), Term: 2, Timing: room.Timing{Election: time.Second}}
	for _, isLeased := range []bool{false, true} {
		g, own := leases.NewGrantor(m.Now, true, nil), leases.NewHolder(m.Now, true)
		own.Resume(m.Now)
		g.ThinAcked(m.Now, room.Member{Name: "w1", Incarnation: 1}, 7, &wire.Ack{Leased: isLeased})
		if g.Gather(m, &own, smallestLarge, true); g.IsGathering() == isLeased {
			t.Errorf("beside a member whose lease is %t: gathers: %t", isLeased, g.IsGathering())
		}
	}
}

func TestAGroupThatShrinksWhileItsLeaderWaitsForItGetsItsLeases(t *testing.T) {
	w := newWorld(1, largeWorld().names[:smallestLarge]...)
	w.durable = true
	for _, name := range w.names {
		w.start(name)
	}
	w.run(10 * time.Second)
	for _, name := range w.names {
		w.kill(name)
	}
	term, away := w.latest, w.names[smallestLarge-1]
	for _, name := range w.names[:smallestLarge-1] {
		w.start(name)
	}
	for step := 0; w.latest == term && step < 1000; step++ {
		w.run(10 * time.Millisecond)
	}
	w.run(200 * time.Millisecond)
	leader := w.hosts[w.leaders[w.latest].Name].core
	if !leader.rounds.grantor.IsGathering() {
		t.Fatal("the leader does not wait")
	}
	delete(leader.members.names, leader.members.idNamed(away)) // as a committed removal does
	if w.run(2 * time.Second); len(w.unleased()) > 0 {
		t.Errorf("%v have no lease", w.unleased())
	}
}

func TestANewLeaderAsksForPatienceWhileMembersWithoutALeaseAnswerSlowly(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		trip           time.Duration
		isLeased, want bool
	}{{trip: 200 * ms, want: true}, {trip: 100 * ms}, {trip: 200 * ms, isLeased: true}} {
		m := room.Moment{Now: time.Unix(1000, 0), Term: 2, Timing: room.Timing{Heartbeat: 100 * ms, Lease: time.Second}}
		g, own := leases.NewGrantor(m.Now, true, nil), leases.NewHolder(m.Now, true)
		g.BeginRound(m, room.Member{Name: "a1"}, &own, false)
		g.Pace(m, room.Voters{}, true)
		m.Now = m.Now.Add(c.trip)
		for i, name := range []string{"b1", "c1"} {
			g.Acked(m, room.Voters{}, room.Member{Name: name}, uint64(i+2), &wire.Ack{Term: 2, Round: 1, Leased: c.isLeased})
		}
		if got := g.WatchStrain(m, true); got != c.want {
			t.Errorf("%+v: %t", c, got)
		}
	}
}

func TestALeaderShowsWhenItsGroupWasStrained(t *testing.T) {
	w := groupOf(t, smallestLarge)
	w.run(5 * time.Second)
	if at := w.leader().core.inspect().Strained; !at.IsZero() {
		t.Errorf("a calm group was strained at %v", at)
	}
	w.delay = 40 * time.Millisecond
	w.run(500 * time.Millisecond)
	w.delay = 0
	w.run(2 * time.Second)
	if ago := w.now.Sub(w.leader().core.inspect().Strained); ago < 1500*time.Millisecond || ago > 2200*time.Millisecond {
		t.Errorf("a load that ended 2 s ago was seen %v ago", ago)
	}
}
