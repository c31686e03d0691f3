package procguard

import (
	"encoding/json"
	"time"
)

// A Verb is what a request asks of a guard. Those that run a command have the name of its field in the specification.
type Verb string

// The verbs.
const (
	VerbRoles    Verb = "roles" // nothing but to note Hooks and Env
	VerbPromote  Verb = "promote"
	VerbDemote   Verb = "demote"
	VerbFollow   Verb = "follow"
	VerbProbe    Verb = "probe"
	VerbStop     Verb = "stop"     // the guard's own, when the member is gone
	VerbListen   Verb = "listen"   // open Door
	VerbMaintain Verb = "maintain" // open Door, drop the deadline, and outlive the member
	VerbResume   Verb = "resume"   // end that
	VerbProve    Verb = "prove"    // note Proof and Env
)

// A Request is a line to a guard that gets a reply. A detached guard gets requests from members of later versions, so fields may only be added.
type Request struct {
	ID    int      `json:"id"`
	Verb  Verb     `json:"verb"`
	Until string   `json:"until,omitempty"` // for promote and resume: the line with the deadline
	Force bool     `json:"force,omitempty"` // for demote: also if the guard has promoted nothing
	Hooks *Hooks   `json:"hooks,omitempty"` // from now on
	Env   []string `json:"env,omitempty"`   // of the hooks from now on, besides the guard's own
	Door  *Doorway `json:"door,omitempty"`
	// Proof has the probe and stop.command of a command without roles. They are not in Hooks, which would give the command a role.
	Proof *Hooks `json:"proof,omitempty"`
}

// A Reply says what has come of a request.
type Reply struct {
	ID  int    `json:"id"`
	Out string `json:"out,omitempty"` // what a probe has printed
	Err string `json:"err,omitempty"`

	hasHung bool // the hook was killed at its timeout
}

// Hooks are what a guard has to know to change the role of its command, and to end it without a member.
type Hooks struct {
	Promote     []string      `json:"promote"`
	Demote      []string      `json:"demote"`
	Follow      []string      `json:"follow,omitempty"`
	Probe       []string      `json:"probe,omitempty"`
	Stop        []string      `json:"stop,omitempty"`
	Signal      int           `json:"signal"`
	StopWithin  time.Duration `json:"stop_within"` // also for Demote
	ProbeWithin time.Duration `json:"probe_within"`
	NeedsProof  bool          `json:"needs_proof,omitempty"` // the opposite of osproc.Config.TrustHooks
	Signs       Signs         `json:"signs,omitzero"`
}

// A Doorway says where a guard can be found by the next member, and what it runs.
type Doorway struct {
	Path       string `json:"path"`
	Definition string `json:"definition"`
}

// A Claim is what a member says first to a guard that it wants to adopt. Its ledger comes with it.
type Claim struct {
	Slot int64 `json:"slot"`
}

// A Legacy is the answer to a claim. The pipes of the command's output come before it.
type Legacy struct {
	Definition string    `json:"definition"`
	Guard      int       `json:"guard"`
	PID        int       `json:"pid"`
	Active     bool      `json:"active,omitempty"` // with roles: it has been promoted
	Role       string    `json:"role"`             // in which it was started
	Around     Around    `json:"around"`
	Config     string    `json:"config"`               // with which it was started
	ConfigDir  string    `json:"config_dir,omitempty"` // has the present one
	Written    [2][]byte `json:"written"`              // the end of stdout and stderr while there was no member
}

// Encode returns a message as one line of JSON.
func Encode[T Request | Reply | Claim | Legacy](v T) string {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err) // texts and numbers only
	}
	return string(text)
}
