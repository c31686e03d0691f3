package model

import (
	"time"

	"github.com/gendac/gendac/actors/app"
)

// A Step is one change of what a unit is to do, and its reason, for people.
type Step struct {
	Unit Unit   `json:"unit"`
	What string `json:"what"`
	Why  string `json:"why"`
}

// String returns the step in one line.
func (s Step) String() string { return s.Unit.String() + ": " + s.What + ": " + s.Why }

// A Moved records that a unit has moved or restarted, and its outage.
type Moved struct {
	Unit   Unit          `json:"unit"`
	From   Member        `json:"from"`
	To     Member        `json:"to"`
	Kind   app.Kind      `json:"kind"`
	Cause  string        `json:"cause"`
	Lasted time.Duration `json:"lasted"` // from when the unit is last known to have served, until the leader heard that it ran
	// Later is how long from now the outage begins, in a forecast.
	Later time.Duration `json:"later,omitempty"`
}
