package osproc

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/osproc/internal/tree"
)

// maxSaid is how much of what a check writes is told when it fails.
const maxSaid = 256

// run runs a command to its end. Its guard ends it and what it has started when ctx does, or with the member.
func (c Config) run(ctx context.Context, command []string, become settings, env []string) error {
	var said last
	cmd := c.guard(ctx, command, become, nil, around{}, env)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &said, &said, killGrace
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
		return fmt.Errorf("osproc: guard of %s: %w", command[0], err)
	}
	until := int64(0)
	if at, ends := ctx.Deadline(); ends {
		until = sinceBoot() + time.Until(at).Nanoseconds()
	}
	_, _ = fmt.Fprintln(control, lineUntil, until) // fails when the guard has ended already
	defer slot.Release()
	err = cmp.Or(cmd.Wait(), slot.Sweep())
	_ = answers.SetReadDeadline(time.Now().Add(readOn))
	if told, _ := io.ReadAll(answers); err != nil {
		if _, why, failed := strings.Cut(string(told), "failed "); failed {
			return fmt.Errorf("osproc: %s: %s", command[0], strings.TrimSpace(why))
		}
	}
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("osproc: %s has not ended: %w", command[0], context.Cause(ctx))
	case err != nil:
		return &ExitError{Command: command[0], Status: strings.TrimSuffix(err.Error()+": "+said.String(), ": ")}
	}
	return nil
}

// last keeps the end of what is written to it.
type last struct{ text []byte }

func (l *last) Write(text []byte) (int, error) {
	l.text = append(l.text, text...)
	if over := len(l.text) - maxSaid; over > 0 {
		l.text = slices.Delete(l.text, 0, over)
	}
	return len(text), nil
}

func (l *last) String() string {
	return strings.Join(strings.Fields(strings.ToValidUTF8(string(l.text), "")), " ")
}
