package main

import (
	"context"
	"os"
	"os/exec"
	"os/signal"
	"syscall"

	"github.com/gendac/gendac/bench/rig"
)

// uninterrupted lasts until the check gets SIGINT or SIGTERM.
var uninterrupted, interrupt = context.WithCancelCause(context.Background())

// endOnSignal lets the first signal fail the steps, so that they clean up. A second one ends the check at once.
func endOnSignal() {
	signalled, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(signalled, func() {
		stop()
		interrupt(context.Cause(signalled))
	})
}

// command is a command that an interruption of the check reaches with all its descendants, as Ctrl-C would.
func command(name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(uninterrupted, name, args...)
	cmd.Cancel = func() error {
		for _, pid := range rig.Descendants(cmd.Process.Pid) {
			_ = syscall.Kill(pid, syscall.SIGINT) // it may have ended
		}
		return cmd.Process.Signal(os.Interrupt)
	}
	return cmd
}
