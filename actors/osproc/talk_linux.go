package osproc

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

// talk is the requests to a guard that wait for their replies.
type talk struct {
	mu      sync.Mutex
	sent    int
	waiting map[int]chan procguard.Reply
	lapsed  chan struct{} // has a value when the guard has demoted the command unasked
	over    chan struct{} // closed when the guard says nothing more
}

func newTalk() talk {
	return talk{waiting: map[int]chan procguard.Reply{}, lapsed: make(chan struct{}, 1), over: make(chan struct{})}
}

// hear reads what the guard says once the command has started.
func (c *child) hear() {
	t := &c.talk
	defer close(t.over)
	c.outcome = procguard.OutcomeOf(c.answers, func(word, rest string) {
		var told procguard.Reply
		switch {
		case word == procguard.LineEnding:
			go c.crashed(rest)
		case word == procguard.LineLapsed:
			select {
			case t.lapsed <- struct{}{}:
			default:
			}
		case word == procguard.LineDone && json.Unmarshal([]byte(rest), &told) == nil:
			t.mu.Lock()
			defer t.mu.Unlock()
			if to := t.waiting[told.ID]; to != nil {
				delete(t.waiting, told.ID)
				to <- told
			}
		}
	})
}

// send makes a request, and returns the function that waits for the reply. That has to be called.
func (c *child) send(req procguard.Request) (wait func(context.Context) (out string, err error)) {
	t, answer := &c.talk, make(chan procguard.Reply, 1)
	t.mu.Lock()
	t.sent++
	req.ID, t.waiting[t.sent] = t.sent, answer
	t.mu.Unlock()
	_ = c.tell(procguard.LineDo + " " + procguard.Encode(req)) // fails when the guard has ended, which is about to be told
	return func(ctx context.Context) (out string, err error) {
		select {
		case told := <-answer:
			if told.Err == "" {
				return told.Out, nil
			}
			err = errors.New(told.Err)
		case <-c.ended:
			if err = errors.New("the process has ended"); c.outcome.Why != "" {
				err = fmt.Errorf("%w: %s", err, c.outcome.Why)
			}
		case <-ctx.Done():
			err = fmt.Errorf("no answer: %w", context.Cause(ctx))
		}
		t.mu.Lock()
		delete(t.waiting, req.ID)
		t.mu.Unlock()
		return "", fmt.Errorf("osproc: %s: %w", req.Verb, err)
	}
}

// call makes a request that the guard answers at once.
func (c *child) call(req procguard.Request) error {
	ctx, cancel := context.WithTimeout(context.Background(), procguard.AnswerWithin)
	defer cancel()
	_, err := c.send(req)(ctx)
	return err
}

// enter makes ctx the entry that is told of a crash. With roles, it gives the guard the hooks and their environment.
func (c *child) enter(ctx *app.Context, env []string) error {
	if c.entry.Store(ctx); !c.around.Roles {
		return nil
	}
	return c.call(procguard.Request{Verb: procguard.VerbRoles, Env: env, Hooks: &c.hooks})
}

// promote runs the hook under the lease of ctx. After an error the command may be active all the same.
func (c *child) promote(until context.Context, ctx *app.Context, env []string) error {
	c.stopRenewing()
	select {
	case <-c.talk.lapsed:
	default:
	}
	line, ok := deadline(c.around, ctx.NoticeSuspend, ctx.ActiveUntil, 0)
	if !ok {
		return errNoLease
	}
	c.promoted.Store(max(1, int64(time.Until(ctx.HeldUntil()))))
	c.owe(ctx)
	wait := c.send(procguard.Request{Verb: procguard.VerbPromote, Until: line, Env: env})
	c.startRenewing(ctx)
	_, err := wait(until)
	return err
}

// demote runs the hook unless the command is a standby and force is false. After an error the command has to be stopped.
func (c *child) demote(force bool) error {
	ctx, cancel := context.WithTimeout(context.Background(), c.stopTimeout+procguard.ConfirmWithin+killGrace)
	defer cancel()
	if _, err := c.send(procguard.Request{Verb: procguard.VerbDemote, Force: force})(ctx); err != nil {
		return err
	}
	c.stopRenewing()
	c.promoted.Store(0)
	c.settle()
	return nil
}

// mayBeActive says whether the command was promoted, and is not known to be demoted.
func (c *child) mayBeActive() bool { return c.promoted.Load() != 0 }

// lapses has a value when the guard has demoted the command because the end of the lease came near.
func (c *child) lapses() <-chan struct{} { return c.talk.lapsed }

// kill ends the command without asking it.
func (c *child) kill() { _ = c.tell(procguard.LineKill) }

// signs returns those of a command that has ended. The caller may change them.
func (c *child) signs() *procguard.Signs {
	demoteFailed := c.around.Roles && c.outcome.Why != ""
	stopFailed := c.askFailed && c.outcome.Obeyed // after a crash, stop.command fails for want of a service
	if demoteFailed || stopFailed {
		c.hooks.Signs.None = false
	}
	return &c.hooks.Signs
}
