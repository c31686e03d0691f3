package stage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// A Process runs this very binary. It dies with the driver: at once on Linux, and elsewhere because its stdin ends.
type Process struct {
	name  string
	PID   int
	Log   string // file that its stderr is appended to
	cmd   *exec.Cmd
	Stdin io.WriteCloser
	Ended chan struct{}
	err   error // of the exit; to be read after Ended is closed
}

// Spawn starts this binary with args. stdout is nil for a child that says nothing there.
func Spawn(name, logFile string, stdout io.Writer, args ...string) (*Process, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("own executable: %w", err)
	}
	file, err := os.OpenFile(logFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, fmt.Errorf("log of %s: %w", name, err)
	}
	defer func() { _ = file.Close() }() // the child has its own descriptor
	p := &Process{name: name, Log: logFile, cmd: exec.Command(self, args...), Ended: make(chan struct{})}
	p.cmd.Stdout, p.cmd.Stderr, p.cmd.SysProcAttr = stdout, file, dieWithParent()
	if p.Stdin, err = p.cmd.StdinPipe(); err != nil {
		return nil, fmt.Errorf("stdin of %s: %w", name, err)
	}
	if err := p.cmd.Start(); err != nil {
		return nil, fmt.Errorf("start %s: %w", name, err)
	}
	p.PID = p.cmd.Process.Pid
	go func() {
		p.err = p.cmd.Wait()
		close(p.Ended)
	}()
	return p, nil
}

// Alive says whether the process has not ended yet.
func (p *Process) Alive() bool {
	select {
	case <-p.Ended:
		return false
	default:
		return true
	}
}

// Signal sends it a signal, and does nothing when it has ended.
func (p *Process) Signal(sig syscall.Signal) error {
	if err := p.cmd.Process.Signal(sig); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("%s to %s (pid %d): %w", sig, p.name, p.PID, err)
	}
	return nil
}

// Exit is how it ended; to be called after Ended is closed.
func (p *Process) Exit() string { return p.cmd.ProcessState.String() }

// Wait returns how the process exited, or an error when it did not within d.
func (p *Process) Wait(ctx context.Context, d time.Duration) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-p.Ended:
		return p.err
	case <-timer.C:
		return fmt.Errorf("%s (pid %d) still runs after %s", p.name, p.PID, d)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Kill ends the process whatever state it is in, paused included, and waits for the end.
func (p *Process) Kill() {
	_ = p.cmd.Process.Kill() // fails only when it has ended
	<-p.Ended
}

// Tail returns the last n lines of a log.
func Tail(file string, n int) []string {
	text, err := os.ReadFile(file)
	if err != nil {
		return []string{err.Error()}
	}
	lines := strings.Split(strings.TrimRight(string(text), "\n"), "\n")
	return lines[max(0, len(lines)-n):]
}

// FreePorts picks n ports on loopback that are free now, TCP. They lie below the range that systems give to outgoing
// connections, so that a killed member finds its own port free when it comes back.
func FreePorts(n int) ([]string, error) {
	const lowest, highest, tries = 20000, 32000, 1000
	var picked []string
	seen := map[int]bool{}
	for range tries {
		port := lowest + rand.IntN(highest-lowest)
		addr := net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
		if seen[port] {
			continue
		}
		seen[port] = true
		l, err := net.Listen("tcp", addr)
		if err != nil {
			continue
		}
		_ = l.Close()
		if picked = append(picked, addr); len(picked) == n {
			return picked, nil
		}
	}
	return nil, fmt.Errorf("no %d free ports between %d and %d on 127.0.0.1", n, lowest, highest)
}
