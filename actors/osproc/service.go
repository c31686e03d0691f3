package osproc

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

const (
	followTries   = 4
	promoteWithin = time.Minute           // for a promotion that no Start bounds
	lookAgain     = 10 * time.Millisecond // whether a promotion has taken effect, or the lease was renewed
)

func (c Config) hasRoles() bool { return len(c.Promote) > 0 }

// service is an application with roles.
type service struct{ checked }

// probedService has a probe too.
type probedService struct {
	service
	prober
}

var (
	_ app.Demoter  = (*service)(nil)
	_ app.Follower = (*service)(nil)
	_ app.Deposer  = (*probedService)(nil)
)

// Demote makes the process a standby. If that fails it is killed, and the next Start starts another.
func (s *service) Demote(ctx *app.Context) error {
	if s.running == nil {
		return nil
	}
	return s.demote(ctx)
}

// Follow runs the hook, and tries again for a moment if that fails.
func (s *service) Follow(ctx *app.Context, active app.Peer) error {
	if s.running == nil || len(s.cfg.Follow) == 0 {
		return nil
	}
	at := siteOf(ctx)
	at.Active, at.Epoch = active, max(at.Epoch, active.Epoch)
	for try := 1; ; try++ {
		_, err := s.running.send(procguard.Request{Verb: procguard.VerbFollow, Env: append(siteEnvironment(at), "GENDAC_ROLE=standby")})(ctx)
		if err == nil || ctx.Err() != nil || try == followTries {
			return err
		}
		select {
		case <-time.After(firstPause << try):
		case <-ctx.Done():
			return err
		}
	}
}

// roleEnvironment is what the hooks of an entry are told.
func roleEnvironment(ctx *app.Context, s app.Start) []string {
	at := siteOf(ctx)
	if s.Role == app.Active {
		at.Active = app.Peer{Member: ctx.Member(), Host: ctx.Host(), Epoch: s.Epoch}
	}
	return append(siteEnvironment(at), startEnvironment(s)...)
}

// carriesOn says whether the process of an earlier role serves this one too.
func (a *application) carriesOn(ctx *app.Context, s app.Start) bool {
	if !a.cfg.hasRoles() || a.running == nil {
		return false
	}
	return a.running.enter(ctx, roleEnvironment(ctx, s)) == nil && a.reconfigure(ctx) == nil
}

// takeRole brings a process that runs into the role. Found is what a probe has just said, if one was asked.
func (a *application) takeRole(ctx *app.Context, s app.Start, found app.Found) error {
	c := a.running
	if s.Role == app.Standby {
		if c.mayBeActive() || found == app.FoundActive {
			if err := c.demote(true); err != nil {
				c.kill()
				return err
			}
		}
		return c.resume(ctx)
	}
	env := roleEnvironment(ctx, s)
	var err error
	if c.mayBeActive() && found != app.FoundStandby { // it was adopted so
		err = c.resume(ctx)
	} else {
		err = a.cfg.promote(ctx, ctx, c, env)
	}
	if cfg := a.cfg; err == nil {
		ctx.Go(func() error { return cfg.keepPromoted(ctx, c, env) })
	}
	return err
}

// promote returns when the probe, if there is one, finds the process active.
func (c Config) promote(until context.Context, ctx *app.Context, process *child, env []string) error {
	if err := process.promote(until, ctx, env); err != nil {
		return err
	}
	for pause := lookAgain; len(c.Probe) > 0; pause = min(2*pause, askAgain) {
		found, err := process.probe(until)
		if found == app.FoundActive {
			break
		}
		if err == nil {
			err = fmt.Errorf("the probe says role=%s", found)
		}
		select {
		case <-time.After(pause):
			continue
		case <-process.lapses():
			err = errors.New("the lease was about to end")
		case <-process.gone():
		case <-until.Done():
		}
		return fmt.Errorf("osproc: %s is not active after promote: %w", c.name(), err)
	}
	ctx.Logger().Info("process promoted", slog.String("command", c.name()), slog.Uint64("epoch", ctx.Epoch()))
	return nil
}

// probe has the guard run the probe, which is quicker than a guard of its own.
func (c *child) probe(ctx context.Context) (app.Found, error) {
	out, err := c.send(procguard.Request{Verb: procguard.VerbProbe})(ctx)
	if err != nil {
		return "", err
	}
	found, err := procguard.ParseProbe(out)
	return found.Role, err
}

// keepPromoted promotes a process again that its guard has demoted shortly before the end of a lease which was renewed after all.
func (c Config) keepPromoted(ctx *app.Context, process *child, env []string) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-process.lapses():
		}
		ctx.Logger().Warn("process demoted by its guard: the lease was about to end", slog.String("command", c.name()))
		for was := ctx.ActiveUntil(); !ctx.ActiveUntil().After(was); time.Sleep(lookAgain) {
			if !ctx.Active() {
				return nil // the controller learns of that by itself
			}
		}
		until, cancel := context.WithTimeout(ctx, promoteWithin)
		err := c.promote(until, ctx, process, env)
		cancel()
		if err != nil && ctx.Active() {
			return err
		}
	}
}

// demote succeeds when nothing of the process is active: it is a standby, or has been killed.
func (a *application) demote(ctx *app.Context) error {
	c := a.running
	err := c.demote(false)
	if err == nil {
		ctx.Logger().Info("process demoted", slog.String("command", a.cfg.name()))
		return nil
	}
	ctx.Logger().Warn("process ended in place of a demote", slog.String("command", a.cfg.name()), slog.Any("err", err))
	c.kill()
	if err := c.stop(a.cfg.stopTimeout(ctx)); err != nil {
		return err
	}
	if err := a.cfg.demoteSurvivor(ctx, c.signs()); err != nil {
		return err
	}
	a.stopped()
	return nil
}
