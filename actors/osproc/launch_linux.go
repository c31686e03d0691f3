package osproc

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/internal/tree"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

const (
	killGrace   = 500 * time.Millisecond  // how long a killed group may take to be gone
	sweepWithin = 1300 * time.Millisecond // and then its guard and descendants; together they stay within the 2 s that a stop has for the kill
)

// A child is a running guard and its command.
type child struct {
	name        string
	guard       *os.Process
	reap        func() (killed bool, err error) // waits for the guard's end
	entry       atomic.Pointer[app.Context]     // the latest, which is told of a crash
	stopTimeout time.Duration
	renewal     atomic.Pointer[func()] // ends the renewals; nil: there are none
	talk        talk
	promoted    atomic.Int64   // with roles: what was left of the lease at the promotion; zero: it is a standby
	parted      chan struct{}  // closed when it has been detached
	complaint   procguard.Last // the end of its standard error
	logging     sync.WaitGroup
	pid         atomic.Int64 // of the command, and of its group; zero before it has started
	reserve     atomic.Int64 // how long before the lease's end the guard begins to take things down, at least
	mu          sync.Mutex   // one line at a time
	control     io.WriteCloser
	ended       chan struct{} // closed when the guard has been reaped, the group is gone, and nothing is left to do
	stopped     chan struct{} // closed when stop has begun
	told        chan struct{} // closed when its start has been logged, or has failed: what it writes comes after that
	once        sync.Once
	signal      syscall.Signal              // asks the command to end
	ask         func(context.Context) error // does so in another way; nil: only the signal does
	around      procguard.Around
	hooks       procguard.Hooks
	again       func(context.Context, procguard.Around) *exec.Cmd // another guard of the same command
	status      pipe                                              // where the guard answers
	owes        bool                                              // it has something to do in the end
	answers     *bufio.Reader                                     // of status
	left        error                                             // what could not be done in the end; set before ended is closed
	outcome     procguard.Outcome                                 // likewise
	slot        *tree.Slot                                        // of the guard
	retries     bool                                              // stop has been called before
	askFailed   bool                                              // stop.command has failed
}

// A pipe is that, or the socket of a guard that was adopted.
type pipe interface {
	io.ReadCloser
	SetReadDeadline(time.Time) error
}

func newChild(ctx *app.Context, cfg Config, does procguard.Around, become procguard.Settings, file *configFile, env []string) *child {
	c := &child{
		name: cfg.name(), around: does, signal: unix.SIGTERM, stopTimeout: cfg.stopTimeout(ctx), talk: newTalk(),
		ended: make(chan struct{}), stopped: make(chan struct{}), told: make(chan struct{}), parted: make(chan struct{}),
	}
	c.entry.Store(ctx)
	c.again = func(ctx context.Context, does procguard.Around) *exec.Cmd {
		return cfg.guard(ctx, cfg.Command, become, file, does, env)
	}
	if name := cfg.Stop.Signal; name != "" {
		c.signal = unix.SignalNum("SIG" + name)
	}
	c.hooks = procguard.Hooks{
		Promote: cfg.Promote, Demote: cfg.Demote, Follow: cfg.Follow, Probe: cfg.Probe, Stop: cfg.Stop.Command,
		Signal: int(c.signal), StopWithin: c.stopTimeout, ProbeWithin: cfg.probeTimeout(), NeedsProof: !cfg.TrustHooks, Signs: cfg.signs(),
	}
	if command := cfg.Stop.Command; len(command) > 0 {
		c.ask = func(ctx context.Context) error { return cfg.run(ctx, command, become, env) }
	}
	return c
}

// launch starts the command under a guard. The command runs when launch returns no error. With an error it returns a child if that has
// yet to be stopped.
func launch(ctx *app.Context, cfg Config, become procguard.Settings, file *configFile, env []string) (*child, error) {
	if err := cfg.checkSignals(); err != nil {
		return nil, err
	}
	does := cfg.around(ctx)
	if _, err := firstDeadline(does, ctx); err != nil {
		return nil, err
	}
	tree.Forgive(debtKey(ctx))
	c := newChild(ctx, cfg, does, become, file, env)
	outputs, err := c.spawn()
	if err != nil {
		return nil, fmt.Errorf("osproc: guard of %s: %w", c.name, err)
	}
	c.logOutput(ctx, cfg.Outputs, outputs, [2][]byte{})
	go c.wait()
	err = c.begin(ctx)
	_ = c.status.SetReadDeadline(time.Time{})
	go c.hear()
	if err != nil {
		close(c.told)
		c.once.Do(func() { close(c.stopped) })
		c.control.Close() // ends the guard, and with it the command
		<-c.ended
		if len(cfg.OnStart) > 0 {
			err = c.explain(err)
		}
		if c.left != nil {
			c.ask = nil
			return c, err
		}
		c.settle()
		return nil, err
	}
	c.delegateProof(ctx)
	c.logStart(ctx.Logger(), cfg)
	close(c.told)
	return c, nil
}

func (c Config) checkSignals() error {
	for _, f := range []struct{ field, name string }{{"ReloadSignal", c.ReloadSignal}, {"Stop.Signal", c.Stop.Signal}} {
		if f.name != "" && unix.SignalNum("SIG"+f.name) == 0 {
			return &ConfigError{f.field, fmt.Sprintf("%q: not the name of a signal: write HUP for SIGHUP", f.name)}
		}
	}
	return nil
}

func (c *child) logStart(log *slog.Logger, cfg Config) {
	if v := c.around.VIP; v != nil && !c.around.Roles {
		log.Info("address taken", slog.String("addr", v.Address.String()), slog.Int("guard", c.guard.Pid))
	}
	if len(cfg.Command) > 0 {
		log.Info("process started", slog.String("command", c.name), slog.Int64("pid", c.pid.Load()), slog.Int("guard", c.guard.Pid))
	}
}

// guard is what runs a command under a guard until ctx ends.
func (c Config) guard(ctx context.Context, command []string, become procguard.Settings, file *configFile, does procguard.Around, env []string) *exec.Cmd {
	if len(c.Guard) == 0 {
		c.Guard = []string{procguard.SelfExe, procguard.ArgEarly}
	}
	argv := slices.Clone(c.Guard[1:])
	if !become.None() {
		argv = append(argv, procguard.ArgAs, become.String())
	}
	if file != nil {
		argv = append(argv, procguard.ArgConfig, file.dir)
	}
	if !does.None() {
		argv = append(argv, procguard.ArgAround, does.String())
	}
	cmd := exec.CommandContext(ctx, c.Guard[0], append(append(argv, "--"), command...)...)
	cmd.Args[0], cmd.Dir, cmd.Env = procguard.Title, c.Dir, env
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // a signal to the member's group is not for the guard
	return cmd
}

// spawn starts the guard with its pipes and returns those of its output.
func (c *child) spawn() (outputs []*os.File, err error) {
	cmd := c.again(context.Background(), c.around)
	var pipes [4][2]*os.File // stdin, stdout, stderr, status
	for i := range pipes {
		r, w, err := os.Pipe()
		if err != nil {
			return nil, err
		}
		pipes[i] = [2]*os.File{r, w}
	}
	stdin, stdout, stderr, answer := pipes[0], pipes[1], pipes[2], pipes[3]
	cmd.Stdin, cmd.Stdout, cmd.Stderr = stdin[0], stdout[1], stderr[1]
	cmd.ExtraFiles = []*os.File{answer[1]} // becomes statusFD
	c.slot, err = tree.StartGuard(cmd, os.Getenv("GENDAC_CGROUP") != "off")
	for _, f := range []*os.File{stdin[0], stdout[1], stderr[1], answer[1]} {
		f.Close()
	}
	if err != nil {
		for _, f := range []*os.File{stdin[1], stdout[0], stderr[0], answer[0]} {
			f.Close()
		}
		return nil, err
	}
	c.guard, c.control, c.status, c.answers = cmd.Process, stdin[1], answer[0], bufio.NewReader(answer[0])
	c.reap = func() (bool, error) {
		err := cmd.Wait()
		return cmd.ProcessState.ExitCode() < 0, err
	}
	return []*os.File{stdout[0], stderr[0]}, nil
}

// begin waits until the guard is up, lets the command start and reads what became of it.
func (c *child) begin(ctx *app.Context) error {
	status := c.status
	_ = status.SetReadDeadline(time.Now().Add(procguard.AnswerWithin))
	switch line, err := c.answers.ReadString('\n'); {
	case err != nil:
		return fmt.Errorf("osproc: guard of %s did not get ready: %w", c.name, err)
	case line != "ready\n":
		return fmt.Errorf("osproc: guard of %s answered %q, want ready: is Guard right?", c.name, line)
	}
	limit, err := firstDeadline(c.around, ctx) // now, because a guard takes some milliseconds to start
	if err != nil {
		return err
	}
	c.owes = !c.around.None() // from here on there may be something to take down
	leased := ctx.Role() == app.Active && !c.around.Roles
	if leased {
		c.owe(ctx)
	}
	if err := c.tell(limit); err != nil {
		return fmt.Errorf("osproc: guard of %s: %w", c.name, err)
	}
	if leased {
		c.startRenewing(ctx)
	}
	if len(c.around.Start) > 0 { // which may take as long as the controller lets it
		_ = status.SetReadDeadline(time.Time{})
		defer context.AfterFunc(ctx, func() { _ = status.SetReadDeadline(time.Now()) })()
	}
	line, err := c.answers.ReadString('\n')
	if err != nil {
		return fmt.Errorf("osproc: guard of %s gave no answer: %w", c.name, err)
	}
	if why, failed := strings.CutPrefix(line, "failed "); failed {
		why = strings.TrimSpace(why)
		if before, final := strings.CutSuffix(why, app.ErrCannotStart.Error()); final {
			return fmt.Errorf("osproc: start %s: %s%w", c.name, before, app.ErrCannotStart)
		}
		return fmt.Errorf("osproc: start %s: %s", c.name, why)
	}
	var pid int64
	if _, err := fmt.Sscanf(line, "started %d", &pid); err != nil || pid == 1 {
		return fmt.Errorf("osproc: guard of %s answered %q", c.name, line)
	}
	c.pid.Store(pid)
	return nil
}

func (c *child) tell(line string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, err := io.WriteString(c.control, line+"\n")
	return err
}

// wait reaps the guard. An end that nobody asked for is a crash of the instance.
func (c *child) wait() {
	killed, err := c.reap()
	select {
	case <-c.parted: // its slot stays taken
		return
	default:
	}
	if killed { // otherwise the guard has ended the group, whose number may have been reused
		c.killGroup()
	}
	<-c.told
	_ = c.status.SetReadDeadline(time.Now().Add(procguard.AnswerWithin))
	<-c.talk.over
	c.status.Close()
	c.left = c.cleanUp(c.owes && !c.outcome.Over)
	if c.left != nil {
		c.entry.Load().Logger().Error("what the process has set up may still be there", slog.String("command", c.name), slog.Any("err", c.left))
	}
	close(c.ended)
	status := exitedWell
	switch {
	case c.outcome.Why != "":
		status = c.outcome.Why
	case err != nil:
		status = err.Error()
	}
	c.crashed(status)
	c.control.Close()
}

// crashed fails the instance, unless it is being stopped.
func (c *child) crashed(status string) {
	ctx := c.entry.Load()
	if left := time.Until(ctx.HeldUntil()); left <= time.Duration(c.reserve.Load()) {
		select { // wait for the lease to end, or the controller would take this for a crash and restart the process
		case <-time.After(left):
		case <-c.stopped:
		}
	}
	select {
	case <-c.stopped:
	default:
		ctx.Fail(&ExitError{Command: c.name, Status: status})
	}
}

// killGroup sends SIGKILL to the command's group.
func (c *child) killGroup() {
	if pid := int(c.pid.Load()); pid > 1 {
		_ = unix.Kill(-pid, unix.SIGKILL)
	}
}

func (c *child) guardPID() int { return c.guard.Pid }

// gone is closed when the command has ended and nothing is left to do.
func (c *child) gone() <-chan struct{} { return c.ended }

// stop ends the command: it is asked to end, and after the timeout SIGKILL ends it. A nil result means that its descendants are gone too,
// and that the cleanup has succeeded. Another call retries what has failed.
func (c *child) stop(timeout time.Duration) error {
	select {
	case <-c.ended:
		if c.retries {
			return c.cleanUp(c.outcome.Left != nil)
		}
	default:
	}
	c.retries = true
	c.once.Do(func() { close(c.stopped) })
	number, began := int(c.signal), time.Now()
	if c.ask != nil {
		_ = c.tell(fmt.Sprintf("%s 0", procguard.LineTerm))
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		if c.ask(ctx) == nil { // else the signal is what is left
			number = 0
		} else {
			c.askFailed = true
		}
		cancel()
		timeout = max(timeout-time.Since(began), 0)
	}
	inTheEnd := time.Duration(c.around.Within)
	for _, try := range []struct {
		line string
		wait time.Duration
	}{{fmt.Sprintf("%s %d", procguard.LineTerm, number), timeout}, {procguard.LineKill, killGrace + inTheEnd}} {
		_ = c.tell(try.line) // fails when the guard has ended already
		select {
		case <-c.ended:
			return c.left
		case <-time.After(try.wait):
		}
	}
	c.killGroup()
	_ = c.guard.Kill()
	select {
	case <-c.ended:
		return c.left
	case <-time.After(sweepWithin):
		return fmt.Errorf("osproc: %s (process group %d) does not go away after SIGKILL", c.name, c.pid.Load())
	}
}
