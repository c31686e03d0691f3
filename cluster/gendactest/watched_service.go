package gendactest

import (
	"context"
	"errors"

	"github.com/gendac/gendac/actors/app"
)

var (
	_ app.Deposer    = (*watchedApp)(nil)
	_ app.Follower   = (*watchedApp)(nil)
	_ app.Maintainer = (*watchedApp)(nil)
)

// living returns the application as a T, unless it is none or its process was killed.
func living[T any](w *watchedApp) (T, error) {
	t, is := w.App.(T)
	switch {
	case w.member.dead.Load():
		return t, errKilled
	case !is:
		return t, errNoMethod
	}
	return t, nil
}

var errNoMethod = errors.New("gendactest: the application has no such method")

// optional is for callbacks that an application need not have.
func optional(err error) error {
	if errors.Is(err, errNoMethod) {
		return nil
	}
	return err
}

func (w *watchedApp) Probe(ctx context.Context, at app.Site) (app.Probe, error) {
	prober, err := living[app.Prober](w)
	if err != nil {
		return app.Probe{}, err
	}
	return prober.Probe(ctx, at)
}

func (w *watchedApp) Depose(ctx context.Context, at app.Site) error {
	deposer, err := living[app.Deposer](w)
	if err != nil {
		return err
	}
	w.member.run.judge.note("%s is deposed on %s", at.Instance, at.Member)
	return deposer.Depose(ctx, at)
}

func (w *watchedApp) Follow(ctx *app.Context, active app.Peer) error {
	follower, err := living[app.Follower](w)
	if err != nil {
		return optional(err)
	}
	return follower.Follow(ctx, active)
}

func (w *watchedApp) Maintain(ctx *app.Context, on bool) error {
	maintainer, err := living[app.Maintainer](w)
	if err != nil {
		return optional(err)
	}
	return maintainer.Maintain(ctx, on)
}

func (w *watchedApp) Detach(ctx *app.Context) error {
	detacher, err := living[app.Detacher](w)
	if err == nil {
		err = detacher.Detach(ctx)
	}
	if err == nil {
		w.member.run.judge.leaves(w.stay, nil)
	}
	return err
}

type demotion interface{ Demote(*app.Context) error }

// A watchedDemotion is apart from watchedApp, because the controller treats whatever has the method differently.
type watchedDemotion struct{ of *watchedApp }

func (d watchedDemotion) Demote(ctx *app.Context) error {
	demoter, err := living[app.Demoter](d.of)
	if err == nil {
		err = demoter.Demote(ctx)
	}
	if err == nil {
		d.of.demoted = true
		d.of.member.run.judge.leaves(d.of.stay, nil)
	}
	return err
}

// watchDemoter is watch for an app.Demoter. Its probe tells its lag.
func watchDemoter(w *watchedApp) app.App {
	if asks, is := w.App.(asked); is {
		return struct {
			*watchedApp
			demotion
			asked
		}{w, watchedDemotion{w}, asks}
	}
	return struct {
		*watchedApp
		demotion
	}{w, watchedDemotion{w}}
}
