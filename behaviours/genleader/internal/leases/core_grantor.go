package leases

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3/quorum"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// A Grantor is a leader's account of one term: who has answered which round of heartbeats, and whose lease may still run.
type Grantor struct {
	enabled  bool // the group has leases
	round    uint64
	members  map[string]*grantee
	former   []former
	offers   Offers
	withheld []room.Member

	fence       time.Time // no lease of an earlier leader counts from a later moment
	fenced      bool      // the fence does not change any more
	promptUntil time.Time // see grantsPromptly

	timing termTiming
	pace   pace
	lag    lag
	strain strain

	gathering gathering
}

// A Contact is what a leader has heard of a process. It is zero if the process has not answered in this term.
type Contact struct {
	Who     room.Member
	ID      uint64
	At      time.Time // the latest answer
	Leased  bool      // see Holder.Content
	Stalled bool      // the process has reported that its disk is stalled
}

// Known reports whether the process has answered.
func (c Contact) Known() bool { return c.Who.Name != "" }

type grantee struct {
	Contact
	thin        bool
	acked       uint64 // the latest round that the member has answered
	newestStamp int64  // answers may come out of order
	stamps      []stamp
	roundTrip   time.Duration // an estimate of the link
	lastTrip    time.Duration // the time that the latest round took
	renewsAt    uint64        // see renewalIndex

	older    time.Time // when the member may have supported an earlier leader last
	granted  time.Time // when the stamp arrived that was granted last
	safeAt   time.Time // when all leases that this leader has granted the member have ended
	returned time.Time // when the member spoke again after a silence that its lease has outlasted
	doubted  time.Time // when a view last showed the member as not up
}

// A stamp waits to be granted.
type stamp struct {
	value   int64
	round   uint64 // the leader's round at the arrival
	arrived time.Time
	answers bool // the stamp came with the answer to a heartbeat, so its member supported this leader at the stamp
}

// A former process gets no more grants.
type former struct {
	who    room.Member
	safeAt time.Time
}

// Offers are the stamps that members without a leader have sent to one that may lead next. They arrive before the winner's first round, so
// that round confirms them, and the leases are renewed one round trip earlier.
type Offers map[string]offer

type offer struct {
	who room.Member
	stamp
}

// Add keeps the latest stamp of a member.
func (o Offers) Add(now time.Time, from room.Member, value int64) {
	o[from.Name] = offer{from, stamp{value: value, arrived: now}}
}

// NewGrantor begins a term. Earlier leaders may have granted leases until this very moment.
func NewGrantor(now time.Time, enabled bool, offers Offers) *Grantor {
	return &Grantor{enabled: enabled, members: map[string]*grantee{}, fence: now, offers: offers}
}

// Round returns the number of the latest round.
func (g *Grantor) Round() uint64 { return g.round }

// Named returns the contact with the latest process of a name.
func (g *Grantor) Named(name string) Contact {
	if h := g.members[name]; h != nil {
		return h.Contact
	}
	return Contact{}
}

// Contact returns the contact with a process.
func (g *Grantor) Contact(who room.Member) Contact {
	if h := g.find(who); h != nil {
		return h.Contact
	}
	return Contact{}
}

// Stalled returns the sorted names of those present that have reported a stalled disk.
func (g *Grantor) Stalled(isPresent func(room.Member) bool) (names []string) {
	for name, h := range g.members {
		if h.Stalled && isPresent(h.Who) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func (g *Grantor) find(who room.Member) *grantee {
	if h := g.members[who.Name]; h != nil && h.Who == who {
		return h
	}
	return nil
}

// meet retires an earlier process of the name, whose stamps are of another clock.
func (g *Grantor) meet(now time.Time, who room.Member, id uint64) *grantee {
	if h := g.find(who); h != nil {
		return h
	}
	g.Retire(g.Named(who.Name).Who)
	h := &grantee{Contact: Contact{Who: who, ID: id}, doubted: now}
	g.members[who.Name] = h
	if offered := g.offers[who.Name]; offered.who == who {
		h.stamps = append(h.stamps, offered.stamp)
	}
	if g.enabled {
		h.returned = now // the holder's lease has aged during the election
	}
	return h
}

// BeginRound begins a round, which the leader's own holder answers at once.
func (g *Grantor) BeginRound(m room.Moment, self room.Member, own *Holder, stalled bool) {
	g.round++
	own.Supports(m.Term, m.Now)
	h := g.meet(m.Now, self, m.Self)
	h.older, h.Stalled = own.older.at, stalled
	h.answered(g.round, stamp{round: g.round, value: own.Stamp(m.Now), arrived: m.Now}, true)
}

// SetLeased records whether the leader itself is content after its own grant.
func (g *Grantor) SetLeased(self room.Member, leased bool) { g.find(self).Leased = leased }

// Acked takes the answer of a member of the electorate, and reports whether a later answer has overtaken it. Of an answer that is not for
// this term, only the report of a stall counts.
func (g *Grantor) Acked(m room.Moment, v room.Voters, from room.Member, id uint64, a *wire.Ack) (overtaken bool) {
	h := g.meet(m.Now, from, id)
	h.Stalled = a.GetStalled()
	if a.GetTerm() != m.Term {
		return false
	}
	if h.acked == 0 && a.GetAckedOlder() {
		h.older = m.Now.Add(-time.Duration(a.GetSinceOlder()))
	}
	h.newestStamp = max(h.newestStamp, a.GetStamp())
	g.measure(m, h, a.GetRound(), len(v.Names))
	// The answer may be to an old round, but its stamp is new: only a round that begins after now confirms it.
	h.answered(min(a.GetRound(), g.round), stamp{round: g.round, value: a.GetStamp(), arrived: m.Now, answers: a.GetRound() > 0}, a.GetLeased())
	g.settleFence(v)
	return a.GetStamp() < h.newestStamp
}

// ThinAcked takes the answer of a thin member. No round counts as acknowledged, since it has no vote.
func (g *Grantor) ThinAcked(now time.Time, from room.Member, id uint64, a *wire.Ack) {
	h := g.meet(now, from, id)
	h.thin = true
	if a.GetLapsed() { // the worker has outlived the servers, and only its lease is missing for its units to run again
		g.gathering.isOver = true
	}
	h.answered(0, stamp{round: g.round, value: a.GetStamp(), arrived: now}, a.GetLeased())
}

func (h *grantee) answered(round uint64, s stamp, leased bool) {
	h.At, h.Leased = s.arrived, leased
	h.acked = max(h.acked, round)
	h.stamps = appendSpread(h.stamps, s, func(a, b stamp) time.Duration { return time.Duration(b.value - a.value) })
}

// Withhold says who is to get no lease from now on.
func (g *Grantor) Withhold(members []room.Member) { g.withheld = members }

// Withholds reports whether a member is to get no lease.
func (g *Grantor) Withholds(who room.Member) bool { return slices.Contains(g.withheld, who) }

// A Log is what a grant depends on in the log of a leader that has opened its term.
type Log struct {
	Voters room.Voters
	Timing *wire.Timing // see Timings.Logged
	Commit uint64
	// Applied is how far the member that gets the grant has applied the log.
	Applied uint64
}

// Grant puts the newest confirmed stamp of a member into its heartbeat.
func (g *Grantor) Grant(m room.Moment, log Log, who room.Member, b *wire.Heartbeat) {
	h := g.find(who)
	switch {
	case h == nil || g.Withholds(who) || g.IsGathering():
		return
	case log.Timing == nil:
		return // the next leader would not know how long to wait
	case log.Applied < g.lag.committedBefore(maxLag):
		return // each grant would put off the member's SafeAt
	}
	confirmed, prompt := g.Confirmed(log.Voters), g.grantsPromptly(m, h)
	mayGrant := func(s stamp) bool {
		return s.round < confirmed || (prompt && g.supportedSince(m.Self, log.Voters, h.ID, s))
	}
	for len(h.stamps) > 0 && mayGrant(h.stamps[0]) {
		b.Granted, b.Stamp = true, h.stamps[0].value
		b.Lease, b.RenewsAt = log.Timing.GetLease(), h.renewalIndex(m, log.Commit)
		h.granted = h.stamps[0].arrived
		h.safeAt = room.Later(h.safeAt, h.granted.Add(m.StartAfter))
		h.stamps = slices.Delete(h.stamps, 0, 1)
	}
}

// grantsPromptly says whether stamps are granted as early as is safe, which they are for a while after any renewal was late. Otherwise
// they wait for a later round: an older stamp lets the successor of a silent member start a heartbeat sooner.
func (g *Grantor) grantsPromptly(m room.Moment, h *grantee) bool {
	const lateAfter, promptLeases = 4, 10 // a stamp is replaced after three heartbeats
	age := m.Now.Sub(h.granted)
	isLate := age >= lateAfter*m.Heartbeat && age < m.Lease
	if g.enabled && len(h.stamps) > 0 && isLate {
		g.promptUntil = m.Now.Add(promptLeases * m.Lease)
	}
	return g.IsPrompt(m.Now)
}

// IsPrompt reports whether stamps are granted as early as is safe.
func (g *Grantor) IsPrompt(now time.Time) bool { return now.Before(g.promptUntil) }

// supportedSince says whether a majority has supported this leader at a stamp or later. The leader does so now, and a member did so when
// it answered a heartbeat with that stamp. The leader takes its own stamp before it sends the round.
func (g *Grantor) supportedSince(self uint64, v room.Voters, stamper uint64, s stamp) bool {
	after := s.round
	if stamper == self {
		after--
	}
	return v.Majority(func(id uint64) bool {
		acked, _ := ackedRounds{g.members, v.Names}.AckedIndex(id)
		stamped := id == stamper && s.answers
		return id == self || uint64(acked) > after || stamped
	})
}

// Confirmed returns the latest round that a majority has acknowledged.
func (g *Grantor) Confirmed(v room.Voters) uint64 {
	return uint64(v.Quorum().CommittedIndex(ackedRounds{g.members, v.Names}))
}

type ackedRounds struct {
	members map[string]*grantee
	names   map[uint64]string
}

func (a ackedRounds) AckedIndex(id uint64) (quorum.Index, bool) {
	h := a.members[a.names[id]]
	if h == nil || h.ID != id {
		return 0, false
	}
	return quorum.Index(h.acked), true
}
