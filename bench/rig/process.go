package rig

import (
	"crypto/rand"
	"errors"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

const (
	hang  = 3 * time.Minute // bounds a wait whose length does not matter to the test
	grace = 5 * time.Second // for guards to take down what their member has left
)

// ownBug is what a member logs when a safeguard has made up for a mistake, such as a unit that the planner has overlooked.
const ownBug = "which is a bug in gendac"

// A Process is a command that runs until the end of its test at the latest.
type Process struct {
	*exec.Cmd
	Log   Log            // the output for which the command had no other destination
	In    io.WriteCloser // set by [Talk]
	Ended chan struct{}  // closed when the process has ended and its output has been copied; see [Process.Exit]

	t      testing.TB
	mark   string // a variable in the environment of the process and of its descendants
	err    error
	exited chan struct{} // closed when the process has ended
	copied chan struct{} // closed when nobody can write any more output
	lines  chan string   // the output that a test of [Talk] has yet to read
}

// SecretVariable gives a member the secret that it needs beyond loopback.
const SecretVariable = "GENDAC_SECRET=only-the-networks-of-tests-have-this-secret"

// Self is the test binary as a command, with further variables. An init or TestMain has to look for them.
func Self(env ...string) *exec.Cmd {
	cmd := exec.Command(Must(os.Executable()))
	cmd.Env = append(os.Environ(), env...)
	return cmd
}

// Start starts cmd in a process group of its own. When the test ends, the process and all its descendants end before the test's
// directories are removed. A failed test shows the log. The test fails if [Process.Log] tells of a bug in gendac.
func Start(t testing.TB, cmd *exec.Cmd) *Process {
	t.Helper()
	return start(t, cmd, nil)
}

func start(t testing.TB, cmd *exec.Cmd, lines chan string) *Process {
	t.Helper()
	_, err := janitor()
	Check(t, err)
	p := &Process{Cmd: cmd, Ended: make(chan struct{}), t: t, mark: ours + rand.Text() + "=1", lines: lines}
	p.exited, p.copied = make(chan struct{}), make(chan struct{})
	cmd.Env = append(cmd.Environ(), p.mark)
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Setpgid = true
	endWithParent(cmd.SysProcAttr)
	for _, pipe := range p.pipeOutput() {
		defer pipe.Close()
	}
	t.TempDir() // the first call registers the removal of all of them, which has to follow the cleanup below
	started := make(chan error)
	go p.run(started)
	Check(t, <-started)
	p.showBeforeTimeout()
	t.Cleanup(p.end)
	return p
}

// run keeps its thread, because the kernel takes the thread for the parent.
func (p *Process) run(started chan<- error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	started <- p.Cmd.Start()
	p.err = p.Cmd.Wait()
	close(p.exited)
	p.awaitOutput()
	close(p.Ended)
}

// HasEnded says whether the process has ended. Its ProcessState is set then.
func (p *Process) HasEnded() bool { return isClosed(p.exited) }

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

func (p *Process) end() {
	state := p.state()
	defer func() {
		if p.t.Failed() {
			p.t.Log(p.report(state))
		}
	}()
	var known []int // a descendant may have dropped the mark
	if !p.HasEnded() {
		known = Descendants(p.Process.Pid)
	}
	// The id of a group without processes may be another's by now.
	if isGroupInUse := !p.HasEnded() || !isClosed(p.copied); isGroupInUse {
		_ = syscall.Kill(-p.Process.Pid, syscall.SIGKILL)
	}
	began := time.Now()
	Patience{Within: hang, Every: 20 * time.Millisecond}.Await(p.t, "the end of all descendants", func() (any, bool) {
		known = slices.DeleteFunc(known, func(pid int) bool { return !Alive(pid) })
		left := append(marked(p.mark), known...)
		if time.Since(began) > grace || onlyMemberGuards(left) {
			for _, pid := range left {
				_ = syscall.Kill(pid, syscall.SIGKILL)
			}
		}
		return left, len(left) == 0
	})
	_ = p.Wait() // killed, mostly
	p.awaitOutput()
	for line := range strings.Lines(p.Log.String()) {
		if strings.Contains(line, ownBug) {
			p.t.Errorf("%s has logged: %s", p.Path, line)
			break
		}
	}
}

// Signal sends a signal to the process alone.
func (p *Process) Signal(signal syscall.Signal) {
	p.t.Helper()
	Check(p.t, p.Process.Signal(signal))
}

// Pause returns when the process stands still. Its threads go on for a moment after SIGSTOP.
func (p *Process) Pause() {
	p.t.Helper()
	p.Signal(syscall.SIGSTOP)
	Patience{Within: hang, Every: time.Millisecond}.Until(p.t, "the process stands still", func() bool { return standsStill(p.Process.Pid) })
}

// Resume ends a pause.
func (p *Process) Resume() {
	p.t.Helper()
	p.Signal(syscall.SIGCONT)
}

// Kill kills the process alone, if it still runs, and waits for its end.
func (p *Process) Kill() {
	p.t.Helper()
	_ = p.Process.Kill()
	_ = p.Wait()
}

// Exit waits for the end of the process, and returns its exit status; -1 after a signal. A descendant that keeps the output open
// delays that by five seconds.
func (p *Process) Exit(within time.Duration) int {
	p.t.Helper()
	Receive(p.t, p.Ended, within, "the end of "+p.Path)
	return p.ProcessState.ExitCode()
}

// Wait is [exec.Cmd.Wait] with a deadline. It may be called more than once.
func (p *Process) Wait() error {
	p.t.Helper()
	p.Exit(hang)
	return p.err
}

// Run runs a program to its end, as [Output] does.
func Run(t testing.TB, argv ...string) string {
	t.Helper()
	return Output(t, exec.CommandContext(t.Context(), argv[0], argv[1:]...))
}

// Output runs cmd to its end, and returns all that it has written. The test fails if cmd does.
func Output(t testing.TB, cmd *exec.Cmd) string {
	t.Helper()
	cmd.WaitDelay = grace // a descendant may keep the output open
	out, err := cmd.CombinedOutput()
	if err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return string(out)
}
