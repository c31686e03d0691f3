package model

import (
	"time"

	"github.com/gendac/gendac/actors/app"
)

// An Event is an entry of the history: one cause that moved units, such as the loss of a member, and their outage. The dictionary
// keeps the latest ones. An event without units is a time in which the cluster had no majority.
type Event struct {
	ID     uint64    `json:"id"` // rises with each event
	At     time.Time `json:"at"` // when the first of its units ran again, by the leader's clock
	Leader Member    `json:"leader"`
	Term   uint64    `json:"term"`
	From   Member    `json:"from"`  // where the units were
	Kind   app.Kind  `json:"kind"`  // Failover: it was lost; Takeover: it handed over or had failed; Normal: they started again there
	Cause  string    `json:"cause"` // why the first unit moved
	Units  []Unit    `json:"units"` // the first of the units
	Count  int       `json:"count"` // the number of all units
	// Median and Longest are the units' outages, from the last moment at which they are known to have served until the leader heard that they ran again.
	Median  time.Duration `json:"median"`
	Longest time.Duration `json:"longest"`
}

// NoMajority is the Cause of an event if leases ran out because the cluster had no leader.
const NoMajority = "no leader had a majority of the voters, so all leases ran out"

// What says in a few words what has happened: "takeover from a1".
func (e Event) What() string {
	switch {
	case e.From.Name == "":
		return "no majority"
	case e.Kind == app.Normal:
		return "restart on " + e.From.Name
	default:
		return e.Kind.String() + " from " + e.From.Name
	}
}
