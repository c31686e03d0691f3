package leases

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// usual has the least StartAfter that is valid.
var usual = room.Timing{Heartbeat: 100 * time.Millisecond, Election: 500 * time.Millisecond, Lease: time.Second, StartAfter: 1200 * time.Millisecond}

func voters(n int) room.Voters {
	v := room.Voters{Conf: &raftpb.ConfState{}, Names: map[uint64]string{}}
	for id := range uint64(n) {
		v.Conf.Voters, v.Names[id+1] = append(v.Conf.Voters, id+1), fmt.Sprint("m", id+1)
	}
	return v
}

// A machine has a clock of its own. What the judge knows of its lease, it takes from the effects.
type machine struct {
	id, term uint64
	who      room.Member
	origin   time.Time
	rate     float64
	side     int
	holder   Holder
	grantor  *Grantor
	acts     time.Time
}

type network struct {
	dice     *rand.Rand
	tick     int // in tens of milliseconds of true time
	slowest  int
	arrivals map[int][]func()
	machines []*machine
	voters   room.Voters
}

func (n *network) at(m *machine) room.Moment {
	return room.Moment{Now: m.origin.Add(time.Duration(float64(n.tick) * 1e7 * m.rate)), Timing: usual, Term: m.term, Self: m.id}
}

// send loses, delays, reorders and doubles.
func (n *network) send(from, to *machine, arrive func()) {
	for copies := (n.dice.IntN(20) + 17) / 18; copies > 0 && from.side == to.side; copies-- {
		at := n.tick + 1 + n.dice.IntN(n.slowest)
		if n.dice.IntN(30) == 0 {
			at += n.dice.IntN(300)
		}
		n.arrivals[at] = append(n.arrivals[at], arrive)
	}
}

func (n *network) take(m *machine, b *wire.Heartbeat) {
	if !b.GetGranted() {
		return
	}
	for _, e := range m.holder.Granted(n.at(m).Now, b, time.Duration(b.GetLease()), Progress{}) {
		if e, extends := e.(Extend); extends {
			m.acts = e.Until
		}
	}
}

func (n *network) round(leader *machine) {
	g := leader.grantor
	g.BeginRound(n.at(leader), leader.who, &leader.holder, false)
	for _, m := range n.machines {
		b := &wire.Heartbeat{Term: leader.term, Round: g.Round()}
		g.Grant(n.at(leader), Log{Voters: n.voters, Timing: record(usual, usual.StartAfter)}, m.who, b)
		if m == leader {
			n.take(m, b)
			continue
		}
		n.send(leader, m, func() {
			if b.GetTerm() < m.term {
				return
			}
			m.term, m.grantor = b.GetTerm(), nil
			m.holder.Supports(m.term, n.at(m).Now)
			n.take(m, b)
			ack := m.holder.Ack(n.at(m).Now, m.term, b.GetRound())
			n.send(m, leader, func() {
				if leader.grantor == g {
					g.Acked(n.at(leader), n.voters, m.who, m.id, ack)
				}
			})
		})
	}
}

// elect lets any majority vote, whether or not it has a leader. Former leaders outside it go on.
func (n *network) elect(term uint64) (winner *machine) {
	size := len(n.voters.Names)
	for _, i := range n.dice.Perm(size)[:size/2+1] {
		winner = n.machines[i]
		winner.term, winner.grantor = term, nil
	}
	timings := NewTimings(usual, true, 0)
	winner.grantor = NewGrantor(n.at(winner).Now, true, nil)
	winner.grantor.NextTiming(n.at(winner).Now, &timings)
	return winner
}

// The claim of the package comment, with clocks whose rates differ by a sixth, and with two members that do not vote.
func TestNobodyHoldsALeaseAfterItsSafeAt(t *testing.T) {
	held, safe := 0, 0
	for seed := range uint64(150) {
		size := 3 + 2*int(seed%2)
		n := &network{dice: rand.New(rand.NewPCG(seed, 1)), slowest: 1, arrivals: map[int][]func(){}, voters: voters(size)}
		for id := range uint64(size + 2) {
			m := &machine{id: id + 1, who: room.Member{Name: fmt.Sprint("m", id+1)}, origin: time.Unix(n.dice.Int64N(1e9), 0), rate: 0.92 + 0.16*float64(n.dice.IntN(2))}
			m.holder = NewHolder(m.origin, true)
			n.machines = append(n.machines, m)
		}
		for latest := n.elect(1); n.tick < 6000; n.tick++ {
			for _, arrive := range n.arrivals[n.tick] {
				arrive()
			}
			switch n.dice.IntN(300) {
			case 0:
				latest = n.elect(latest.term + 1)
			case 1:
				for _, m := range n.machines {
					m.side = n.dice.IntN(5) / 3
				}
			case 2:
				n.slowest = 1 + n.dice.IntN(25)
			}
			for _, m := range n.machines {
				if m.grantor != nil && n.dice.IntN(10) == 0 {
					n.round(m)
				}
				holds, isSafe := n.at(m).Now.Before(m.acts), !n.at(latest).Now.Before(latest.grantor.SafeAt(m.who))
				switch {
				case holds && isSafe:
					t.Fatalf("seed %d, tick %d: %v holds a lease that %v counts as ended", seed, n.tick, m.who, latest.who)
				case holds:
					held++
				case isSafe:
					safe++
				}
			}
		}
	}
	if held < safe/4 || safe < held/4 {
		t.Errorf("%d samples with a lease and %d safe ones show little", held, safe)
	}
}

func TestAPromptGrantNeedsAMajoritySinceTheStamp(t *testing.T) {
	const own, other, answered = 1, 2, 9
	for _, size := range []int{3, 5} {
		g, v := NewGrantor(time.Time{}, true, nil), voters(size)
		for id, name := range v.Names {
			g.meet(time.Time{}, room.Member{Name: name}, id).acked = answered
		}
		for name, c := range map[string]struct {
			of    uint64
			stamp stamp
			want  bool
		}{
			"an answer to the latest round":      {other, stamp{round: answered, answers: true}, size == 3},
			"a stamp that answers nothing":       {other, stamp{round: answered}, false},
			"a stamp before the latest round":    {other, stamp{round: answered - 1}, true},
			"the leader's, of the latest one":    {own, stamp{round: answered}, true},
			"the leader's, of an unanswered one": {own, stamp{round: answered + 1}, false},
		} {
			if got := g.supportedSince(own, v, c.of, c.stamp); got != c.want {
				t.Errorf("%d members, %s: %v", size, name, got)
			}
		}
	}
}

func TestALeaseBeginsOnlyWithTheWholeLogAndRenewsWithLess(t *testing.T) {
	began := time.Unix(1000, 0)
	h := NewHolder(began, true)
	for _, step := range []struct {
		at      time.Duration
		reached uint64
		p       Progress
		want    string
	}{
		{1, 5, Progress{Applied: 4}, "[]"},
		{1, 5, Progress{Applied: 5, Beside: true}, "[]"},
		{1, 5, Progress{Applied: 5}, "[fresh extend lease]"},
		{2, 9, Progress{Applied: 5}, "[extend lease]"},
		{time.Minute, 5, Progress{Applied: 5}, "[fresh lease ended extend lease]"},
	} {
		b := &wire.Heartbeat{Stamp: int64(step.at), Reached: step.reached, RenewsAt: 1}
		if got := fmt.Sprint(h.Granted(began.Add(step.at), b, time.Second, step.p)); got != step.want {
			t.Errorf("%+v: %s", step, got)
		}
	}
}

func TestInAGroupThatRecoversALeaseBeginsWithAFreshGrantIfOneComes(t *testing.T) {
	const ms = time.Millisecond
	began := time.Unix(1000, 0)
	if h := NewHolder(began, true); len(h.Granted(began.Add(time.Second), &wire.Heartbeat{Stamp: int64(100 * ms)}, time.Second, Progress{})) != 2 {
		t.Error("a group that is well passes an old grant over")
	}
	h := NewHolder(began, true)
	for _, step := range []struct {
		at, age time.Duration
		holds   bool
	}{
		{1000 * ms, 400 * ms, false},
		{1100 * ms, 300 * ms, true},
		{1700 * ms, 500 * ms, true}, // any grant renews
		{2100 * ms, 400 * ms, true},
		{9000 * ms, 400 * ms, false},
		{13900 * ms, 400 * ms, false},
		{14000 * ms, 400 * ms, true}, // the link allows no better
	} {
		now := began.Add(step.at)
		h.Granted(now, &wire.Heartbeat{Stamp: int64(step.at - step.age)}, time.Second, Progress{Recovers: true})
		if h.Holds(now) != step.holds {
			t.Errorf("%+v: holds is %t", step, h.Holds(now))
		}
	}
}
