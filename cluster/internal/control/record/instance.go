package record

import (
	"fmt"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/enum"
	"github.com/gendac/gendac/cluster/model"
)

// A Phase is where an instance is, as its controller reports it.
type Phase uint8

// The phases of an instance.
const (
	Unreported Phase = iota // nothing is known
	Idle                    // nothing runs, or it ended although it should run
	Starting                // entering its role
	Running                 // in its role
	Quiescing               // leaving the active role in an orderly way
	Quiesced                // has left it and acts no more, its handover is in the report
	Stopping                // on its way to Idle
	Failed                  // could not start or stay up within its restart limit; acts no more
	Completed               // was active and has ended for good, as its restart rule has it; acts no more
)

var phases = []string{
	Unreported: "unknown", Idle: "idle", Starting: "starting", Running: "running", Quiescing: "quiescing", Quiesced: "quiesced",
	Stopping: "stopping", Failed: "failed", Completed: "completed",
}

// String returns the phase in small letters.
func (p Phase) String() string { return enum.Name(phases, p) }

// MarshalText encodes the phase as its name.
func (p Phase) MarshalText() ([]byte, error) { return enum.Encode(phases, p) }

// UnmarshalText accepts exactly the names that MarshalText writes.
func (p *Phase) UnmarshalText(text []byte) error { return enum.Decode(phases, text, p) }

// progress ranks the phases from one that will not come to act to the one that does.
var progress = map[Phase]int{Failed: 1, Completed: 2, Idle: 3, Quiesced: 4, Stopping: 5, Quiescing: 6, Starting: 7, Running: 8}

// Progress orders phases from the one that is furthest from acting to the one that acts: Failed, Completed, Idle, Quiesced, Stopping,
// Quiescing, Starting, Running. What is not known is zero.
func (p Phase) Progress() int { return progress[p] }

// Over says that the instance acts no more under the epoch of its report: Idle, Quiesced, Failed or Completed.
func (p Phase) Over() bool { return p == Idle || p == Quiesced || p == Failed || p == Completed }

// A Report is the latest that the controller of one instance said.
type Report struct {
	Member   model.Member   `json:"member"`
	Instance model.Instance `json:"instance"`
	Phase    Phase          `json:"phase"`
	Role     app.Role       `json:"role"`
	Epoch    uint64         `json:"epoch"`              // of the latest goal that the controller has accepted; that is how an answer is told from the time before
	Handover []byte         `json:"handover,omitempty"` // when Quiesced, or Idle after a planned stop
	// Handovers has the states of all actors, if several have handed over. Handover is then the last one's.
	Handovers []byte        `json:"handovers,omitempty"`
	Lag       time.Duration `json:"lag,omitempty"` // of a standby: how much of the active's latest work it lacks, about
	// Definition is what a standby runs by, or what the instance has failed by. An active one names it only if that is a former one which
	// it keeps until it starts anew.
	Definition model.Definition `json:"definition,omitempty"`
	Err        string           `json:"err,omitempty"`   // when Failed, or Idle without having been told so
	Start      string           `json:"start,omitempty"` // why the active one runs
	Since      time.Time        `json:"since,omitzero"`  // when the active one came to run, by the clock of its member
	// StopFailed says that it stays Quiescing or Stopping because of Err, and may hold its resources beyond its lease.
	StopFailed bool `json:"stop_failed,omitempty"`
	// Crashed says that it is Idle because of Err, and waits for the leader in place of a restart.
	Crashed bool `json:"crashed,omitempty"`
	// Lost says that Err is about messages or a handover that a planned stop has lost.
	Lost bool `json:"lost,omitempty"`
	// HandoverUnused says that the activation of Epoch came with a handover, and has ended before the instance ran.
	HandoverUnused bool `json:"handover_unused,omitempty"`
	// Probe is nil unless the application has one. Where it has no instance, the report is Idle and has no epoch.
	Probe *Probe `json:"probe,omitempty"`
	// Maintenance is the number of the latest that a running instance has carried out.
	Maintenance uint64 `json:"maintenance,omitempty"`
}

// String is the report without its member, its definition and its handover bytes.
func (r Report) String() string {
	text := r.Phase.String()
	if r.Phase != Idle {
		text += " " + r.Role.String()
	}
	text += fmt.Sprintf(" e%d", r.Epoch)
	if r.HandoverUnused {
		text += " handover=unused"
	}
	if len(r.Handover) > 0 {
		text += fmt.Sprintf(" handover=%d bytes", len(r.Handover))
	}
	if r.Err != "" {
		text += fmt.Sprintf(" err=%q", r.Err)
	}
	if r.Lag > 0 {
		text += fmt.Sprintf(" %v behind", r.Lag)
	}
	if r.Probe != nil {
		text += ", found " + r.Probe.String()
	}
	if r.Start != "" {
		text += " after " + r.Start
	}
	return text
}
