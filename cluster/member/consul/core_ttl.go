package consul

import "time"

const (
	flipPerRole = 10 * time.Millisecond // a first guess at what an agent needs to change the health of one role
	maxFlip     = 8 * flipPerRole
	maxExtra    = time.Minute
	calmFor     = 30 * time.Second // without a late renewal, until the TTL is the lease again
)

// A ttlPolicy chooses the TTL of the check that all roles of a member follow. Normally that is the lease.
//
// When the check fails or recovers, the agent writes each role to its servers and takes no renewal meanwhile. If that lasts longer than
// the TTL, each recovery causes the next failure. So after an expiry the TTL is longer for a while, in proportion to the number of roles.
type ttlPolicy struct {
	lease   time.Duration
	extra   time.Duration
	renewed time.Time // when the last successful renewal was sent
	late    time.Time // when a renewal was last more than a lease after that
	raised  bool      // extra has grown since then
}

// at returns the TTL for a renewal that is sent now.
func (p *ttlPolicy) at(now time.Time, roles int) time.Duration {
	switch gap := now.Sub(p.renewed); {
	case p.renewed.IsZero():
	case gap > p.lease:
		p.late = now
		if n := time.Duration(roles); gap > p.lease+p.extra && !p.raised {
			p.extra, p.raised = min(max(2*p.extra, n*flipPerRole), n*maxFlip, maxExtra), true
		}
	case now.Sub(p.late) >= calmFor:
		p.extra = 0
	}
	return p.lease + p.extra
}

// accepted notes a successful renewal. The check may have expired while the agent held the request.
func (p *ttlPolicy) accepted(sent, now time.Time, roles int) {
	p.at(now, roles)
	p.renewed, p.raised = sent, false
}
