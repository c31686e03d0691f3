package leases

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3/quorum"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
)

// formerKept is for how many times StartAfter a retired process stays listed.
const formerKept = 4

// settleFence replaces the moment of the election by what a majority says about the earlier leaders.
func (g *Grantor) settleFence(v room.Voters) {
	if g.fenced {
		return
	}
	answered := map[uint64]bool{}
	var latest time.Time
	for _, h := range g.members {
		if h.acked > 0 {
			answered[h.ID] = true
			latest = room.Later(latest, h.older)
		}
	}
	g.fenced = v.Quorum().VoteResult(answered) == quorum.VoteWon
	if g.fenced && latest.Before(g.fence) { // a member that was started since the election knows no earlier time
		g.fence = latest
	}
}

// ElectorateChanged leaves the fence where it is. A member that has entered may have answered no earlier leader, so a majority with it
// proves nothing.
func (g *Grantor) ElectorateChanged() { g.fenced = true }

// ForeignSafeAt returns when all leases of earlier leaders have ended; zero: not known yet.
func (g *Grantor) ForeignSafeAt() time.Time {
	if g.timing.wait == 0 {
		return time.Time{}
	}
	return g.fence.Add(g.timing.wait)
}

// SafeAt returns from when on a process holds no lease, whoever granted it; zero: not known yet.
func (g *Grantor) SafeAt(who room.Member) time.Time {
	at := g.ForeignSafeAt()
	if at.IsZero() {
		return at
	}
	if h := g.find(who); h != nil {
		at = room.Later(at, h.safeAt)
	}
	for _, f := range g.former {
		if f.who == who {
			at = room.Later(at, f.safeAt)
		}
	}
	return at
}

// Retire gives a process no more grants. What it was granted may still run.
func (g *Grantor) Retire(who room.Member) {
	if h := g.find(who); h != nil {
		g.former = append(g.former, former{who, h.safeAt})
		delete(g.members, who.Name)
	}
}

// ListAsRetired follows Retire, and also lists a process that has not answered in this term, such as the former leader.
func (g *Grantor) ListAsRetired(who room.Member) {
	if !slices.Contains(g.Retired(), who) {
		g.former = append(g.former, former{who: who})
	}
}

// Retired returns the retired processes.
func (g *Grantor) Retired() (all []room.Member) {
	for _, f := range g.former {
		all = append(all, f.who)
	}
	return all
}

// ForgetRetired forgets those whose leases have long ended.
func (g *Grantor) ForgetRetired(m room.Moment) {
	foreign := g.ForeignSafeAt()
	g.former = slices.DeleteFunc(g.former, func(f former) bool {
		return !foreign.IsZero() && m.Now.Sub(room.Later(foreign, f.safeAt)) > formerKept*m.StartAfter
	})
}
