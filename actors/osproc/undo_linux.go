package osproc

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/gendac/gendac/actors/osproc/internal/tree"
)

// An outcome is what a guard has said about its end.
type outcome struct {
	why    string // it has ended the command by itself
	obeyed bool   // the command ended when it was asked to
	over   bool   // false: the guard was killed
	left   error  // why its cleanup has failed
}

// outcomeOf reads what a guard says until it is over. Other lines go to other.
func outcomeOf(status *bufio.Reader, other func(word, rest string)) (o outcome) {
	for !o.over {
		line, err := status.ReadString('\n')
		if err != nil {
			break
		}
		switch word, rest, _ := strings.Cut(strings.TrimSpace(line), " "); word {
		case lineWhy:
			o.why = rest
		case lineObeyed:
			o.obeyed = true
		case lineOver:
			if o.over = true; rest != "" {
				o.left = errors.New("osproc: " + rest)
			}
		default:
			other(word, rest)
		}
	}
	return o
}

// cleanUp kills what the guard, which has ended, has left running. With undo it has the guard's cleanup done again. It returns what is left.
func (c *child) cleanUp(undo bool) error {
	defer c.slot.Release()
	err := c.slot.Sweep()
	if undo {
		c.outcome.left = c.undo()
	}
	if err != nil {
		return fmt.Errorf("osproc: %s: %w", c.name, err)
	}
	return c.outcome.left
}

// undo has another guard do what the first one had to do in the end.
func (c *child) undo() error {
	does := c.remains()
	does.Obeyed = c.outcome.obeyed
	return c.cleanupBy(does).run(verbStop)
}

// run starts the guard and waits for its end. With verbProbe, the guard skips on_stop and on_lost.
func (c cleanup) run(what verb) error {
	ctx, cancel := context.WithTimeout(context.Background(), c.Within)
	defer cancel()
	r, w, err := os.Pipe()
	if err != nil {
		return fmt.Errorf("osproc: %w", err)
	}
	defer r.Close()
	line := lineUndo
	if c.Hooks != nil {
		line += " " + encode(request{Verb: what, Hooks: c.Hooks, Env: c.HooksEnv})
	}
	cmd := exec.CommandContext(ctx, c.Path)
	cmd.Args = c.Args
	cmd.Dir = c.Dir
	cmd.Env = c.Env
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Stdin, cmd.ExtraFiles = strings.NewReader(line+"\n"), []*os.File{w} // becomes statusFD
	slot, err := tree.StartGuard(cmd, false)
	w.Close()
	if err != nil {
		return fmt.Errorf("osproc: another guard: %w", err)
	}
	defer slot.Release()
	o := outcomeOf(bufio.NewReader(r), func(_, _ string) {})
	if err := errors.Join(cmd.Wait(), slot.Sweep()); err != nil || !o.over {
		return fmt.Errorf("osproc: another guard did not do what the first one had left: %w", err)
	}
	return o.left
}
