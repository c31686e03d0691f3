package promotion

import (
	"slices"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// The record can be lost or go back in time, while the copies stay as they are. The rules of this file judge by the copies themselves.

// namesData says whether a probe names its database or its history. Other copies have nothing by which they could be compared.
func namesData(p *record.Probe) bool { return p.Database != "" || p.History != "" }

// hasYetToTell says whether a copy may hold data of which its probe does not show the history and the end.
func hasYetToTell(c Copy) bool {
	switch p := c.Probe; {
	case p.Role == "":
		return true
	case p.Empty:
		return false
	case p.History != "":
		return !p.HasPosition
	default:
		return p.Unpromotable || (p.Role == app.FoundStopped && c.Wakes)
	}
}

// Compares says whether the record is missing or may be old, and the copies can be compared in its place.
func (r Record) Compares() bool {
	return r.Doubted && slices.ContainsFunc(r.Copies, func(c Copy) bool { return namesData(c.Probe) })
}

// judgeAmongCopies finds out whether a copy is the latest of all. An earlier history may have more than the later one has taken from it:
// the failover that began the later one has given that up.
func judgeAmongCopies(r Record, c Copy) Verdict {
	p := c.Probe
	if p.Empty {
		return Verdict{Code: Empty}
	}
	rivals := slices.DeleteFunc(slices.Clone(r.Copies), func(other Copy) bool {
		otherDatabase := p.Database != "" && other.Probe.Database != "" && p.Database != other.Probe.Database
		return other.Member == c.Member || other.Probe.Empty || otherDatabase
	})
	if len(rivals) > 0 && hasYetToTell(c) {
		return Verdict{Code: NoPosition}
	}
	for _, rival := range rivals {
		if hasYetToTell(rival) {
			continue
		}
		covered := Includes(p, Applied(rival.Probe)) || hasLeft(p, rival.Probe.History)
		if rival.Probe.HasPosition && !covered {
			return Verdict{Code: Superseded, Rival: rival.Member}
		}
	}
	if i := slices.IndexFunc(rivals, hasYetToTell); i >= 0 {
		return Verdict{Code: Uncompared, Rival: rivals[i].Member}
	}
	return Verdict{}
}

// outlivesRecord says whether a copy is on a history that began after a mark was stored, so that the mark's members say nothing about it.
func outlivesRecord(m record.Mark, p *record.Probe) bool {
	return m.Peak.History != "" && hasLeft(p, m.Peak.History)
}

// supersedingFollower returns a follower that has been active since the Holder wrote its copy. A record that does not know of that is old.
func supersedingFollower(r Record, own *record.Probe) (member string, found bool) {
	for _, c := range r.Copies {
		follows := slices.Contains(r.Followers, c.Member) && identify(r.Mark, c.Probe) == Eligible
		if follows && own.History != "" && lineageOf(own).isLeftBy(c.Probe) {
			return c.Member, true
		}
	}
	return "", false
}

// A lineage is a history and those from which it descends.
type lineage struct {
	history string
	forks   []app.Point
}

func lineageOf(p *record.Probe) lineage { return lineage{p.History, p.Forks} }

func (l lineage) has(history string) bool {
	_, forked := forkOf(l.forks, history)
	return forked || history == l.history
}

// isLeftBy says whether a copy has been on the lineage, and has gone on in a history of its own.
func (l lineage) isLeftBy(p *record.Probe) bool {
	return !l.has(p.History) && slices.ContainsFunc(p.Forks, func(fork app.Point) bool { return l.has(fork.History) })
}

// A Standing is what the record knows of a standby's copy.
type Standing uint8

// What the record can know of a copy.
const (
	GivenUp   Standing = iota // an activation has given up whatever the copy has more than the active
	Following                 // the copy has nothing but the active's histories
	Unseen                    // the record began without the copy
)

// StandingOf returns the standing of a member's copy.
func StandingOf(s record.Service, member string) Standing {
	switch {
	case slices.Contains(s.Unseen, member):
		return Unseen
	case slices.Contains(s.Followers, member):
		return Following
	}
	return GivenUp
}

// KeepsHistory refuses to let a standby follow that has a history which no activation has given up. A nil probe has not answered yet.
func KeepsHistory(m record.Mark, p *record.Probe, standing Standing) Verdict {
	active := lineage{m.Peak.History, m.Forks}
	switch {
	case standing == GivenUp || active.history == "":
		return Verdict{}
	case p == nil || p.Stale || p.Role == "":
		return Verdict{Code: NotProbed}
	case p.History == "", identify(m, p) == OtherData: // MayFollow refuses another database, whose histories only seem to compare
		return Verdict{}
	case active.isLeftBy(p), standing == Unseen && !active.has(p.History):
		return Verdict{Code: Unrecorded}
	}
	return Verdict{}
}

// Unprobed returns the members of which nothing is known.
func (r Record) Unprobed() (members []string) {
	for _, c := range r.Copies {
		if c.Probe.Role == "" {
			members = append(members, c.Member)
		}
	}
	return members
}
