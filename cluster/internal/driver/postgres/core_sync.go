package postgres

import "slices"

// nobody is the probe's word for a primary that alone has its commits.
const nobody = "-"

// A replica is a standby that has caught up and streams, as the primary sees it.
type replica struct {
	member  string
	flushed lsn
	awaited bool // its WAL sender releases commits
}

// synchrony is a primary's part in synchronous replication. It keeps one rule: a standby that the cluster may have on record has every
// acknowledged commit. So commits wait for a standby before it is claimed, and until the cluster has stored that it no longer is.
type synchrony struct {
	Awaited string // whom commits wait for, or nobody
	Claimed string // what the probe reports: Awaited, or nobody
	mark    lsn    // commits before this may not have waited; zero: not taken yet
}

// step returns the next state. Stored is the claim that the cluster has on record, and end is where the log ends. A change of Awaited
// must be in effect before the next step's facts are read.
func (s synchrony) step(stored string, replicas []replica, end lsn) synchrony {
	at := slices.IndexFunc(replicas, func(r replica) bool { return r.member == s.Awaited })
	switch {
	case stored != s.Claimed: // one change at a time, or an old record could pass for the answer to a new claim
	case s.Awaited == nobody:
		if len(replicas) > 0 {
			s.Awaited = replicas[0].member
		}
	case s.Claimed != nobody:
		if at < 0 || !replicas[at].awaited {
			s.Claimed, s.mark = nobody, 0
		}
	case at < 0:
		s.Awaited, s.mark = nobody, 0
	case !replicas[at].awaited:
		s.mark = 0
	default:
		if s.mark == 0 {
			s.mark = end
		}
		if replicas[at].flushed >= s.mark {
			s.Claimed = s.Awaited
		}
	}
	return s
}
