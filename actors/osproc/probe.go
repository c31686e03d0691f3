package osproc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

const defaultProbeTimeout = 5 * time.Second

func (c Config) probeTimeout() time.Duration { return cmp.Or(c.ProbeTimeout, defaultProbeTimeout) }

// runAt runs a command for a service of which no instance may run. Without asProcess it runs as the member does.
func (c Config) runAt(ctx context.Context, at app.Site, command []string, asProcess bool) (out string, err error) {
	if err := c.validate(); err != nil {
		return "", err
	}
	become, err := c.settings()
	if err != nil {
		return "", err
	}
	secrets, err := c.secrets()
	if err != nil {
		return "", err
	}
	env := append(c.givenEnvironment(become, secrets), siteEnvironment(at)...)
	if !asProcess {
		become, env = procguard.Settings{}, append(env, "GENDAC_END=stop")
	}
	var printed procguard.First
	err = c.runTo(ctx, command, become, env, &printed)
	return printed.String(), err
}

// probe runs the probe under a guard of its own.
func (c Config) probe(ctx context.Context, at app.Site) (app.Probe, error) {
	ctx, cancel := context.WithTimeout(ctx, c.probeTimeout())
	defer cancel()
	out, err := c.runAt(ctx, at, c.Probe, true)
	if err != nil {
		return app.Probe{}, err
	}
	return procguard.ParseProbe(out)
}

// doubt runs the probe, if there is one, and says why the service may still be active.
func (c Config) doubt(ctx context.Context, at app.Site) error {
	if len(c.Probe) == 0 {
		return nil
	}
	found, err := c.probe(ctx, at)
	return procguard.DoubtOf(found, err, !c.TrustHooks)
}

// A prober is the part of an application that needs no running instance.
type prober struct{ of Config }

// Probe runs the probe.
func (p prober) Probe(ctx context.Context, at app.Site) (app.Probe, error) {
	return p.of.probe(ctx, at)
}

// Depose ends a detached process. Any other service is demoted, or stopped by the commands that there are for that.
func (p prober) Depose(ctx context.Context, at app.Site) error {
	c := p.of
	guard, detached := c.visit(at.Instance)
	if detached {
		entry, leave := app.Enter(app.Entry{Instance: at.Instance, Member: at.Member, Host: at.Host, Config: at.Config, Logger: at.Logger})
		defer leave()
		_, err := (&application{cfg: c}).Stop(entry)
		return err
	}
	if !c.hasRoles() {
		return c.stopStray(ctx, at)
	}
	err := c.demoteStray(ctx, at)
	if err != nil && guard != nil { // it is a standby of this member, which starts it again
		return errors.Join(err, guard.Kill())
	}
	if err == nil && len(c.Follow) > 0 && at.Active.Member != "" && at.Active.Member != at.Member {
		_, err = c.runAt(ctx, at, c.Follow, true)
	}
	return err
}

// demoteStray demotes a service without the help of its guard.
func (c Config) demoteStray(ctx context.Context, at app.Site) error {
	process, _ := c.timeouts(0, false)
	inTime, cancel := context.WithTimeout(ctx, process)
	defer cancel()
	if at.Active.Member == at.Member {
		at.Active = app.Peer{}
	}
	if _, err := c.runAt(inTime, at, c.Demote, true); err != nil {
		return fmt.Errorf("demote: %w", err)
	}
	if doubt := c.doubt(ctx, at); doubt != nil {
		return fmt.Errorf("osproc: %s after demote: %w", c.name(), doubt)
	}
	return nil
}

func (c Config) stopStray(ctx context.Context, at app.Site) (err error) {
	hook := c.OnStop
	if len(hook) == 0 {
		hook = c.OnLost
	}
	if len(c.Stop.Command)+len(hook) == 0 {
		return fmt.Errorf("osproc: the service of %s is no process of this member, and has no demote, stop.command or on_stop: stop it by hand", c.name())
	}
	if len(c.Stop.Command) > 0 {
		_, err = c.runAt(ctx, at, c.Stop.Command, true)
	}
	if err == nil && len(hook) > 0 {
		_, err = c.runAt(ctx, at, hook, false)
	}
	return err
}

// probed is an application with a probe and without roles.
type probed struct {
	checked
	prober
}

var _ app.Deposer = (*probed)(nil)
