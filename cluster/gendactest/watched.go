package gendactest

import (
	"context"
	"errors"
	"maps"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/spec"
)

// watched are the applications of one member, each wrapped in what sees and judges how it is called.
func (r *run) watched(m *Member) app.Registry {
	apps := app.Registry{}
	for name, newApp := range m.registry() {
		if r.first.Applications[name].Guarded() { // a real program has no code of that name: see standIn
			continue
		}
		apps[name] = func() app.App { return watch(m, newApp(), "") }
		apps[name+renamed] = apps[name]
	}
	return apps
}

// simulated returns a specification with the addresses of the simulated network. The command of each process is the name of its stand-in.
func simulated(s *spec.Spec) *spec.Spec {
	s = staffed(s)
	next := *s
	next.Members, next.Applications = maps.Clone(s.Members), maps.Clone(s.Applications)
	for name, m := range next.Members {
		m.Addr = addressOf(name)
		next.Members[name] = m
	}
	for name, a := range next.Applications {
		if a.Guarded() {
			env := a.Env
			a = a.Expanded()
			a.Command, a.Env = []string{name}, env
			next.Applications[name] = a
		}
	}
	return &next
}

// standIn makes the code that takes the place of a process or an address.
func (m *Member) standIn(definition spec.Application) func() app.App {
	newApp := m.registry()[definition.Command[0]]
	if newApp == nil {
		newApp = func() app.App { return noStandIn{} }
	}
	return func() app.App { return watch(m, newApp(), vipOf(definition)) }
}

func vipOf(a spec.Application) (address string) {
	if a.VIP != nil {
		address, _, _ = strings.Cut(a.VIP.Address, "/")
	}
	return address
}

type noStandIn struct{ app.Defaults }

func (noStandIn) Start(*app.Context, app.Start) error {
	return errors.New("gendactest: an application with a command or a vip needs a stand-in in the Registry")
}

// watch keeps the optional methods that an application has.
func watch(m *Member, a app.App, address string) app.App {
	w := &watchedApp{member: m, App: a, address: address}
	if _, is := a.(app.Demoter); is {
		return watchDemoter(w)
	}
	asks, isAsked := a.(asked)
	follows, isFollowing := a.(following)
	switch {
	case isAsked && isFollowing:
		return struct {
			*watchedApp
			asked
			following
		}{w, asks, follows}
	case isAsked:
		return struct {
			*watchedApp
			asked
		}{w, asks}
	case isFollowing:
		return struct {
			*watchedApp
			following
		}{w, follows}
	}
	return w
}

type (
	asked     interface{ Health(context.Context) error }
	following interface{ Lag() time.Duration }
)

// A watchedApp is the user's application. On a member that was killed nothing of it is called any more.
type watchedApp struct {
	app.App
	member  *Member
	address string // of its vip
	stay    *stay  // the latest
	demoted bool   // in that
}

var (
	_ app.Phaser       = (*watchedApp)(nil)
	_ app.Reconfigurer = (*watchedApp)(nil)
)

var errKilled = errors.New("gendactest: the process was killed")

func (w *watchedApp) Start(ctx *app.Context, s app.Start) error {
	if w.member.dead.Load() {
		return errKilled
	}
	j := w.member.run.judge
	w.stay, w.demoted = j.enters(w, ctx, s), false
	err := w.App.Start(ctx, s)
	if err != nil {
		j.fails(w.stay, err)
		return err
	}
	j.entered(w.stay)
	return nil
}

func (w *watchedApp) Stop(ctx *app.Context) ([]byte, error) {
	if w.stay == nil { // its process was killed before its Start
		return nil, nil
	}
	if w.member.dead.Load() {
		<-w.member.run.over // so that it can end what it has begun, when nobody looks any more
		return w.App.Stop(ctx)
	}
	handover, err := w.App.Stop(ctx)
	if w.demoted { // its role has ended before
		return handover, err
	}
	w.member.run.judge.leaves(w.stay, handover)
	if w.member.run.judge.stopFails(w.stay) {
		return nil, errBusy
	}
	return handover, err
}

// Phase does nothing for an application that has no phases.
func (w *watchedApp) Phase(ctx *app.Context, name string, s app.Start) error {
	if phaser, is := w.App.(app.Phaser); is {
		return phaser.Phase(ctx, name, s)
	}
	return nil
}

// ConfigChanged has an application start again that cannot be told.
func (w *watchedApp) ConfigChanged(ctx *app.Context, c app.ConfigChange) error {
	if told, is := w.App.(app.Reconfigurer); is {
		return told.ConfigChanged(ctx, c)
	}
	return app.ErrRestart
}
