// Package osproc runs an operating system process as an application.
//
// A member does this by itself for an application with a command in the specification. To define the process in Go instead, give
// [App] to a group of a program.Program:
//
//	web := program.Pair("web", osproc.App(osproc.Config{Command: []string{"webd", "--foreground"}}))
//	program.Program{Cluster: "shop", Groups: []program.Group{web}}.Main()
//
// If the process has a hook or a probe, call the group's Hold, so that no successor starts after a failed stop.
//
// # The guard
//
//	member process                       guard process                     the command
//	App.Start --- spawns ------------->  waits for a first deadline
//	          --- until T -------------> starts, in a group of its own --> runs
//	          --- until T+.. ----------> (each quarter of the lease)
//	App.Stop  --- term --------------->  SIGTERM to the group -----------> ends
//	          <-- exit status ---------  reaps, kills all descendants
//
// A process cannot be asked to check Context.Active before it acts, and it outlives a parent that is killed or paused. So
// a guard stands between: it holds a pipe from the member. If the pipe closes (the member died) or no later deadline came
// in time (the member is paused, or its lease was not renewed), the guard kills the command and all its descendants with SIGKILL.
// Deadlines are instants of CLOCK_BOOTTIME, which all processes of a machine share, so a delay on the way cannot
// prolong them.
//
// The guard shows itself as osproc-guard, so that a signal to every process of the member's name (pkill) does not end both.
// If the guard is killed, the kernel kills the command, and the member kills its descendants; if the member is dead or paused,
// the process of package cluster/guard does.
// They are found by their cgroup, if the member may create cgroups v2 below its own and GENDAC_CGROUP is not "off", and otherwise by a mark
// that they inherit.
//
// With Config.Promote the deadline guards the role instead: the guard demotes the command, and kills it only if that fails or is late.
// In maintenance there is no deadline: the guard outlives its member, and the next one adopts it through a socket in Config.StateDir.
//
// Promised: in role active neither the command nor a descendant runs longer than the lease term of its activation, by more than the
// time it takes to schedule the guard and to kill; App.Stop succeeds only when all are gone. Not promised: what another service starts on
// the command's behalf is no descendant, so it needs an OnStop that ends it, and a Probe.
// There is no handover. The guard runs on Linux only; elsewhere Start fails with ErrUnsupported.
package osproc

import (
	"fmt"
	"net/netip"
	"os"
	"path"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

// ErrUnsupported is returned by Start where no guard exists.
var ErrUnsupported = procguard.ErrUnsupported

// CannotStartStatus is the exit status by which Config.OnStart says that it has set nothing up, and that another attempt would fail too.
// It is 78, EX_CONFIG of sysexits.h.
const CannotStartStatus = procguard.CannotStartStatus

// A ConfigError is a Config that cannot run.
type ConfigError struct{ Field, Problem string }

func (e *ConfigError) Error() string { return "osproc: " + e.Field + ": " + e.Problem }

// A Config says what to run, and how.
type Config struct {
	Command     []string          // program, looked up in PATH, and arguments
	Dir         string            // working directory; empty is the member's
	Env         map[string]string // variables in addition to the inherited ones; the GENDAC_ variables override them
	EnvFrom     []string          // inherited from the member besides PATH, HOME, TZ and LANG: NAME, PREFIX*, or * for all
	User        string            // user name or id to run as, with that user's groups; default: the member's
	Umask       *int              // nil is the member's
	Limits      Limits            // zero is the member's
	StopTimeout time.Duration     // from SIGTERM to SIGKILL; default 5 s, and at most 4/5 of the controller's own
	Guard       []string          // command line that starts a guard, such as the path of gendac and "guard"; empty: this program, before main
	RunStandby  bool              // also run as a standby, with GENDAC_ROLE=standby; a promotion restarts the process
	Outputs     *Outputs          // keeps the latest output for "gendac logs"; nil: output is only logged
	Check       *Check            // the health check; nil: only an exit is noticed
	Ready       *Check            // Start returns when this succeeds; nil: when the process exists
	Stop        Stop              // how to stop the process; default: SIGTERM
	// ReloadSignal names the signal, such as HUP, that makes the process reload its configuration. If it is empty, the process is
	// restarted.
	ReloadSignal string
	// OnLost is a command that releases what the process has set up, such as a mount. The guard runs it after any end but a requested
	// stop: when the process was killed or has crashed, or the member has died, is paused or has lost its lease. It runs as the member's
	// user, and the end of the process is reported only after it.
	//
	// It may take StopTimeout if the controller's timeout allows, and at least a fifth of that timeout. To leave it time within the
	// lease, the process is ended early: by a quarter of the remaining lease if the member is paused, and by a tenth if it is cut off.
	OnLost []string
	// OnStart runs to its end before the process starts, and OnStop when it has ended, also in place of an OnLost that is not given. They run as
	// OnLost does. OnStart may take as long as the start of the instance. If it fails, so does the start, and OnStop runs. With exit status 78
	// it says that it has set nothing up and cannot succeed here: Start returns app.ErrCannotStart, and OnStop may fail. What it leaves running is killed after OnStop, or at the end of the lease.
	OnStart, OnStop []string
	// VIP is an address that this machine has while the instance is active. The guard takes it before it starts the process and takes it
	// away when the process has ended, also if the member is dead, is paused, or has lost its lease. Only the guard needs the capabilities
	// CAP_NET_ADMIN and CAP_NET_RAW. With a VIP there may be no Command. Then the address is all.
	VIP *VIP
	// EnvFiles are variables whose values the member reads from these files at each start, without line ends at the end.
	EnvFiles map[string]string
	// LaunchEnv is the part of Env that needs a restart to change. A detached process is adopted only if it is unchanged. Default: Env.
	LaunchEnv map[string]string

	// Promote and Demote give the process roles. It then runs on standbys too, and has to start as one. Follow tells a standby who is active.
	// The guard runs them one at a time and as the process runs, with GENDAC_UNIT, GENDAC_ADDR, GENDAC_ACTIVE and GENDAC_ACTIVE_ADDR besides.
	// Demote may take StopTimeout, but at the end of the lease only the time that OnLost has. If it fails or is late, the process is killed.
	// A VIP is taken after Promote, and released before Demote.
	Promote, Demote, Follow []string
	// Probe prints the state of the service, also while no instance runs:
	//
	//	role=stopped|standby|active [position=N] [promotable=true|false] [lag=DURATION] [sync=MEMBER,...|-] [reason=TEXT]
	Probe        []string
	ProbeTimeout time.Duration // default 5 s
	// TrustHooks says that a successful Demote proves the end of the active role, and so does the end of the process with its OnStop or OnLost.
	// Otherwise a service with a Probe counts as active until that probe reports another role, or fails after the end of the process
	// while nothing suggests that the service has outlived it.
	TrustHooks bool
	// Survived is told when a service without a Probe seems to have outlived its process. It must not block; nil: that is only logged.
	Survived func(Survivor) `json:"-"`
	// StateDir is a directory that only this member and its later processes use, for the sockets of guards and for finding a Survivor.
	// It is made when it is needed. Empty: no process can be detached.
	StateDir string
}

// name is what the log calls it.
func (c Config) name() string {
	if len(c.Command) == 0 && c.VIP != nil {
		return "vip " + c.VIP.Address.String()
	}
	if len(c.Command) == 0 {
		return "no command"
	}
	return procguard.NameOf(c.Command)
}

// A VIP is an address that moves with the active instance, for clients that know one address.
type VIP struct {
	Address   netip.Prefix `json:"address"`
	Interface string       `json:"interface,omitempty"` // empty: the one whose network the address belongs to
}

// A Survivor is the sign that a service without a probe has outlived its command: the socket behind the address of its Check or Ready still
// listens. Its field Instance names the instance, and its methods Addr and Listens say where the socket listens, and whether it still does.
type Survivor = procguard.Survivor

// A Stop says how a process is asked to end.
type Stop struct {
	Signal  string   // signal for the whole process group, such as INT; default: TERM
	Command []string // runs instead of the signal, in the environment of the process. If it fails, the signal is sent
}

// Limits are resource limits of each process of the command, soft and hard; a nil field is as the member has it.
type Limits struct {
	NoFile *uint64 // file descriptors
	NProc  *uint64 // processes and threads of its user
	Memory *uint64 // bytes of address space
	Core   *uint64 // bytes of a core dump
}

// App returns the constructor of the application that cfg describes. A bad cfg is reported by Start, as a *ConfigError.
//
// The process finds in its environment GENDAC_START (normal, failover, takeover, restart), GENDAC_FROM (the member that
// was active before, or empty), GENDAC_EPOCH, GENDAC_ROLE, GENDAC_INSTANCE, GENDAC_MEMBER and GENDAC_CONFIG, its configuration as a
// JSON object. When that changes the process is started again. With a ReloadSignal it finds the same in the file GENDAC_CONFIG_FILE, which
// is replaced before the process gets the signal. A process that does not handle the signal is started again all the same.
//
// Its output goes to the logger line by line. If it ends by itself, it has done its work (app.ErrEnded) with the exit status 0, and has
// crashed with any other.
func App(cfg Config) func() app.App {
	tries := &tries{}
	return func() app.App {
		a := application{cfg: cfg, tries: tries}
		switch probes := len(cfg.Probe) > 0; {
		case cfg.hasRoles() && probes:
			return &probedService{service{checked{application: a}}, prober{cfg}}
		case cfg.hasRoles():
			return &service{checked{application: a}}
		case probes:
			return &probed{checked{application: a}, prober{cfg}}
		case cfg.Check != nil:
			return &checked{application: a}
		}
		return &a
	}
}

// application is one instance: at most one process at a time.
type application struct {
	app.Defaults
	cfg     Config
	tries   *tries // of all values
	running *child
	sockets *socketWatch // watches the running process's sockets; may be nil
	file    *configFile  // the running process's configuration file; nil: it has none
	secrets []string     // secrets passed to the running process
	config  app.Config   // configuration that the running process has
	claimed bool         // nothing that an earlier member has detached is left
}

var _ app.Reconfigurer = (*application)(nil)

func (c Config) validate() error {
	if (c.hasRoles() || len(c.Demote)+len(c.Follow) > 0) && (len(c.Promote) == 0 || len(c.Demote) == 0 || len(c.Command) == 0) {
		return &ConfigError{"Promote", "roles need Command, Promote and Demote"}
	}
	if len(c.Command) == 0 && c.VIP == nil || len(c.Command) > 0 && c.Command[0] == "" {
		return &ConfigError{"Command", "is empty: name the program to run"}
	}
	if c.Dir != "" {
		if info, err := os.Stat(c.Dir); err != nil {
			return &ConfigError{"Dir", fmt.Sprintf("the working directory %s cannot be used: %v", c.Dir, err)}
		} else if !info.IsDir() {
			return &ConfigError{"Dir", fmt.Sprintf("the working directory %s is no directory", c.Dir)}
		}
	}
	return nil
}

// timeouts divides the controller's deadline between the process and the hook that follows it, and leaves time for killing and reaping.
func (c Config) timeouts(bound time.Duration, cleanup bool) (process, hook time.Duration) {
	d := c.StopTimeout
	if d <= 0 {
		d = 5 * time.Second
	}
	switch {
	case bound <= 0:
		return d, max(d, time.Second)
	case !cleanup:
		return min(d, bound*4/5), 0
	}
	process = min(d, bound*3/5)
	return process, max(bound/5, min(d, bound-process-min(bound/5, time.Second)))
}

// stopTimeout is the time from SIGTERM to SIGKILL.
func (c Config) stopTimeout(ctx *app.Context) time.Duration {
	does := c.around(ctx)
	does.Order = nil // which takes none of the controller's time
	process, _ := c.timeouts(ctx.StopTimeout(), !does.None())
	return process
}

// around is what the guard does beside running the command.
func (c Config) around(ctx *app.Context) procguard.Around {
	a := procguard.Around{Start: c.OnStart, Stop: c.OnStop, Lost: c.OnLost, Roles: c.hasRoles()}
	if ctx.Role() == app.Active || a.Roles {
		a.VIP = (*procguard.VIP)(c.VIP)
		if o := ctx.Order(); o.Rank > 0 {
			a.Order = &procguard.Order{Order: o, Unit: ctx.Member() + " " + path.Dir(ctx.Instance())}
		}
	}
	if !a.None() {
		_, hook := c.timeouts(ctx.StopTimeout(), true)
		a.Within, a.Lease = hook.Nanoseconds(), max(time.Until(ctx.HeldUntil()), 0).Nanoseconds()
	}
	return a
}

// An ExitError reports how a process has ended that was not asked to stop.
type ExitError struct {
	Command string
	Status  string // as the guard saw it: "exit status 3", "signal: killed"
}

// Is says that a process which exits with status 0 has done its work: it matches app.ErrEnded.
func (e *ExitError) Is(target error) bool { return target == app.ErrEnded && e.Status == exitedWell }

// exitedWell is the status of a process that has ended in order.
const exitedWell = "exit status 0"

func (e *ExitError) Error() string { return fmt.Sprintf("osproc: %s ended: %s", e.Command, e.Status) }
