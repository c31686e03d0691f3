package appctrl

import (
	"fmt"
	"slices"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
)

// Want is the state that an instance should reach.
type Want uint8

const (
	// Absent: stopped, and its value gone.
	Absent Want = iota
	// Standby: running in role standby.
	Standby
	// Active: running in role active under the goal's epoch and lease term.
	Active
	// Quiesce: stopped with its handover reported, its value kept for a quick return. Where nothing runs, Idle will do.
	Quiesce
)

var wants = [...]string{Absent: "absent", Standby: "standby", Active: "active", Quiesce: "quiesce"}

// String returns the want in lower case.
func (w Want) String() string {
	if int(w) < len(wants) {
		return wants[w]
	}
	return fmt.Sprintf("Want(%d)", uint8(w))
}

// A Goal says what the instance shall be from now on. It is absolute: the latest one counts, may arrive at any moment and
// any number of times, and is kept until the transition under way has ended. A goal with a lower epoch than one seen
// before changes nothing, and neither does one that asks to be active under an epoch that was left before.
type Goal struct {
	Want     Want
	Anew     bool       `json:",omitempty"` // Quiesce: by App.Stop even if it is an app.Demoter, since it is to start anew
	Kind     app.Kind   // why, for the Start that this goal leads to
	Epoch    uint64     // highest epoch ever given for this instance's group
	From     string     // the member that was active before
	Handover []byte     // what it handed over
	Term     lease.Term // the member's lease term at the moment the order was given; used for Active
}

// String shows what is set.
func (g Goal) String() string {
	s := fmt.Sprintf("goal %v e%d", g.Want, g.Epoch)
	if g.Anew {
		s += " anew"
	}
	if g.Want == Active {
		s += fmt.Sprintf(" %v term=%d", g.start(), g.Term)
	}
	return s
}

func (g Goal) start() app.Start {
	role := app.Standby
	if g.Want == Active {
		role = app.Active
	}
	return app.Start{Kind: g.Kind, From: g.From, Role: role, Epoch: g.Epoch, Handover: g.Handover}
}

// Phase is where an instance is on its way to its goal.
type Phase uint8

const (
	// Idle: no value exists, nothing acts.
	Idle Phase = iota
	// Starting: App.Start is running.
	Starting
	// Running: the role is entered.
	Running
	// Quiescing: the role is left, App.Stop is running, and the value is to be kept.
	Quiescing
	// Quiesced: the role is left, nothing acts, the value is kept and its handover was reported.
	Quiesced
	// Stopping: the role is left, App.Stop is running, and the value is to be thrown away.
	Stopping
	// Failed: no value exists; starting was given up until a goal of a newer epoch.
	Failed
	// Completed: no value exists; it was active and has ended for good, as its restart rule has it. A newer epoch begins anew.
	Completed
)

var phases = [...]string{"idle", "starting", "running", "quiescing", "quiesced", "stopping", "failed", "completed"}

// Restart says after which end of an active instance it is started again.
type Restart uint8

const (
	// Permanent: after any. If that happens too often, it has failed.
	Permanent Restart = iota
	// Transient: not after one that the application declared to be in order, by app.ErrEnded.
	Transient
	// Temporary: after none. A start that fails is an end too.
	Temporary
)

// String returns the phase in lower case, as in reports.
func (p Phase) String() string {
	if int(p) < len(phases) {
		return phases[p]
	}
	return fmt.Sprintf("Phase(%d)", uint8(p))
}

// rests reports whether the instance has no role in the phase, and no callback under way.
func (p Phase) rests() bool { return slices.Contains([]Phase{Idle, Quiesced, Failed, Completed}, p) }

// MarshalText encodes the phase as its name.
func (p Phase) MarshalText() ([]byte, error) {
	if int(p) >= len(phases) {
		return nil, fmt.Errorf("appctrl: %v has no name", p)
	}
	return []byte(phases[p]), nil
}

// UnmarshalText accepts exactly the names that MarshalText writes.
func (p *Phase) UnmarshalText(text []byte) error {
	for i, name := range phases {
		if name == string(text) {
			*p = Phase(i)
			return nil
		}
	}
	return fmt.Errorf("appctrl: %q is not a phase", text)
}

// A Report is where an instance is. One is made on every change of phase, role, epoch or error, in order; an Idle that is
// left within the same step is not reported. Idle, Quiesced, Failed and Completed promise that every activation begun here so far is
// over: nothing of this instance is, or will ever be, Active under its epoch again.
type Report struct {
	Instance string
	Phase    Phase
	Role     app.Role   // entered, being entered or being left; standby while Idle
	Epoch    uint64     // of the role entry while there is one, else of the latest goal
	Handover []byte     // what an active instance handed over; while Quiesced, or Idle under its epoch; at most app.MaxHandover bytes
	Gen      uint64     // while Starting between two steps: which attempt it is, for Proceed
	Step     int        // and how many of its steps are done: App.Start, then each phase
	Config   app.Config // that it runs by, or has run by last
	Outdated bool       // it is active by an earlier configuration than it was given, and has to start again for that
	Err      string     // why it is Failed, Idle against its goal, Quiesced without its handover, or being restarted

	StopFailed  bool   // it stays Quiescing or Stopping because of Err: see Limits.RetryStop
	Lost        bool   // Err says that a planned stop has lost messages or the handover
	Crashed     bool   // it is Idle in place of a restart: see DeferRestarts
	Follows     uint64 // the epoch of the latest active that it has followed since it came to stand by
	Maintenance uint64 // the number of the latest Maintain that it has carried out in this role

	Waits  Wait   // for its turn: see Limits.Order
	Ticket uint32 // of that wait, for Admit
}

// String is the report without its handover bytes.
func (r Report) String() string {
	s := r.Phase.String()
	if r.Phase != Idle {
		s += " " + r.Role.String()
	}
	s += fmt.Sprintf(" e%d", r.Epoch)
	if len(r.Handover) > 0 {
		s += fmt.Sprintf(" handover=%d bytes", len(r.Handover))
	}
	if r.Step > 0 {
		s += fmt.Sprintf(" #%d step=%d", r.Gen, r.Step)
	}
	if r.Waits != 0 {
		s += fmt.Sprintf(" waits-to-%v=%d", r.Waits, r.Ticket)
	}
	if r.Follows > 0 {
		s += fmt.Sprintf(" follows=e%d", r.Follows)
	}
	if r.Maintenance > 0 {
		s += fmt.Sprintf(" maintenance=%d", r.Maintenance)
	}
	if r.Outdated {
		s += " outdated"
	}
	if r.Crashed {
		s += " crashed"
	}
	if r.StopFailed {
		s += " stop-failed"
	}
	if r.Err != "" {
		s += fmt.Sprintf(" err=%q", r.Err)
	}
	return s
}

// told is what makes a report a new one.
type told struct {
	Phase       Phase
	Role        app.Role
	Outdated    bool
	Crashed     bool `json:",omitempty"`
	Waits       Wait
	Ticket      uint32
	Epoch       uint64
	Follows     uint64
	Maintenance uint64
	Gen         uint64
	Step        int
	Config      app.Config
	Err         string
}

func (r Report) told() told {
	return told{
		Phase: r.Phase, Role: r.Role, Outdated: r.Outdated, Crashed: r.Crashed, Waits: r.Waits, Ticket: r.Ticket, Epoch: r.Epoch,
		Follows: r.Follows, Maintenance: r.Maintenance, Gen: r.Gen, Step: r.Step, Config: r.Config, Err: r.Err,
	}
}
