package osproc

import (
	"encoding/json"
	"time"
)

// A verb is what a request asks of a guard. Those that run a command have the name of its field in the specification.
type verb string

const (
	verbRoles    verb = "roles" // nothing but to note Hooks and Env
	verbPromote  verb = "promote"
	verbDemote   verb = "demote"
	verbFollow   verb = "follow"
	verbProbe    verb = "probe"
	verbStop     verb = "stop"     // the guard's own, when the member is gone
	verbListen   verb = "listen"   // open Door
	verbMaintain verb = "maintain" // open Door, drop the deadline, and outlive the member
	verbResume   verb = "resume"   // end that
	verbProve    verb = "prove"    // note Proof and Env
)

// A request is a line to a guard that gets a reply. A detached guard gets requests from members of later versions, so fields may only be added.
type request struct {
	ID    int      `json:"id"`
	Verb  verb     `json:"verb"`
	Until string   `json:"until,omitempty"` // for promote and resume: the line with the deadline
	Force bool     `json:"force,omitempty"` // for demote: also if the guard has promoted nothing
	Hooks *hooks   `json:"hooks,omitempty"` // from now on
	Env   []string `json:"env,omitempty"`   // of the hooks from now on, besides the guard's own
	Door  *doorway `json:"door,omitempty"`
	// Proof has the probe and stop.command of a command without roles. They are not in Hooks, which would give the command a role.
	Proof *hooks `json:"proof,omitempty"`
}

// A reply says what has come of a request.
type reply struct {
	ID  int    `json:"id"`
	Out string `json:"out,omitempty"` // what a probe has printed
	Err string `json:"err,omitempty"`

	hasHung bool // the hook was killed at its timeout
}

// hooks are what a guard has to know to change the role of its command, and to end it without a member.
type hooks struct {
	Promote     []string      `json:"promote"`
	Demote      []string      `json:"demote"`
	Follow      []string      `json:"follow,omitempty"`
	Probe       []string      `json:"probe,omitempty"`
	Stop        []string      `json:"stop,omitempty"`
	Signal      int           `json:"signal"`
	StopWithin  time.Duration `json:"stop_within"` // also for Demote
	ProbeWithin time.Duration `json:"probe_within"`
	NeedsProof  bool          `json:"needs_proof,omitempty"` // the opposite of Config.TrustHooks
	Signs       signs         `json:"signs,omitzero"`
}

// A doorway says where a guard can be found by the next member, and what it runs.
type doorway struct {
	Path       string `json:"path"`
	Definition string `json:"definition"`
}

// A claim is what a member says first to a guard that it wants to adopt. Its ledger comes with it.
type claim struct {
	Slot int64 `json:"slot"`
}

// A legacy is the answer to a claim. The pipes of the command's output come before it.
type legacy struct {
	Definition string    `json:"definition"`
	Guard      int       `json:"guard"`
	PID        int       `json:"pid"`
	Active     bool      `json:"active,omitempty"` // with roles: it has been promoted
	Role       string    `json:"role"`             // in which it was started
	Around     around    `json:"around"`
	Config     string    `json:"config"`               // with which it was started
	ConfigDir  string    `json:"config_dir,omitempty"` // has the present one
	Written    [2][]byte `json:"written"`              // the end of stdout and stderr while there was no member
}

func encode[T request | reply | claim | legacy](v T) string {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err) // texts and numbers only
	}
	return string(text)
}
