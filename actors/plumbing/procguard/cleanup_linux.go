package procguard

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/gendac/gendac/actors/internal/tree"
)

// An Outcome is what a guard has said about its end.
type Outcome struct {
	Why    string // it has ended the command by itself
	Obeyed bool   // the command ended when it was asked to
	Over   bool   // false: the guard was killed
	Left   error  // why its cleanup has failed
}

// OutcomeOf reads what a guard says until it is over. Other lines go to other.
func OutcomeOf(status *bufio.Reader, other func(word, rest string)) (o Outcome) {
	for !o.Over {
		line, err := status.ReadString('\n')
		if err != nil {
			break
		}
		switch word, rest, _ := strings.Cut(strings.TrimSpace(line), " "); word {
		case lineWhy:
			o.Why = rest
		case lineObeyed:
			o.Obeyed = true
		case lineOver:
			if o.Over = true; rest != "" {
				o.Left = errors.New("osproc: " + rest)
			}
		default:
			other(word, rest)
		}
	}
	return o
}

// Run starts the guard and waits for its end. With VerbProbe, the guard skips on_stop and on_lost.
func (c Cleanup) Run(what Verb) error {
	ctx, cancel := context.WithTimeout(context.Background(), c.Within)
	defer cancel()
	r, w, err := os.Pipe()
	if err != nil {
		return fmt.Errorf("osproc: %w", err)
	}
	defer r.Close()
	line := lineUndo
	if c.Hooks != nil {
		line += " " + Encode(Request{Verb: what, Hooks: c.Hooks, Env: c.HooksEnv})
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
	o := OutcomeOf(bufio.NewReader(r), func(_, _ string) {})
	if err := errors.Join(cmd.Wait(), slot.Sweep()); err != nil || !o.Over {
		return fmt.Errorf("osproc: another guard did not do what the first one had left: %w", err)
	}
	return o.Left
}
