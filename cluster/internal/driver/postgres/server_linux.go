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
	status  error // when it has ended
}

// start runs the server as a standby, whatever it was before.
func (s site) start() (*server, error) {
	if signal := s.path("data", "standby.signal"); !recipe.Exists(signal) {
		if err := recipe.Write(signal, nil); err != nil {
			return nil, err
		}
	}
	cmd := exec.Command(s.program("postgres"), "-D", s.path("data"), "-c", "config_file="+s.path("run", "postgresql.conf"))
	cmd.Dir, cmd.Stdout, cmd.Stderr = "/", os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // the SIGTERM to the keeper's group would make it wait for its clients
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	v := &server{process: cmd.Process, ended: make(chan struct{})}
	go func() {
		v.status = cmd.Wait()
		close(v.ended)
	}()
	return v, nil
}

// stop is a fast shutdown, in which a primary sends all its log to the standbys that are connected. The guard bounds it.
func (v *server) stop() {
	if v != nil {
		_ = v.process.Signal(syscall.SIGINT) // it fails if the server has ended
		<-v.ended
	}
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
	_ = poll(ctx, func() (bool, error) { return pid == 0 || syscall.Kill(pid, 0) != nil, nil }) // then the server says what is wrong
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
