package model

import "time"

// An Explanation says why a unit is on its member, and why it is on no other.
type Explanation struct {
	Unit   Unit   `json:"unit"`
	Active string `json:"active,omitempty"` // the member that is active for it, or is to become so; empty: nobody
	Why    string `json:"why"`              // why it is there, or why it is nowhere
	// Awaits is what the unit waits for, and Until the latest time of that. They are zero if nothing is awaited, or the time is unknown.
	Awaits string    `json:"awaits,omitempty"`
	Until  time.Time `json:"until,omitzero"`
	// Others are all other members of the specification, in the order of their names.
	Others []Elsewhere `json:"others,omitempty"`

	Member string    `json:"member,omitempty"` // who explains
	Leads  bool      `json:"leads,omitempty"`  // it leads. Only the leader knows when the lease of a lost member is over
	AsOf   time.Time `json:"as_of,omitzero"`   // everything that was written before has been taken into account; zero: nobody knows how old this is
}

// Elsewhere is why a unit is not active on a member.
type Elsewhere struct {
	Member string    `json:"member"`
	Code   Obstacle  `json:"code"`
	Why    string    `json:"why"`
	Until  time.Time `json:"until,omitzero"` // when the obstacle ends by itself; zero: nobody can say
	Wish   uint64    `json:"wish,omitempty"` // who asked for it is in the wish of that number
}

// An Obstacle is what keeps a unit from being active on a member, for programs.
type Obstacle string

// What can keep a unit from a member.
const (
	NoObstacle    Obstacle = ""
	NotCandidate  Obstacle = "not_candidate"  // the specification does not name it for the unit
	OutOfContact  Obstacle = "out_of_contact" // no process of it is in contact
	IsHalted      Obstacle = "halted"         // somebody has halted the unit
	Leaving       Obstacle = "leaving"        // it is about to leave
	IsBarred      Obstacle = "barred"         // somebody keeps this unit from it
	IsBlocked     Obstacle = "blocked"        // somebody keeps all units from it
	IsPaused      Obstacle = "paused"         // somebody keeps the unit from members that have held no place of it
	IsLocked      Obstacle = "locked"         // somebody wants the unit to stay where it is
	LacksIt       Obstacle = "lacks_it"       // its program does not have an application of the unit
	HasCompleted  Obstacle = "completed"      // the unit has done its work
	HasFailed     Obstacle = "has_failed"     // the unit failed there lately
	NoRoom        Obstacle = "no_room"        // what it holds leaves no room
	LowerTier     Obstacle = "lower_tier"     // the specification prefers who is active
	ReadyToFollow Obstacle = "ready"          // it stands by, and follows when the active is lost
	WouldStay     Obstacle = "stays"          // it could have the unit, which does not move without need
	AwaitsCommand Obstacle = "awaits_command" // the unit has lost its active, and goes to another member only by command
	IsNext        Obstacle = "next"           // the unit is on its way there
	InMaintenance Obstacle = "maintenance"    // the unit is in maintenance on another member
	NotPromotable Obstacle = "not_promotable" // its probe is unknown, refuses, or is too far behind
)
