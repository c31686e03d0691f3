package consul

import (
	"math/bits"
	"time"
)

const (
	manyRoles       = 128
	slackPerRole    = 8 * time.Millisecond
	recoveryPerRole = 60 * time.Millisecond // allows for one write to Consul's servers, with a slow disk
	maxExtra        = time.Minute
	calmFor         = 30 * time.Second // of timely renewals, before the TTL is shortened
)

// A ttlPolicy chooses the TTL of the check that all roles of a member follow. With few roles that is the lease.
//
// When the check fails or recovers, the agent writes each role to its servers and takes no renewal meanwhile. If that lasts longer than
// the TTL, each recovery causes the next failure. So the TTL is much longer for a while after an expiry. A change of the TTL makes the
// agent evaluate all roles too, so changes are rare, and many roles always have some slack.
type ttlPolicy struct {
	lease   time.Duration
	extra   time.Duration
	stalled time.Duration // the longest gap between renewals; with many roles, a return to a shorter TTL could cause an expiry
	renewed time.Time     // when the last successful renewal was sent
	needed  time.Time     // when there last was a reason for extra
}

// slack grows in steps, at each power of two.
func slack(roles int) time.Duration {
	if roles < manyRoles {
		return 0
	}
	return min(slackPerRole<<(bits.Len(uint(roles))-1), maxExtra)
}

// at returns the TTL for a renewal that is sent now.
func (p *ttlPolicy) at(now time.Time, roles int) time.Duration {
	recovery := min(time.Duration(roles)*recoveryPerRole, maxExtra)
	want := slack(roles)
	if roles >= manyRoles {
		want = max(want, p.stalled)
	} else {
		p.stalled = 0
	}
	if gap := now.Sub(p.renewed); !p.renewed.IsZero() && gap > p.lease+want {
		want, p.stalled = max(p.extra, recovery), min(gap, recovery)
	}
	if want >= p.extra || now.Sub(p.needed) >= calmFor {
		p.extra, p.needed = want, now
	}
	return p.lease + p.extra
}

// accepted notes a successful renewal. The check may have expired while the agent held the request.
func (p *ttlPolicy) accepted(sent, now time.Time, roles int) {
	p.at(now, roles)
	p.renewed = sent
}
