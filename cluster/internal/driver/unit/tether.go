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
func (u unit) tether() unit { return u.transient("lease") }

func (u unit) transient(kind string) unit {
	return unit("gendac-" + kind + "-" + strings.ReplaceAll(strings.TrimSuffix(string(u), ".service"), "@", ":") + ".service")
}

// tie starts the tether, which runs until the returned file is closed.
func (u unit) tie(ctx context.Context, f family) (*os.File, error) {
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
	parts, _ := f.split()
	for _, name := range f.names() {
		args = append(args, "--property=After="+escape(name))
	}
	atEnd := func(verb string, units ...string) {
		args = append(args, fmt.Sprintf("--property=ExecStopPost=-%s --quiet %s -- %s", program, verb, escape(strings.Join(units, " "))))
	}
	// The parts are frozen until they have stop jobs, which keep Restart= from undoing the kill. By After=, the whole family's jobs wait for
	// the tether's own, so no ExecStop= meets a frozen process, or the kill. The last kill spares ExecStop=, which a dependent unit may be
	// running since the crash of a part.
	atEnd("kill --signal=STOP", parts.names()...)
	atEnd("stop --no-block", append([]string{string(u.tether())}, parts.names()...)...)
	atEnd("kill --signal=KILL", parts.names()...)
	atEnd("kill --signal=KILL --kill-who=main", f.names()...)
	wait := []string{"--", "cat", fifo}
	if parts.find(status.isDaemon) == nil { // the guard stops such a unit in its turn, as the last of a stack. The tether stands in for a guard that is killed
		script := "cat '%s'; %s --quiet kill --signal=KILL -- '%s'; while kill -0 %d; do sleep 0.2; done 2>/dev/null"
		wait = []string{"--", "sh", "-c", fmt.Sprintf(script, fifo, program, strings.Join(parts.names(), "' '"), os.Getppid())}
	}
	if _, err := command("systemd-run", append(args, wait...)...); err != nil {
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
