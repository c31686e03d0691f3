package model

import (
	"time"

	"github.com/gendac/gendac/actors/app"
)

// An Event is an entry of the history: one cause that moved units, such as the loss of a member, and their outage. The dictionary
// keeps the latest ones.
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
	// Median and Longest are the units' outages, from when the leader noticed the fault until it heard that they ran again.
	Median  time.Duration `json:"median"`
	Longest time.Duration `json:"longest"`
}
