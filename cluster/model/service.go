package model

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/gendac/gendac/actors/app"
)

// A Probe is the latest that a member has found of the service of one instance: see app.Probe. It is never changed in place.
type Probe struct {
	Role         app.Found `json:"role,omitempty"` // empty: not known, because of Reason
	Position     uint64    `json:"position,omitempty"`
	HasPosition  bool      `json:"has_position,omitempty"`
	HasLag       bool      `json:"has_lag,omitempty"` // the Lag of the report is known
	Unpromotable bool      `json:"unpromotable,omitempty"`
	Reason       string    `json:"reason,omitempty"`
	Sync         []string  `json:"sync,omitempty"`
	HasSync      bool      `json:"has_sync,omitempty"`
	SyncNumber   uint64    `json:"sync_number,omitempty"` // rises with each change of the two

	Stale   bool   `json:"stale,omitempty"`   // it began before the instance came to the phase of its report
	Survey  uint64 `json:"survey,omitempty"`  // the number of the latest Survey that the member knew when it began
	Follows uint64 `json:"follows,omitempty"` // the epoch of the active that the service followed then
	// Floor is the position that it had as the active of FloorEpoch, between half of max_lag and all of it ago.
	Floor      uint64 `json:"floor,omitempty"`
	FloorEpoch uint64 `json:"floor_epoch,omitempty"`
}

// String is the role and the position, and what speaks against a promotion.
func (p *Probe) String() string {
	text := cmp.Or(string(p.Role), "unknown")
	if p.HasPosition {
		text += " at " + strconv.FormatUint(p.Position, 10)
	}
	if p.Unpromotable {
		text += ", not promotable"
	}
	if p.Reason != "" {
		text += " (" + p.Reason + ")"
	}
	return text
}

// A Service is what the cluster remembers of a unit with probes or roles. It is never changed in place.
type Service struct {
	Runs uint64 `json:"runs,omitempty"` // the latest epoch whose active has come to run; standbys follow it from then on
	// Holder is the member that was activated last. Followers are those whose positions are of its history.
	Holder    string          `json:"holder,omitempty"`
	Followers []string        `json:"followers,omitempty"`
	Marks     map[string]Mark `json:"marks,omitempty"` // by application
	Survey    Survey          `json:"survey,omitzero"`
	Strays    []Member        `json:"strays,omitempty"` // are to demote a service that is active without an activation
	// Retry is until when no move is begun that nobody has asked for, because the last one had to go back.
	Retry time.Time `json:"retry,omitzero"`
}

// A Mark is what a successor must have of one application.
type Mark struct {
	Position    uint64 `json:"position,omitempty"`
	HasPosition bool   `json:"has_position,omitempty"`
	Epoch       uint64 `json:"epoch,omitempty"` // in which the active had that position
	// Sync are the members that hold every acknowledged write of the Holder. With HasSync it decides a failover, and Position does not.
	Sync       []string `json:"sync,omitempty"`
	HasSync    bool     `json:"has_sync,omitempty"`
	SyncNumber uint64   `json:"sync_number,omitempty"` // of the probe that they are from
}

// A Survey has all candidates probe at once, and report each change while it is open.
type Survey struct {
	Number uint64     `json:"number"` // it only rises
	For    SurveyKind `json:"for,omitempty"`
}

// A SurveyKind says what waits for a survey; it is empty when that is closed.
type SurveyKind string

// What can wait for a survey.
const (
	BeforeMove SurveyKind = "move"  // an active that is well is about to be demoted
	AfterLoss  SurveyKind = "loss"  // the unit has no active, but the last one may still act
	AfterEnd   SurveyKind = "final" // that one acts no more
)

// A Maintenance says on which members the instances of a unit may outlive the member's process. It is never changed in place.
type Maintenance struct {
	Number  uint64   `json:"number"` // rises with each change of Members
	Members []string `json:"members,omitempty"`
	// Unguarded is the member whose service may be active without a lease. No other is activated, also after the maintenance, until it has
	// reported that the lease guards the role again, or its stop is confirmed.
	Unguarded string `json:"unguarded,omitempty"`
}

// Covers says whether a member is in maintenance. Of nil, none is.
func (m *Maintenance) Covers(member string) bool {
	return m != nil && slices.Contains(m.Members, member)
}
