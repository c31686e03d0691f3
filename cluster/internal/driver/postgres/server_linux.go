package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
)

// A server is the keeper's postmaster.
type server struct {
	process *os.Process
	ended   chan struct{}
	status  error             // when it has ended
	raised  map[string]uint64 // limits that it runs with in place of the lower ones of its configuration
	limits  map[string]uint64 // of the log when it started
}

// start runs the server. It is a standby if the data has standby.signal.
func (s site) start(raised map[string]uint64) (*server, error) {
	args := []string{"-D", s.path("data"), "-c", "config_file=" + s.path("run", "postgresql.conf")}
	if s.IsSynchronous() { // ALTER SYSTEM cannot lower it even for a moment
		args = append(args, "-c", "synchronous_commit="+s.roleSettings("", nobody)["synchronous_commit"])
	}
	for name, value := range raised {
		args = append(args, "-c", fmt.Sprint(name, "=", value))
	}
	cmd := exec.Command(s.program("postgres"), args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = "/", os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // the SIGTERM to the keeper's group would make it wait for its clients
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	v := &server{process: cmd.Process, ended: make(chan struct{}), raised: raised}
	go func() {
		v.status = cmd.Wait()
		close(v.ended)
	}()
	return v, nil
}

// markStandby has the data start as a standby from now on.
func (s site) markStandby() error {
	if s.has("standby.signal") {
		return nil
	}
	return recipe.Write(s.path("data", "standby.signal"), nil)
}

// shutdownGrace is how long a primary may wait for its archiver and its standbys once its data is shut down.
const shutdownGrace = 2 * time.Second

// stop is a fast shutdown, in which a primary sends all its log to the standbys that are connected. The guard bounds it.
func (s site) stop(v *server) {
	_ = v.process.Signal(syscall.SIGINT) // it fails if the server has ended
	for wait, shutDown := shutdownGrace/4, false; ; {
		select {
		case <-v.ended:
			return
		case <-time.After(wait):
		}
		if shutDown {
			logf("the data is shut down, and the server no longer waits for archive_command or a standby")
			_ = v.process.Signal(syscall.SIGQUIT)
			<-v.ended
			return
		}
		if c, err := s.control(context.Background()); err == nil && c.shutDown {
			wait, shutDown = shutdownGrace, true
		}
	}
}

// stopping says whether the server has been told to shut down.
func (s site) stopping() bool {
	text, _ := os.ReadFile(s.path("data", "postmaster.pid")) // no file, no server
	return strings.Contains(string(text), "\nstopping")
}

// killGroup has a cancelled tool end with its children.
func killGroup(cmd *exec.Cmd) {
	cmd.SysProcAttr, cmd.WaitDelay = &syscall.SysProcAttr{Setpgid: true}, time.Second
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
}

// locker returns the process that the data directory's lock file names, or zero.
func (s site) locker() int {
	text, _ := os.ReadFile(s.path("data", "postmaster.pid")) // no file, no process
	first, _, _ := strings.Cut(string(text), "\n")
	pid, _ := strconv.Atoi(first)
	return max(pid, 0)
}

// awaitReaping gives init some time for a killed postmaster, whose zombie the next one would take for a running server.
func (s site) awaitReaping(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	pid := s.locker()
	_ = poll(ctx, func() (bool, error) { // after the deadline, the server says what is wrong
		_, err := os.Stat(fmt.Sprintf("/proc/%d/cwd", pid))
		isZombie := pid != 0 && syscall.Kill(pid, 0) == nil && err != nil
		return !isZombie, nil
	})
}

// running returns the postmaster of the data directory, whoever has started it, or zero.
func (s site) running() int {
	pid := s.locker()
	there, err1 := os.Stat(fmt.Sprintf("/proc/%d/cwd", pid))
	data, err2 := os.Stat(s.path("data"))
	if errors.Join(err1, err2) != nil || !os.SameFile(there, data) {
		return 0
	}
	return pid
}

// runsOffline says whether a server runs that the unit's clients cannot reach: without TCP, and with the socket of another port. Tools such
// as pg_upgrade start one.
func (s site) runsOffline() bool {
	const portLine, addressLine = 3, 5                       // of the lock file
	text, _ := os.ReadFile(s.path("data", "postmaster.pid")) // no file, no server
	lines := strings.Split(string(text), "\n")
	if s.running() == 0 || len(lines) <= portLine {
		return false
	}
	hasTCP := len(lines) > addressLine && lines[addressLine] != ""
	return !hasTCP && lines[portLine] != strconv.Itoa(s.Port)
}

// stopStray shuts down a server that no keeper has started.
func (s site) stopStray(ctx context.Context) error {
	pid := s.running()
	if pid == 0 {
		return nil
	}
	if err := syscall.Kill(pid, syscall.SIGINT); err != nil {
		return fmt.Errorf("process %d serves %s: %w", pid, s.path("data"), err)
	}
	return poll(ctx, func() (bool, error) { return s.running() == 0, nil })
}

// poll asks until the answer is yes or an error, often at first.
func poll(ctx context.Context, done func() (bool, error)) error {
	for pause := 2 * time.Millisecond; ; pause = min(pause+time.Millisecond, 250*time.Millisecond) {
		if yes, err := done(); yes || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pause):
		}
	}
}
