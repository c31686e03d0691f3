package leases

import (
	"cmp"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// SuspendShare is the part of a lease for which the machine may be suspended before the lease ends. It is the part that
// StartAfter must exceed the lease by at least.
const SuspendShare = 5

type (
	// Extend moves the end of this member's lease.
	Extend struct {
		room.Mark
		Until time.Time
		// Slept is for how long the machine had been suspended in all at the stamp. A further suspend beyond Allowed ends the lease.
		Slept, Allowed time.Duration
	}
	// End ends the lease, because it was not extended in time or the machine was suspended.
	End struct{ room.Mark }
	// Fresh says that this member has applied everything that was acknowledged before AsOf.
	Fresh struct {
		room.Mark
		AsOf time.Time
	}
)

func (Extend) String() string { return "extend lease" }
func (End) String() string    { return "lease ended" }
func (Fresh) String() string  { return "fresh" }

// A Holder has a member's own lease. In a group without leases it takes grants only to know how fresh the member's state is.
type Holder struct {
	began   time.Time // stamps count from here
	enabled bool
	resumed bool // the process goes on with the state of an earlier one

	latest support
	older  support // the latest support of another term than latest's
	grants []grant // grants that are not usable yet

	until     time.Time
	length    time.Duration // the length of the grant that ends at until
	endsAt    time.Time     // until, or zero once End has been returned
	performed time.Time     // the end of the lease that the shell has for certain
	freshAsOf time.Time

	takesAnyAt time.Time // see awaitsFresherGrant; zero: no grant was passed over since the latest lease

	slept time.Duration // the machine's total time in suspension, as of awake
	awake time.Time     // when a suspend was noticed last
}

type support struct {
	term uint64
	at   time.Time
}

type grant struct {
	stamp   time.Time
	reached uint64 // the index from which the grant begins a lease
	renews  uint64 // the index from which it extends a lease that still runs
	length  time.Duration
}

// Progress is how far the behaviour has the log.
type Progress struct {
	Applied uint64
	// Beside is true while the shell has performed only a part of the latest step. Then no lease begins.
	Beside bool
	// Recovers is true while the leader asks for patience: see WatchStrain.
	Recovers bool
}

// NewHolder returns the holder of a process that has begun now.
func NewHolder(now time.Time, enabled bool) Holder { return Holder{began: now, enabled: enabled} }

// Stamp returns a time as it is sent to a leader.
func (h *Holder) Stamp(now time.Time) int64 { return int64(now.Sub(h.began)) }

// Until returns the end of the latest lease.
func (h *Holder) Until() time.Time { return h.until }

// Holds reports whether the lease runs.
func (h *Holder) Holds(now time.Time) bool { return now.Before(h.until) }

// Content reports whether the member wants no heartbeats sooner: it holds its lease, or wants none.
func (h *Holder) Content(now time.Time) bool { return !h.enabled || h.Holds(now) }

// FreshAsOf returns the time of the latest Fresh.
func (h *Holder) FreshAsOf() time.Time { return h.freshAsOf }

// Deadline is when Expire has something to do.
func (h *Holder) Deadline() time.Time { return h.endsAt }

// Supports records that the member acknowledges the leader of a term now. Term zero is any leader that an earlier process of the member had.
func (h *Holder) Supports(term uint64, now time.Time) {
	if h.latest.term != term {
		h.grants = nil // pending grants may wait for entries of the earlier leader that will never come
		h.older = h.latest
	}
	h.latest = support{term: term, at: now}
}

// Resume records that the process goes on with the state of an earlier one, which may have supported any leader until now.
func (h *Holder) Resume(now time.Time) {
	h.Supports(0, now)
	h.resumed = true
}

// Ack returns the answer to a round. Round zero answers no heartbeat.
func (h *Holder) Ack(now time.Time, term, round uint64) *wire.Ack {
	ack := &wire.Ack{Term: term, Round: round, Stamp: h.Stamp(now), Leased: h.Content(now)}
	ack.Lapsed = !h.until.IsZero() && !h.Holds(now)
	if !h.older.at.IsZero() {
		ack.AckedOlder, ack.SinceOlder = true, int64(now.Sub(h.older.at))
	}
	return ack
}

// Granted keeps the grant of a heartbeat until it can be used.
func (h *Holder) Granted(now time.Time, b *wire.Heartbeat, length time.Duration, p Progress) []room.Effect {
	newest := grant{
		stamp: h.began.Add(time.Duration(b.GetStamp())), reached: b.GetReached(), renews: cmp.Or(b.GetRenewsAt(), b.GetReached()), length: length,
	}
	h.grants = appendSpread(h.grants, newest, func(a, b grant) time.Duration { return b.stamp.Sub(a.stamp) })
	return h.UseGrants(now, p)
}

// UseGrants uses the grants for which the member has applied enough.
func (h *Holder) UseGrants(now time.Time, p Progress) (out []room.Effect) {
	if p.Beside && !now.Before(h.performed) {
		return nil
	}
	h.grants = slices.DeleteFunc(h.grants, func(g grant) bool {
		switch {
		case !g.stamp.After(h.awake):
			return true // the stamp is older than it looks
		case g.reached <= p.Applied:
			out = append(out, h.freshen(now, g)...)
			out = append(out, h.hold(now, g, p)...)
			return true
		case g.renews <= p.Applied && h.Holds(now):
			out = append(out, h.hold(now, g, p)...)
		}
		return false
	})
	return out
}

// freshen is for a grant whose whole log is applied. The stamp was confirmed in a term that is open, so no other leader can have
// acknowledged anything before the stamp that is not here.
func (h *Holder) freshen(now time.Time, g grant) []room.Effect {
	if !g.stamp.After(h.freshAsOf) || g.stamp.After(now) {
		return nil
	}
	h.freshAsOf = g.stamp
	return []room.Effect{Fresh{AsOf: g.stamp}}
}

func (h *Holder) hold(now time.Time, g grant, p Progress) []room.Effect {
	until := g.stamp.Add(g.length)
	if !h.enabled || g.stamp.After(now) || !until.After(room.Later(now, h.until)) {
		return nil
	}
	if p.Recovers && h.awaitsFresherGrant(now, g) {
		return nil
	}
	h.takesAnyAt = time.Time{}
	out := h.Expire(now) // a late grant must not revive an expired lease
	h.until, h.endsAt = until, until
	h.length = g.length
	if p.Beside {
		h.performed = until
	}
	return append(out, Extend{Until: until, Slept: h.slept, Allowed: g.length / SuspendShare})
}

// Performed records that the shell has carried out all effects so far.
func (h *Holder) Performed() { h.performed = h.until }

// Expire ends a lease whose time is over.
func (h *Holder) Expire(now time.Time) []room.Effect {
	if !room.Passed(&h.endsAt, now) {
		return nil
	}
	return []room.Effect{End{}}
}

// WasSuspended reports whether the machine has been suspended for longer than a lease allows. Slept is the sum of all suspends.
func (h *Holder) WasSuspended(slept, lease time.Duration) bool {
	return slept-h.slept > cmp.Or(h.length, lease)/SuspendShare
}

// Woke follows such a suspend. The clock stood still meanwhile, so every stamp from before is older than it looks: what is or will be granted
// for one is no lease, and says nothing of how fresh the member's state is.
//
// A grantor needs nothing of the kind. A clock that stood still makes it wait for longer, and what it grants others are their own stamps.
func (h *Holder) Woke(now time.Time, slept time.Duration) (out []room.Effect) {
	if !h.freshAsOf.IsZero() {
		h.freshAsOf = h.freshAsOf.Add(h.slept - slept)
		out = append(out, Fresh{AsOf: h.freshAsOf})
	}
	if !h.endsAt.IsZero() {
		out = append(out, End{})
	}
	h.slept, h.awake = slept, now
	h.until, h.endsAt = time.Time{}, time.Time{}
	return out
}
