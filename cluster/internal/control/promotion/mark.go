package promotion

import (
	"slices"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// maxEnds is how many of its own histories a synchronous active may leave before a copy that is still ahead of it has returned.
const maxEnds = 8

// An Active is the latest activation of a unit, and the latest probe at its member.
type Active struct {
	Member string
	Epoch  uint64
	Probe  *record.Probe
	// Quiesced says that it has left its role in order.
	Quiesced bool
}

// Observe returns the mark with what seldom changes of a running active: its database, its history and its synchronous members. It
// returns false if the probe does not show the unit's data in the active role.
func Observe(m record.Mark, a Active) (record.Mark, bool) {
	p := a.Probe
	if p.Stale || p.Role != app.FoundActive || identify(m, p) != Eligible {
		return m, false
	}
	m.HasPosition = m.HasPosition || p.HasPosition
	if p.SyncNumber > m.SyncNumber {
		m.HasSync, m.Sync, m.SyncNumber = p.HasSync, nil, p.SyncNumber
		if len(p.Sync) > 0 {
			m.Sync = p.Sync
		}
	}
	if m.Database == "" {
		m.Database = p.Database
	}
	if p.Peak.Epoch != m.Peak.Epoch || p.Peak.History != m.Peak.History {
		m = withPeak(m, a)
	}
	return m, true
}

// Advance returns the mark with the positions that an active has reported.
func Advance(m record.Mark, a Active) record.Mark {
	p := a.Probe
	if !m.HasPosition {
		return m
	}
	m = withPeak(m, a)
	if p.FloorEpoch == a.Epoch {
		m = raise(m, a.Epoch, app.Point{History: p.FloorHistory, Position: p.Floor})
	}
	if !a.Quiesced || !Final(p) {
		return m
	}
	// What was planned loses nothing, also if the copy has been replaced since its demotion.
	ran := m.Peak.Epoch == a.Epoch
	if ran {
		m = raise(m, a.Epoch, app.Point{History: m.Peak.History, Position: m.Peak.Position})
	}
	whole := identify(m, p) == Eligible && p.HasPosition && (p.History == "" || reaches(m, p, floor(m)).Code == Eligible)
	if whole {
		m.Peak, m.Writer = record.Peak{Epoch: a.Epoch, History: p.History, Position: p.Position}, a.Member
		m = raise(m, a.Epoch, app.Point{History: p.History, Position: p.Position})
	}
	return m
}

// withPeak takes the latest that the member has found of its running active.
func withPeak(m record.Mark, a Active) record.Mark {
	peak, was := a.Probe.Peak, m.Peak
	if peak.Epoch != a.Epoch {
		return m
	}
	if _, outdated := forkOf(a.Probe.Forks, peak.History); outdated && was.History == a.Probe.History {
		return m // the final position has been taken
	}
	if left, forked := forkOf(a.Probe.Forks, was.History); forked && peak.History != was.History && m.HasSync && m.Writer == a.Member {
		m.Ends = append([]app.Point{{History: was.History, Position: left}}, m.Ends[:min(len(m.Ends), maxEnds-1)]...)
	}
	if floor(m) == (app.Point{}) {
		m.History = peak.History
	}
	if peak.Synced > 0 {
		m.Synced = app.Point{History: peak.History, Position: peak.Synced}
	}
	if was.Epoch == peak.Epoch && was.History == peak.History {
		peak.Position = max(peak.Position, was.Position)
	}
	if peak.History == a.Probe.History {
		m.Forks = a.Probe.Forks
	}
	m.Peak, m.Writer = peak, a.Member
	return m
}

// raise moves the position of a mark to a point that the active of an epoch has had.
func raise(m record.Mark, epoch uint64, to app.Point) record.Mark {
	if m.Epoch != epoch {
		m.Lapsed = nil
	}
	later := to.History != m.History && to.History == m.Peak.History
	if m.Epoch != epoch || later || (to.History == m.History && to.Position > m.Position) {
		m.Epoch, m.History, m.Position = epoch, to.History, to.Position
	}
	if m.Peak.Epoch < epoch { // its member reports no peaks
		m.Peak, m.Writer = record.Peak{}, ""
	}
	return m
}

// Lapse returns the mark for a time in which the last active may write, and nobody reports its position. Followers are their probes by name.
func Lapse(m record.Mark, followers map[string]*record.Probe) record.Mark {
	if !m.HasPosition || m.HasSync {
		return m
	}
	for name, p := range followers {
		if p.Role != app.FoundStandby && !slices.Contains(m.Lapsed, name) {
			m.Lapsed = append(slices.Clone(m.Lapsed), name)
			slices.Sort(m.Lapsed)
		}
	}
	return m
}

// A Succession is how an activation follows the last one.
type Succession struct {
	Restarts bool // in place: the service goes on waiting for its synchronous members
	Forced   bool
}

// Succeed returns the mark for the activation of a copy. What that copy lacks is given up.
func Succeed(m record.Mark, p *record.Probe, how Succession) record.Mark {
	if !how.Restarts {
		m.Sync, m.SyncNumber = nil, 0
	}
	if how.Forced {
		m.Database = p.Database
	}
	if !p.HasPosition && !how.Forced {
		return m
	}
	if reaches(m, p, floor(m)).Code != Eligible {
		m.History, m.Position = p.History, p.Position
	}
	if reaches(m, p, m.Synced).Code != Eligible {
		m.Synced = app.Point{}
	}
	if position, shares := Reach(p, m.Peak.History); shares {
		m.Peak.Position = min(m.Peak.Position, position)
	} else {
		m.Peak, m.Writer = record.Peak{}, ""
	}
	if how.Forced {
		m.Writer, m.Ends = "", nil
	}
	if m.Ends = slices.DeleteFunc(slices.Clone(m.Ends), func(end app.Point) bool { return end.History == p.History }); len(m.Ends) == 0 {
		m.Ends = nil
	}
	return m
}
