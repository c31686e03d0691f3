package osproc

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/internal/tree"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

// run runs a command to its end. Its guard ends it and what it has started when ctx does, or with the member.
func (c Config) run(ctx context.Context, command []string, become procguard.Settings, env []string) error {
	return c.runTo(ctx, command, become, env, nil)
}

// runTo is run with a writer for the standard output; nil: it goes into the error, as the standard error does.
func (c Config) runTo(ctx context.Context, command []string, become procguard.Settings, env []string, stdout io.Writer) error {
	var said procguard.Last
	cmd := c.guard(ctx, command, become, nil, procguard.Around{}, env)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &said, &said, killGrace
	if stdout != nil {
		cmd.Stdout = stdout
	}
	control, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	cmd.Cancel = control.Close
	answers, answer, err := os.Pipe()
	if err != nil {
		return err
	}
	defer answers.Close()
	cmd.ExtraFiles = []*os.File{answer}      // becomes statusFD
	slot, err := tree.StartGuard(cmd, false) // too short-lived for a cgroup
	answer.Close()
	if err != nil {
		return fmt.Errorf("osproc: guard of %s: %w", procguard.NameOf(command), err)
	}
	until := int64(0)
	if at, ends := ctx.Deadline(); ends {
		until = procguard.SinceBoot() + time.Until(at).Nanoseconds()
	}
	_, _ = fmt.Fprintln(control, procguard.LineUntil, until) // fails when the guard has ended already
	defer slot.Release()
	err = cmp.Or(cmd.Wait(), slot.Sweep())
	_ = answers.SetReadDeadline(time.Now().Add(procguard.ReadOn))
	if told, _ := io.ReadAll(answers); err != nil {
		if _, why, failed := strings.Cut(string(told), "failed "); failed {
			return fmt.Errorf("osproc: %s: %s", procguard.NameOf(command), strings.TrimSpace(why))
		}
	}
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("osproc: %s has not ended: %w", procguard.NameOf(command), context.Cause(ctx))
	case err != nil:
		return &ExitError{Command: procguard.NameOf(command), Status: strings.TrimSuffix(err.Error()+": "+said.String(), ": ")}
	}
	return nil
}
