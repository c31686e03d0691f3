package unit

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"
)

// tether is the transient unit that kills u at its own end.
func (u unit) tether() unit {
	return unit("gendac-lease-" + strings.ReplaceAll(strings.TrimSuffix(string(u), ".service"), "@", ":") + ".service")
}

// tie starts the tether, which runs until the returned file is closed.
func (u unit) tie(ctx context.Context) (*os.File, error) {
	if os.Geteuid() != 0 {
		return nil, errors.New("the member must run as root to control units")
	}
	if err := u.untie(); err != nil {
		return nil, err
	}
	program, err := exec.LookPath("systemctl")
	if err != nil {
		return nil, err
	}
	fifo := "/run/" + strings.ReplaceAll(string(u.tether()), `\`, "_") + ".fifo"
	_ = os.Remove(fifo) // of a command that was killed
	if err := mkfifo(fifo); err != nil {
		return nil, fmt.Errorf("%s: %w", fifo, err)
	}
	defer func() { _ = os.Remove(fifo) }()
	args := []string{
		"--quiet", "--collect", "--unit=" + string(u.tether()), "--description=Lease of " + string(u),
		"--property=DefaultDependencies=no", "--property=IgnoreOnIsolate=yes", // a shutdown stops the unit in order
	}
	// The stop job keeps Restart= from undoing the kill, and the second kill is for a restart that came between. It spares ExecStop=.
	for _, verb := range []string{"kill --signal=KILL", "stop --no-block", "kill --signal=KILL --kill-who=main"} {
		args = append(args, fmt.Sprintf("--property=ExecStopPost=-%s --quiet %s -- %s", program, verb, strings.ReplaceAll(string(u), `\`, `\\`)))
	}
	if _, err := command("systemd-run", append(args, "--", "cat", fifo)...); err != nil {
		return nil, err
	}
	for {
		file, err := os.OpenFile(fifo, os.O_WRONLY|syscall.O_NONBLOCK, 0)
		if !errors.Is(err, syscall.ENXIO) { // which says that nobody reads yet
			return file, err
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("%s has not started", u.tether())
		case <-time.After(5 * time.Millisecond):
		}
	}
}

// untie returns when no tether is left, and so none can kill a later start.
func (u unit) untie() error {
	_, failed := systemctl("stop", "--", string(u.tether()))
	if failed == nil {
		return nil
	}
	if s, err := u.tether().show(); err != nil || !s.stopped() {
		return failed
	}
	return nil
}
