package osproc

import (
	"context"
	"errors"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

// Start runs the process in role active, and with RunStandby or roles also as a standby. It returns once the process exists, or is ready if it
// can be asked. It adopts a process that an earlier member has detached.
func (a *application) Start(ctx *app.Context, s app.Start) error {
	if err := a.cfg.validate(); err != nil {
		return err
	}
	var found app.Found
	if !a.carriesOn(ctx, s) {
		err := a.end(ctx)
		if err == nil {
			found, err = a.inherit(ctx, s)
		}
		switch {
		case err != nil:
		case a.running == nil:
			found, err = a.launch(ctx, s)
		case !a.cfg.hasRoles():
			err = a.endIfFailed(ctx, a.running.resume(ctx))
		}
		if err != nil || !a.cfg.hasRoles() {
			return err
		}
	}
	return a.endIfFailed(ctx, a.takeRole(ctx, s, found))
}

func (a *application) endIfFailed(ctx *app.Context, err error) error {
	if err == nil {
		return nil
	}
	return errors.Join(err, a.end(ctx))
}

// launch starts a process if the role has one, and waits until it is ready. It returns what the probe has said, if that was asked.
func (a *application) launch(ctx *app.Context, s app.Start) (app.Found, error) {
	if s.Role == app.Standby && !a.cfg.RunStandby && !a.cfg.hasRoles() {
		return "", nil
	}
	if err := a.tries.pause(ctx, s.Epoch); err != nil {
		return "", err
	}
	become, err := a.cfg.settings()
	if err != nil {
		return "", err
	}
	if a.secrets, err = a.cfg.secrets(); err != nil {
		return "", err
	}
	a.config = ctx.Config()
	if a.file, err = a.cfg.newConfigFile(ctx, become); err != nil {
		return "", err
	}
	a.sockets = a.cfg.watchSockets(ctx)
	e := entry{ctx, s, a.file, a.secrets, a.sockets}
	if a.cfg.hasRoles() {
		e.start.Role = app.Standby
	}
	a.running, err = launch(ctx, a.cfg, become, a.file, a.cfg.environment(e, become))
	if err != nil {
		a.file.remove()
		return "", err
	}
	a.sockets.started(a.running)
	if a.cfg.hasRoles() {
		err = a.running.enter(ctx, roleEnvironment(ctx, e.start))
		if err == nil && a.cfg.StateDir != "" {
			err = a.running.open(procguard.VerbListen, a.cfg.doorway(ctx.Instance()))
		}
	}
	var found app.Found
	if err == nil {
		found, err = a.ready(ctx, e)
	}
	if err != nil {
		select {
		case <-a.running.gone():
			err = a.running.explain(err)
		default:
		}
	}
	return found, a.endIfFailed(ctx, err)
}

// Stop ends the process: SIGTERM to the group, SIGKILL after the timeout. One with roles is demoted first. It returns when all descendants are
// gone and the cleanup is done. After an error, also one of Start, another Stop retries what has failed.
func (a *application) Stop(ctx *app.Context) ([]byte, error) {
	until, cancel := context.WithTimeout(context.Background(), a.cfg.stopTimeout(ctx))
	defer cancel()
	if _, _, err := a.claim(until, ctx, app.Start{Role: ctx.Role(), Epoch: ctx.Epoch()}); err != nil { // Start has not come so far
		return nil, err
	}
	return nil, a.end(ctx)
}

// ConfigChanged has the process read its file again, if it does so on a signal. Any other has to start again: it has its environment for
// life.
func (a *application) ConfigChanged(ctx *app.Context, _ app.ConfigChange) error {
	if a.running == nil {
		return nil
	}
	return a.reconfigure(ctx)
}

func (a *application) reconfigure(ctx *app.Context) error {
	config := ctx.Config()
	switch {
	case config.String() == a.config.String():
		return nil
	case a.file == nil:
		return app.ErrRestart
	}
	err := a.running.reload(a.cfg.ReloadSignal, func() error { return a.file.write(config) })
	if err == nil {
		a.config = config
	}
	return err
}

func (a *application) end(ctx *app.Context) error {
	if a.running != nil && a.running.mayBeActive() {
		if err := a.demote(ctx); err != nil {
			return err
		}
	}
	if a.running == nil {
		return nil
	}
	if err := a.running.stop(a.cfg.stopTimeout(ctx)); err != nil {
		return err
	}
	if !a.cfg.hasRoles() {
		if err := a.cfg.stopSurvivor(ctx, a.running.signs()); err != nil {
			return err
		}
	}
	a.stopped()
	return nil
}

// stopped forgets a process whose stop has succeeded.
func (a *application) stopped() {
	a.running.settle()
	a.sockets.ended(a.cfg.Survived)
	a.running, a.sockets = nil, nil
}
