package osproc

import (
	"fmt"
	"os"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

// reload has the command read its configuration again once that is written. A signal that the command does not handle would end it, and
// with it every command of the same group at once. Such a command has to start again instead.
func (c *child) reload(name string, write func() error) error {
	number := unix.SignalNum("SIG" + name)
	if !handles(c.pid.Load(), number) {
		return fmt.Errorf("%w: %s does not handle SIG%s", app.ErrRestart, c.name, name)
	}
	if err := write(); err != nil {
		return err
	}
	return c.tell(fmt.Sprintf("%s %d", procguard.LineSignal, int(number)))
}

// handles says whether a process has a handler for a signal.
func handles(pid int64, signal unix.Signal) bool {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return false
	}
	_, caught, _ := strings.Cut(string(status), "\nSigCgt:\t")
	caught, _, _ = strings.Cut(caught, "\n")
	mask, err := strconv.ParseUint(caught, 16, 64)
	return err == nil && mask&(1<<(signal-1)) != 0
}
