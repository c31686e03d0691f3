package model

import "time"

// An Occurrence is an entry of the live stream of events in the cluster.
type Occurrence struct {
	// Position is where a reader resumes after this occurrence, at any member. It never decreases. Occurrences that happened together
	// share it, so a reader that resumes among them gets some again.
	Position uint64    `json:"position,string"`
	At       time.Time `json:"at"` // by the answering member's clock; for a move or a wish, by the clock of its author
	Kind     Happened  `json:"kind"`
	Units    []Unit    `json:"units,omitempty"` // the first of the units concerned
	Count    int       `json:"count,omitempty"` // the number of all units; for Missed, of the missed occurrences if known
	Member   string    `json:"member,omitempty"`
	Wish     uint64    `json:"wish,omitempty,string"`
	What     string    `json:"what"`
	Why      string    `json:"why,omitempty"`
	// Outage is the longest downtime among the units of a move, in milliseconds, and Median their median.
	Outage int64 `json:"outage_ms,omitempty"`
	Median int64 `json:"median_ms,omitempty"`
}

// Happened is the kind of an occurrence.
type Happened string

// What can happen.
const (
	MemberChanged        Happened = "member"        // it is up, suspect, dead or has left
	UnitChanged          Happened = "unit"          // who is active, is to become so, or runs as active
	InstanceFailed       Happened = "failure"       // an application failed on a member
	UnitsMoved           Happened = "move"          // units run again after a failover, a takeover or a restart: with the outage
	Wished               Happened = "wish"          // somebody has asked for something, or that has ended
	Alarmed              Happened = "alarm"         // something is worse than the specification wants, or that is over
	SpecificationChanged Happened = "specification" // there is a later version
	Missed               Happened = "missed"        // occurrences are left out here: the reader was too slow, or the member has not kept them
)

// Concerns reports whether the occurrence is about a unit, or about any unit of a group. The zero unit matches everything, and a
// Missed occurrence concerns every unit.
func (o *Occurrence) Concerns(unit Unit) bool {
	if unit == (Unit{}) || o.Kind == Missed {
		return true
	}
	for _, u := range o.Units {
		if u == unit || unit.Copy == "" && u.Group == unit.Group || u.Copy == "" && u.Group == unit.Group {
			return true
		}
	}
	return o.Kind == Wished && len(o.Units) == 0
}

// A Since says which occurrences a reader wants.
type Since struct {
	Position uint64    // only later ones; zero: all that are kept
	At       time.Time // only what happened since; zero: all
	Unit     Unit      // only what concerns it, or one of its group; zero: all
	Follow   bool      // keep yielding new occurrences
}
