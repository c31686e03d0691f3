// Package osproc runs an operating system process as an application.
//
//	member process                       guard process                     the command
//	App.Start --- spawns ------------->  waits for a first deadline
//	          --- until T -------------> starts, in a group of its own --> runs
//	          --- until T+.. ----------> (each quarter of the lease)
//	App.Stop  --- term --------------->  SIGTERM to the group -----------> ends
//	          <-- exit status ---------  reaps, kills what is left of the group
//
// A process cannot be asked to check Context.Active before it acts, and it outlives a parent that is killed or paused. So
// a guard stands between: it holds a pipe from the member. If the pipe closes (the member died) or no later deadline came
// in time (the member is paused, or its lease was not renewed), the guard kills the whole process group with SIGKILL.
// Deadlines are instants of CLOCK_MONOTONIC, which all processes of a machine share, so a delay on the way cannot
// prolong them.
//
// The guard shows itself as osproc-guard, so that a signal to every process of the member's name (pkill) does not end both.
// A signal to all processes of a user or of a control group, or to all that run the same file, reaches both: then the
// command dies with the guard, by a signal that the kernel sends, but its children do not.
//
// Promised: in role active no process of the group runs longer than the lease term of its activation, by more than the
// time the kernel takes to schedule the guard and to kill; App.Stop returns only when the group is gone. Not promised: a
// process that leaves its group (setsid) is not followed; if the guard itself is killed with SIGKILL, the command dies
// with it, and its children only if the member lives. There is no handover. The guard runs on Linux only; elsewhere Start
// fails with ErrUnsupported.
package osproc

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/gendac/gendac/actors/app"
)

// ErrUnsupported is returned by Start where no guard exists.
var ErrUnsupported = errors.New("osproc: OS processes as applications need Linux")

// A ConfigError is a Config that cannot run.
type ConfigError struct{ Field, Problem string }

func (e *ConfigError) Error() string { return "osproc: " + e.Field + ": " + e.Problem }

// A Config says what to run, and how.
type Config struct {
	Command     []string          // program, looked up in PATH, and arguments
	Dir         string            // working directory; empty is the member's
	Env         map[string]string // variables, besides those inherited; the GENDAC_ variables come last
	EnvFrom     []string          // inherited from the member besides PATH, HOME, TZ and LANG: NAME, PREFIX*, or * for all
	User        string            // name or id of whom it runs as, with that user's groups; empty is the member's
	Umask       *int              // nil is the member's
	Limits      Limits            // zero is the member's
	StopTimeout time.Duration     // from SIGTERM to SIGKILL; default 5 s, and at most 4/5 of the controller's own
	Guard       []string          // command line of a program that calls GuardMain with the arguments that follow
	RunStandby  bool              // also run as a standby, with GENDAC_ROLE=standby; a promotion restarts the process
	Outputs     *Outputs          // keeps what it writes, beside the log; nil: nothing does
	Check       *Check            // how it is asked whether it is well; nil: only its end is noticed
	Ready       *Check            // Start returns when this succeeds; nil: when the process exists
	Stop        Stop              // how it is asked to end; zero: by SIGTERM
	// ReloadSignal is the name of a signal, such as HUP, on which the process reads its configuration again. Empty: it starts anew.
	ReloadSignal string
	// OnLost is a command that the guard runs when the process has ended, unless it did so when it was asked to: the process was killed or has
	// crashed, or the member is dead, is paused, or has lost its lease. It takes down what the process has set up, such as an address or
	// a mount. It runs as the member does, and the end of the process is told when it has ended. It may take a fifth of the controller's
	// timeout. The process ends early, so that OnLost has the end of the lease: a quarter of what was left if the member is paused, and a
	// tenth if it is cut off.
	OnLost []string
	// OnStart runs to its end before the process starts, and OnStop when it has ended, also in place of an OnLost that is not given. They run as
	// OnLost does. OnStart may take as long as the start of the instance. If it fails, so does the start, and OnStop runs.
	OnStart, OnStop []string
	// VIP is an address that this machine has while the instance is active. The guard takes it before it starts the process and takes it
	// away when the process has ended, also if the member is dead, is paused, or has lost its lease. Only the guard needs the capabilities
	// CAP_NET_ADMIN and CAP_NET_RAW. With a VIP there may be no Command. Then the address is all.
	VIP *VIP
}

// name is what the log calls it.
func (c Config) name() string {
	if len(c.Command) == 0 && c.VIP != nil {
		return "vip " + c.VIP.Address.String()
	}
	return c.Command[0]
}

// A Stop says how a process is asked to end.
type Stop struct {
	Signal  string   // its name, such as INT, to the whole process group; empty: TERM
	Command []string // runs in place of that, as the process does. If it fails, the signal is sent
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
		if cfg.Check != nil {
			return &checked{application: application{cfg: cfg, tries: tries}}
		}
		return &application{cfg: cfg, tries: tries}
	}
}

// application is one instance: at most one process at a time.
type application struct {
	app.Defaults
	cfg     Config
	tries   *tries // of all values
	running *child
	file    *configFile // of what runs; nil: it has none
}

var _ app.Reconfigurer = (*application)(nil)

// Start runs the process in role active, and with RunStandby also as a standby. It returns once the process exists, or is ready if it can be
// asked.
func (a *application) Start(ctx *app.Context, s app.Start) error {
	if err := a.cfg.validate(); err != nil {
		return err
	}
	if err := a.end(ctx); err != nil {
		return err
	}
	if s.Role == app.Standby && !a.cfg.RunStandby {
		return nil
	}
	if err := a.tries.pause(ctx, s.Epoch); err != nil {
		return err
	}
	become, err := a.cfg.settings()
	if err != nil {
		return err
	}
	if a.file, err = a.cfg.newConfigFile(ctx, become); err != nil {
		return err
	}
	c, err := launch(ctx, a.cfg, become, a.file, a.cfg.environment(ctx, s, become, a.file))
	if err != nil {
		a.file.remove()
		return err
	}
	a.running = c
	if a.cfg.Ready == nil {
		return nil
	}
	if err := a.ready(ctx, entry{ctx, s, a.file}); err != nil {
		return errors.Join(err, a.end(ctx))
	}
	return nil
}

// Stop ends the process: SIGTERM to the group, SIGKILL after the timeout. It returns when the group is gone.
func (a *application) Stop(ctx *app.Context) ([]byte, error) {
	return nil, a.end(ctx)
}

// ConfigChanged has the process read its file again, if it does so on a signal. Any other has to start again: it has its environment for
// life.
func (a *application) ConfigChanged(ctx *app.Context, _ app.ConfigChange) error {
	switch {
	case a.running == nil:
		return nil
	case a.file == nil:
		return app.ErrRestart
	}
	return a.running.reload(a.cfg.ReloadSignal, func() error { return a.file.write(ctx.Config()) })
}

func (a *application) end(ctx *app.Context) error {
	c := a.running
	if c == nil {
		return nil
	}
	if err := c.stop(a.cfg.stopTimeout(ctx)); err != nil {
		return err
	}
	a.running = nil
	return nil
}

func (c Config) validate() error {
	if len(c.Command) == 0 && c.VIP == nil || len(c.Command) > 0 && c.Command[0] == "" {
		return &ConfigError{"Command", "is empty: name the program to run"}
	}
	if len(c.Guard) == 0 {
		return &ConfigError{"Guard", "is empty: give the command line of a program that calls osproc.GuardMain"}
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

// stopTimeout leaves the controller's deadline a fifth for killing and reaping, so that a Stop is never abandoned, and another one for what
// the guard does in the end.
func (c Config) stopTimeout(ctx *app.Context) time.Duration {
	d := c.StopTimeout
	if d <= 0 {
		d = 5 * time.Second
	}
	if bound := ctx.StopTimeout(); bound > 0 {
		d = min(d, bound*4/5-time.Duration(c.around(ctx).Within))
	}
	return d
}

// around is what the guard does beside running the command.
func (c Config) around(ctx *app.Context) around {
	a := around{Start: c.OnStart, Stop: c.OnStop, Lost: c.OnLost}
	if ctx.Role() == app.Active {
		a.VIP = c.VIP
	}
	if a.none() {
		return a
	}
	a.Within = time.Second.Nanoseconds()
	if bound := ctx.StopTimeout(); bound > 0 {
		a.Within = bound.Nanoseconds() / 5
	}
	return a
}

// An ExitError says how a process that should have run on has ended.
type ExitError struct {
	Command string
	Status  string // as the guard saw it: "exit status 3", "signal: killed"
}

// Is says that a process which exits with status 0 has done its work: it matches app.ErrEnded.
func (e *ExitError) Is(target error) bool { return target == app.ErrEnded && e.Status == exitedWell }

// exitedWell is the status of a process that has ended in order.
const exitedWell = "exit status 0"

func (e *ExitError) Error() string { return fmt.Sprintf("osproc: %s ended: %s", e.Command, e.Status) }
