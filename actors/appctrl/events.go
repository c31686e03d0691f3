package appctrl

import (
	"fmt"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
)

// An input is one event with the facts of the moment it is handled: the core reads neither clock nor lease.
type input struct {
	At    time.Time
	Held  lease.Term // the lease term held at that moment; zero when none is
	Event event
	// Writing is set in a step that would end an active role, if a persistent actor of that role has a write in flight.
	Writing bool
}

// An event is something that happened. Gen says to which attempt it belongs; one of an earlier attempt changes nothing.
type event interface {
	event()
	String() string
}

// deadline names what a timer guards.
type deadline uint8

const (
	startDeadline  deadline = iota // bounds App.Start
	stopDeadline                   // bounds App.Stop
	configDeadline                 // bounds Reconfigurer.ConfigChanged
	phaseDeadline                  // bounds Phaser.Phase
	retryDeadline                  // ends the pause after a failed stop
	followDeadline                 // bounds Follower.Follow and Maintainer.Maintain
)

// callbacks are those of a running instance.
var callbacks = map[deadline]string{configDeadline: "ConfigChanged", phaseDeadline: "Phase"}

// String names the callback that the deadline bounds.
func (d deadline) String() string {
	return [...]string{"start", "stop", "config", "phase", "retry", "follow"}[d]
}

type (
	// Lapsed says that the lease term has ended. An instance that is active under it or an earlier one must stop.
	Lapsed struct{ Term lease.Term }
	// Shutdown orders a stop after which the controller ends with process.ErrNormal. Later goals are ignored.
	Shutdown struct{}
	// Release ends the retries of a stop that has failed under this epoch or an earlier one: somebody else has made sure of it.
	Release struct{ Epoch uint64 }
	// Configure gives the instance its configuration from now on. A running one is told, any other finds it when it starts.
	Configure struct{ Config app.Config }
	// Proceed lets an instance go on that has reported so many steps of its start.
	Proceed struct {
		Gen  uint64
		Step int
	}
	// phased says that a phase of the start has ended; Err is empty when it succeeded.
	phased struct {
		Gen uint64
		Err string
	}
	// configured says that a running instance was told; Err is empty when it goes on, and Restart says that it wants to start again.
	configured struct {
		Gen     uint64
		Err     string
		Restart bool
	}
	// started says that App.Start returned nil.
	started struct {
		Gen     uint64
		Demotes bool `json:",omitempty"` // the value is an app.Demoter
	}
	// startFailed says that App.Start returned an error or panicked; Ended, that it was app.ErrEnded.
	startFailed struct {
		Gen   uint64
		Err   string
		Ended bool
		Final bool `json:",omitempty"` // it was app.ErrCannotStart
	}
	// stopped says that App.Stop returned; Err is empty when it did so without an error or panic.
	stopped struct {
		Gen      uint64
		Handover []byte
		Err      string
		Dropped  int `json:",omitempty"` // the messages of a backlog that the drain has given up
		// Incomplete says why the handover lacks a part; empty if it is whole.
		Incomplete string `json:",omitempty"`
	}
	// broke says that the instance running as entry Gen declared itself broken, or panicked in Receive; Ended, that it declared to
	// have done its work.
	broke struct {
		Gen    uint64
		Reason string
		Ended  bool

		Unwell  bool          `json:",omitempty"` // its checks have failed
		WellFor time.Duration `json:",omitempty"` // before that
		IsTree  bool          `json:",omitempty"` // the instance that is unwell is a tree of actors
	}
	// exited says that the instance actor spawned as Gen is gone.
	exited struct {
		Gen    uint64
		Reason string
	}
	// expired says that the time armed for What of Gen is over.
	expired struct {
		Gen  uint64
		What deadline
	}
)

func (Goal) event()        {}
func (Lapsed) event()      {}
func (Release) event()     {}
func (Shutdown) event()    {}
func (Configure) event()   {}
func (configured) event()  {}
func (Proceed) event()     {}
func (phased) event()      {}
func (started) event()     {}
func (startFailed) event() {}
func (stopped) event()     {}
func (broke) event()       {}
func (exited) event()      {}
func (expired) event()     {}

// IgnoreDeadLetterLogging: a controller that has ended does not wait for its instance's actor.
func (exited) IgnoreDeadLetterLogging() {}

func (e Lapsed) String() string    { return fmt.Sprintf("lapsed term=%d", e.Term) }
func (e Release) String() string   { return fmt.Sprintf("release e%d", e.Epoch) }
func (Shutdown) String() string    { return "shutdown" }
func (e Configure) String() string { return "configure " + e.Config.String() }
func (e Proceed) String() string   { return fmt.Sprintf("proceed #%d step=%d", e.Gen, e.Step) }
func (e phased) String() string {
	return strings.TrimSuffix(fmt.Sprintf("phased #%d: %s", e.Gen, e.Err), ": ")
}
func (e started) String() string     { return fmt.Sprintf("started #%d", e.Gen) }
func (e startFailed) String() string { return fmt.Sprintf("start failed #%d: %s", e.Gen, e.Err) }
func (e broke) String() string       { return fmt.Sprintf("broke #%d: %s", e.Gen, e.Reason) }
func (e exited) String() string      { return fmt.Sprintf("exited #%d: %s", e.Gen, e.Reason) }
func (e expired) String() string     { return fmt.Sprintf("expired %v #%d", e.What, e.Gen) }

func (e stopped) String() string {
	if e.Err != "" {
		return fmt.Sprintf("stopped #%d: %s", e.Gen, e.Err)
	}
	return fmt.Sprintf("stopped #%d", e.Gen)
}

func (e configured) String() string {
	if e.Restart {
		return fmt.Sprintf("configured #%d: it has to start again", e.Gen)
	}
	return strings.TrimSuffix(fmt.Sprintf("configured #%d: %s", e.Gen, e.Err), ": ")
}

// An effect is something to do. A step's effects are done in order.
type effect interface {
	effect()
	String() string
}

type (
	// spawnInstance makes a fresh value of the application in a new actor.
	spawnInstance struct{ Gen uint64 }
	// enterRole makes a Context for the entry Gen and calls App.Start with it; started or startFailed follows.
	enterRole struct {
		Gen    uint64
		Start  app.Start
		Term   lease.Term
		Config app.Config
	}
	// enterPhase calls Phaser.Phase of an instance that has started; phased follows.
	enterPhase struct {
		Gen   uint64
		Name  string
		Start app.Start
	}
	// reconfigure gives the running instance another configuration; configured follows.
	reconfigure struct {
		Gen    uint64
		Config app.Config
	}
	// revoke leaves the current Context, so that it is never Active again, and calls nothing.
	revoke struct{ Gen uint64 }
	// leaveRole leaves the current Context and then calls App.Stop with it, or what takes its place; Stopped follows.
	leaveRole struct {
		Gen    uint64
		By     exit
		Manner manner
	}
	// killInstance leaves the current Context and forgets the actor spawned as Gen, which ends once its callback, if
	// one is running, has returned. Abandon says that one is, against its deadline.
	killInstance struct {
		Gen     uint64
		Abandon bool
	}
	// arm asks for Expired{Gen, What} after a while, in place of what was armed before.
	arm struct {
		Gen   uint64
		What  deadline
		After time.Duration
	}
	// disarm takes the armed time back.
	disarm struct{}
	// tellReport passes a report on.
	tellReport struct{ Report Report }
	// endController ends the controller normally.
	endController struct{}
)

func (spawnInstance) effect() {}
func (enterRole) effect()     {}
func (reconfigure) effect()   {}
func (enterPhase) effect()    {}
func (revoke) effect()        {}
func (leaveRole) effect()     {}
func (killInstance) effect()  {}
func (arm) effect()           {}
func (disarm) effect()        {}
func (tellReport) effect()    {}
func (endController) effect() {}

func (e spawnInstance) String() string { return fmt.Sprintf("spawn #%d", e.Gen) }
func (e enterPhase) String() string    { return fmt.Sprintf("call Phase #%d %s", e.Gen, e.Name) }
func (e reconfigure) String() string   { return fmt.Sprintf("configure #%d %s", e.Gen, e.Config) }
func (e revoke) String() string        { return fmt.Sprintf("revoke context #%d", e.Gen) }
func (e leaveRole) String() string     { return fmt.Sprintf("leave and call %v #%d", e.By, e.Gen) }
func (e arm) String() string           { return fmt.Sprintf("arm %v #%d %v", e.What, e.Gen, e.After) }
func (disarm) String() string          { return "disarm" }
func (e tellReport) String() string    { return "report " + e.Report.String() }
func (endController) String() string   { return "end" }

func (e enterRole) String() string {
	s := fmt.Sprintf("enter %v e%d and call Start #%d %v", e.Start.Role, e.Start.Epoch, e.Gen, e.Start)
	if e.Start.Role == app.Active {
		s += fmt.Sprintf(" term=%d", e.Term)
	}
	if len(e.Start.Handover) > 0 {
		s += fmt.Sprintf(" handover=%d bytes", len(e.Start.Handover))
	}
	if e.Config != "" {
		s += " config=" + e.Config.String()
	}
	return s
}

func (e killInstance) String() string {
	if e.Abandon {
		return fmt.Sprintf("abandon #%d", e.Gen)
	}
	return fmt.Sprintf("kill #%d", e.Gen)
}
