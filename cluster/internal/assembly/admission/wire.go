package admission

import (
	"time"

	"github.com/gendac/gendac/cluster/internal/control/store"
)

// Question is the kind of the question that has a Request, and is answered with an Answer. Both are JSON on the wire.
const Question = "admission"

// A Request asks for an admission.
type Request struct {
	store.Admission
	Bootstrapped time.Time `json:"bootstrapped,omitzero"` // of the cluster whose state the process has; zero: it has none
	// Group makes the request a question for the Holding of a user's group. A release that does not know the field answers with none.
	Group string `json:"group,omitempty"`
	// Unreached is the address of a leader that the receiver has just named, and that has not answered.
	Unreached string `json:"unreached,omitempty"`
}

// An Answer is a verdict, and what the process needs to go on.
type Answer struct {
	Verdict
	Leader  string          `json:"leader,omitempty"`  // its address, if another member leads
	Members map[string]Peer `json:"members,omitempty"` // by name; told to members only
	Holding Holding         `json:"holding,omitzero"`
	Moved   []Sighting      `json:"moved,omitempty"` // told to members only, and only without a leader
	Origin  Origin          `json:"origin,omitzero"` // of the cluster that answers, if it is a rival or has no leader
	Loss    string          `json:"loss,omitempty"`  // why no leader can come
	// RetryAt is the address of the answering process, if it expects to admit the asking one later: it leads, or is about to found the cluster.
	// The asking process need ask no other meanwhile.
	RetryAt string `json:"retry_at,omitempty"`

	KnowsThin bool `json:"knows_thin,omitempty"` // a thin process of 0.8 refuses its admission without this
	Mandated  bool `json:"mandated,omitempty"`   // the process has no state, and "gendac bootstrap" is running for it
}

// A Peer is a member as a process knows it whose own records are missing or old.
type Peer struct {
	Addr string `json:"addr,omitempty"`
	Type string `json:"type,omitempty"` // empty for a named member
}
