package procguard

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/internal/tree"
	"github.com/gendac/gendac/actors/internal/vip"
)

// finish cleans up after the command and reports what has failed. It needs no living member.
func (g *guard) finish(a Around, status io.Writer) {
	end := "lost"
	if g.obeyed {
		end = "stop"
		fmt.Fprintln(status, lineObeyed)
	}
	var left []error
	if g.address != nil {
		if err := g.address.release(); err != nil {
			left = append(left, err)
		}
		g.address = nil
	}
	if name, command := a.last(g.obeyed); len(command) > 0 {
		switch err := g.runHook(command, "GENDAC_END="+end, time.Duration(a.Within)); {
		case err == nil:
		case g.notSetUp: // there is nothing to take down
			fmt.Fprintf(whoever{}, "%s: %s after a failed start: %v\n", Title, name, err)
		default:
			left = append(left, fmt.Errorf("%s: %w", name, err))
		}
	}
	doubt := g.demoteRemains(time.Duration(a.Within) / 2)
	isConfirmed := g.role != nil && len(left) == 0 && doubt == nil // without a role, the member or its guard has yet to ask the probe
	if isConfirmed {
		g.tree.SetLeaseEnd(0)
	}
	if err := g.tree.Close(errors.Join(left...), doubt); err != nil { // the member finds survivors in the ledger
		fmt.Fprintf(whoever{}, "%s: %v\n", Title, err)
	}
	if doubt != nil && g.role.inherited { // a member that lives asks the probe itself
		left = append(left, doubt)
	}
	words := []any{lineOver}
	for _, err := range left {
		words = append(words, err)
	}
	fmt.Fprintln(status, words...)
}

// undo does the same for a guard that was killed, or whose cleanup has failed. The request has the hooks, if the member cannot run them.
func (g *guard) undo(a Around, req Request, status io.Writer) {
	if req.Hooks != nil {
		g.role = remainsOf(*req.Hooks, req.Env, a.Roles)
	}
	if req.Verb == VerbProbe {
		a = Around{}
	}
	if a.VIP != nil {
		// Otherwise the interface is gone, or the address was never ours.
		if address, err := vip.Find(a.VIP.Address, a.VIP.Interface, time.Duration(a.Lease)); err == nil {
			g.address = &held{Address: address, name: a.VIP.Address.String()}
		}
	}
	g.obeyed = a.Obeyed
	g.finish(a, status)
}

// runHook runs a command to its end, and then kills its descendants. Nobody has to read what it writes: the member may be gone.
func (g *guard) runHook(command []string, env string, within time.Duration) error {
	r, w, err := os.Pipe()
	if err != nil {
		return err
	}
	defer r.Close()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Stdout, cmd.Stderr, cmd.Env = w, w, append(os.Environ(), env)
	exit, err := g.children.start(tree.Cleanup, cmd)
	w.Close()
	if err != nil {
		return err
	}
	var said Last
	read := make(chan struct{})
	go func() {
		defer close(read)
		_, _ = io.Copy(io.MultiWriter(&said, whoever{}), r)
	}()
	if status, ended := g.awaitHook(exit, within); !ended {
		err = fmt.Errorf("%s has not ended within %v", NameOf(command), within)
	} else if status != 0 {
		err = fmt.Errorf("%s ended: exit status %d", NameOf(command), status)
	}
	g.tree.Kill(tree.Cleanup)
	_ = r.SetReadDeadline(time.Now().Add(ReadOn)) // somebody else may hold the other end
	<-read
	if text := said.String(); err != nil && text != "" {
		return fmt.Errorf("%w: %s", err, text)
	}
	return err
}

// awaitHook waits for the exit status of a hook. The hook may outlast the lease, but what on_start has left running may not.
func (g *guard) awaitHook(exit <-chan int, within time.Duration) (status int, ended bool) {
	timeout, lines, fired, works := time.After(within), g.lines, g.timer.fired, true
	for {
		if end := g.until + g.reserve; fired != nil && (!works || g.until != 0 && (SinceBoot() >= end || g.timer.set(end) != nil)) {
			g.tree.Kill(tree.Setup)
			fired = nil
		}
		select {
		case status := <-exit:
			return status, true
		case <-timeout:
			return 0, false
		case _, works = <-fired:
		case line, open := <-lines:
			if !open {
				lines = nil
			} else if strings.HasPrefix(line, LineUntil) {
				g.obey(line)
			}
		}
	}
}
