package leases

import (
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
)

// A member that is up keeps its lease while it is behind with the log, within bounds. One lease behind, it holds back large
// batches for as long as it makes progress. After maxLag leases it gets no more grants, so that it can be succeeded.
const (
	maxLag          = 5
	samplesPerLease = 4
)

// lag is a leader's account of what was committed when.
type lag struct {
	commits  []uint64 // oldest first
	sampleAt time.Time
}

// committedBefore is the commit index of so many leases ago; zero if this term is younger.
func (l *lag) committedBefore(leases int) uint64 {
	if at := len(l.commits) - 1 - leases*samplesPerLease; at >= 0 {
		return l.commits[at]
	}
	return 0
}

// SampleCommit is called with each regular heartbeat. The samples lie on a grid that begins at origin.
func (g *Grantor) SampleCommit(m room.Moment, origin time.Time, commit uint64) {
	l := &g.lag
	if !g.enabled || m.Now.Before(l.sampleAt) {
		return
	}
	l.sampleAt = room.OnGrid(origin, m.Now, m.Lease/samplesPerLease)
	l.commits = append(l.commits, commit)
	if len(l.commits) > maxLag*samplesPerLease+1 {
		l.commits = slices.Delete(l.commits, 0, 1)
	}
}

// HoldsBack reports whether large batches should wait for a member that has applied so much, and has last advanced at that time.
func (g *Grantor) HoldsBack(m room.Moment, applied uint64, advanced time.Time) bool {
	return applied < g.lag.committedBefore(1) && m.Now.Sub(advanced) < m.Lease
}

// Doubt records that a view shows a member as not up.
func (g *Grantor) Doubt(now time.Time, who room.Member) {
	if h := g.find(who); h != nil {
		h.doubted = now
	}
}

// renewalIndex is how much a member must have applied to extend a lease that still runs. A program may succeed a member that the
// view does not show as up without waiting for its lease, for example after fencing it. So such a member must apply all that
// is committed until one lease after it is up again.
func (h *grantee) renewalIndex(m room.Moment, commit uint64) uint64 {
	if h.renewsAt == 0 || m.Now.Sub(h.doubted) < m.Lease {
		h.renewsAt = commit
	}
	return h.renewsAt
}
