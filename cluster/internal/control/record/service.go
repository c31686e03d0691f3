package record

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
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

	Database    string      `json:"database,omitempty"`
	Empty       bool        `json:"empty,omitempty"`
	History     string      `json:"history,omitempty"`
	Forks       []app.Point `json:"forks,omitempty"`
	Replayed    uint64      `json:"replayed,omitempty"`
	HasReplayed bool        `json:"has_replayed,omitempty"`
	Unwritable  bool        `json:"unwritable,omitempty"`
	Undemotable bool        `json:"undemotable,omitempty"`
	Unclean     bool        `json:"unclean,omitempty"`
	Diverged    string      `json:"diverged,omitempty"`
	Restarted   bool        `json:"restarted,omitempty"`

	// Reload is about the reloadable settings of the definition Told. Told is empty for an application that reloads nothing.
	Reload app.Reload       `json:"reload,omitempty"`
	Told   model.Definition `json:"told,omitempty"`

	Stale   bool   `json:"stale,omitempty"`   // it began before the instance came to the phase of its report
	Survey  uint64 `json:"survey,omitempty"`  // the number of the latest Survey that the member knew when it began
	Follows uint64 `json:"follows,omitempty"` // the epoch of the active that the service followed then
	// Floor is the position that it had as the active of FloorEpoch, between half of max_lag and all of it ago.
	Floor        uint64 `json:"floor,omitempty"`
	FloorEpoch   uint64 `json:"floor_epoch,omitempty"`
	FloorHistory string `json:"floor_history,omitempty"`
	// Peak is what the latest probe of the running active has found. It is still reported when that active has ended.
	Peak Peak `json:"peak,omitzero"`
}

// A Peak is how far an active has come.
type Peak struct {
	Epoch    uint64 `json:"epoch"`
	History  string `json:"history,omitempty"`
	Position uint64 `json:"position,omitempty"`
	Synced   uint64 `json:"synced,omitempty"` // see app.Probe
}

// String is the role and the position, and what speaks against a promotion.
func (p *Probe) String() string {
	text := cmp.Or(string(p.Role), "unknown")
	if p.HasPosition {
		text += " at " + strconv.FormatUint(p.Position, 10)
	}
	if p.HasPosition && p.History != "" {
		text += " of " + p.History
	}
	if p.HasReplayed && p.Replayed < p.Position {
		text += ", replayed to " + strconv.FormatUint(p.Replayed, 10)
	}
	if p.HasSync {
		text += ", in sync with " + cmp.Or(strings.Join(p.Sync, ", "), "nobody")
	}
	for _, flaw := range []struct {
		has  bool
		name string
	}{{p.Empty, "empty"}, {p.Unpromotable, "not promotable"}, {p.Unwritable, "not writable"}, {p.Undemotable, "not demotable"}, {p.Unclean, "not clean"}} {
		if flaw.has {
			text += ", " + flaw.name
		}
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
	Strays    []model.Member  `json:"strays,omitempty"` // are to demote a service that is active without an activation
	// Retry is until when no move is begun that nobody has asked for, because the last one had to go back.
	Retry time.Time `json:"retry,omitzero"`
	// Forced is the epoch of the latest activation that an operator has forced.
	Forced uint64 `json:"forced,omitempty"`
	// Restart is the crash after which the unit is to start again on the same member, if the data there allows it.
	Restart Crash `json:"restart,omitzero"`
	// Restored says that this record is from a backup, and that nobody has been activated since. The copies may be newer than it knows.
	Restored bool `json:"restored,omitempty"`
	// Unseen are the members that were away when the record began, and have not followed since. Their data may be the unit's real data.
	Unseen []string `json:"unseen,omitempty"`
}

// A Crash is the end of an activation whose service may be restarted in place.
type Crash struct {
	Member  model.Member `json:"member"`
	Epoch   uint64       `json:"epoch"`
	App     string       `json:"app"`
	Err     string       `json:"err,omitempty"`
	Ran     bool         `json:"ran,omitempty"`     // its start had succeeded
	Again   bool         `json:"again,omitempty"`   // the activation was a restart itself
	Planned bool         `json:"planned,omitempty"` // it has not crashed: it was stopped to start anew
}

// A Mark is what a successor must have of one application.
type Mark struct {
	Position    uint64 `json:"position,omitempty"`
	HasPosition bool   `json:"has_position,omitempty"`
	Epoch       uint64 `json:"epoch,omitempty"` // in which the active had that position
	// Lapsed are the followers that were not seen to stand by while the active could write in maintenance, with its member away. Position
	// does not bound what they lack.
	Lapsed []string `json:"lapsed,omitempty"`
	// Sync are the members that hold every acknowledged write of the Holder. With HasSync it decides a failover, and Position does not.
	Sync       []string `json:"sync,omitempty"`
	HasSync    bool     `json:"has_sync,omitempty"`
	SyncNumber uint64   `json:"sync_number,omitempty"` // of the probe that they are from

	// Database is the name of the unit's data, and History that of the line of writes on which Position lies. Each is empty if the
	// probes do not tell it.
	Database string `json:"database,omitempty"`
	History  string `json:"history,omitempty"`
	// Peak is the latest that is known of the last active which has run; Writer is its member. Its history is History or a later one.
	Peak   Peak   `json:"peak,omitzero"`
	Writer string `json:"writer,omitempty"`
	// Forks are the histories from which that of Peak descends: see app.Probe.
	Forks []app.Point `json:"forks,omitempty"`
	// Synced is the latest position that a synchronous active and its synchronous members have all confirmed.
	Synced app.Point `json:"synced,omitzero"`
	// Ends are histories that a synchronous active has itself written and left, with where it left them, the latest first. A copy that has
	// more of one of them holds writes which that active has lost.
	Ends []app.Point `json:"ends,omitempty"`
}

// HasData says whether an active has told of data.
func (m Mark) HasData() bool { return m.HasPosition || m.HasSync || m.Database != "" }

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
	// GuardDir is where the commands of Unguarded wait to be adopted; zero if it has none, or its release does not say.
	GuardDir GuardDir `json:"guard_dir,omitzero"`
}

// A GuardDir is the directory through which a member's process finds the commands that an earlier process has left running in maintenance.
type GuardDir struct {
	Path    string `json:"path"`
	Machine string `json:"machine,omitempty"` // a digest of the machine's id
	Boot    string `json:"boot,omitempty"`    // a digest of the id of the machine's present boot
}

// Covers says whether a member is in maintenance. Of nil, none is.
func (m *Maintenance) Covers(member string) bool {
	return m != nil && slices.Contains(m.Members, member)
}
