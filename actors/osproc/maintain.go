package osproc

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

// detachWithin is how long Detach waits for the guard to notice.
const detachWithin = 500 * time.Millisecond

var _ app.Maintainer = (*application)(nil)

// doorway is where the guard of an instance listens. Its definition covers what only a new process can change. Members of different versions
// compare it, so what is not set must leave no trace.
func (c Config) doorway(instance string) procguard.Doorway {
	if c.LaunchEnv != nil {
		c.Env = c.LaunchEnv
	}
	text, err := json.Marshal(struct {
		Command, EnvFrom, OnStart, OnStop, OnLost []string          `json:",omitempty"`
		Dir, User, ReloadSignal                   string            `json:",omitempty"`
		Env, EnvFiles                             map[string]string `json:",omitempty"`
		Umask                                     *int              `json:",omitempty"`
		Limits                                    Limits            `json:",omitzero"`
		VIP                                       *VIP              `json:",omitempty"`
		Roles                                     bool              `json:",omitempty"`
	}{c.Command, c.EnvFrom, c.OnStart, c.OnStop, c.OnLost, c.Dir, c.User, c.ReloadSignal, c.Env, c.EnvFiles, c.Umask, c.Limits, c.VIP, c.hasRoles()})
	if err != nil {
		panic(err) // texts and numbers only
	}
	name := sha256.Sum256([]byte(instance))
	return procguard.Doorway{Path: filepath.Join(c.StateDir, fmt.Sprintf("%x", name[:16])), Definition: fmt.Sprintf("%x", sha256.Sum256(text))}
}

// Maintain has the guard drop its deadline and outlive the member, or has the lease guard the process again.
func (a *application) Maintain(ctx *app.Context, on bool) error {
	switch {
	case a.running == nil:
	case !on:
		return a.running.resume(ctx)
	default:
		if err := a.maintain(ctx); err != nil { // a crash would end what is to be kept
			ctx.Logger().Error("the process cannot outlive this member", slog.String("command", a.cfg.name()), slog.Any("err", err))
		}
	}
	return nil
}

func (a *application) maintain(ctx *app.Context) error {
	if a.cfg.StateDir == "" {
		return &ConfigError{"StateDir", "is empty: the next member could not find the process"}
	}
	a.running.settle() // nobody stops it if this member dies
	return a.running.open(procguard.VerbMaintain, a.cfg.doorway(ctx.Instance()))
}

// Detach leaves the process and its address to the guard, until the next Start of this instance adopts them.
func (a *application) Detach(ctx *app.Context) error {
	if a.running == nil {
		return nil
	}
	if err := a.maintain(ctx); err != nil {
		return err
	}
	a.running.part(ctx.Logger())
	a.running = nil
	for began := time.Now(); time.Since(began) < detachWithin; time.Sleep(lookAgain) { // until whoever looks next finds it detached
		if guard, detached := a.cfg.visit(ctx.Instance()); guard == nil || detached {
			break
		}
	}
	return nil
}

// claim takes over what an earlier member has left of this instance, once. It sets a.running if there is anything.
func (a *application) claim(until context.Context, ctx *app.Context, s app.Start) (told procguard.Legacy, fits bool, err error) {
	if a.claimed || a.cfg.StateDir == "" {
		return told, false, nil
	}
	way := a.cfg.doorway(ctx.Instance())
	if _, err := os.Lstat(way.Path); errors.Is(err, os.ErrNotExist) {
		a.claimed = true
		return told, false, nil
	}
	// What is wrong with these must not leave the process unguarded.
	become, noUser := a.cfg.settings()
	secrets, _ := a.cfg.secrets()
	c, told, err := adopt(until, ctx, a.cfg, become, a.cfg.environment(entry{ctx: ctx, start: s, secrets: secrets}, become))
	if a.claimed = err == nil; c == nil {
		return told, false, err
	}
	a.running, a.secrets, a.file, a.config = c, secrets, fileOf(told, become), app.Config(told.Config)
	a.sockets = a.cfg.watchAdoptedSockets(ctx)
	a.sockets.started(c)
	if a.file != nil {
		text, _ := os.ReadFile(a.file.path())
		a.config = app.Config(strings.TrimSpace(string(text)))
	}
	earlier := a.cfg
	earlier.LaunchEnv = nil // an adopted guard's definition may cover all of Env
	same := told.Definition == way.Definition || told.Definition == earlier.doorway(ctx.Instance()).Definition
	return told, c.enter(ctx, roleEnvironment(ctx, s)) == nil && noUser == nil && same, nil
}

// inherit adopts a detached process if it can serve this entry, and otherwise ends it. It returns what the probe says of it.
func (a *application) inherit(ctx *app.Context, s app.Start) (found app.Found, err error) {
	told, fits, err := a.claim(ctx, ctx, s)
	if a.running == nil {
		return "", err
	}
	fits = fits && (a.cfg.hasRoles() || told.Role == s.Role.String()) && a.reconfigure(ctx) == nil
	if fits && len(a.cfg.Probe) > 0 {
		probe, _ := a.cfg.probe(ctx, siteOf(ctx)) // if it fails, the guard knows best
		found = probe.Role
	}
	if !fits || found == app.FoundStopped {
		return "", a.end(ctx)
	}
	return found, nil
}

// fileOf returns the configuration file of an adopted process; nil if it has none.
func fileOf(l procguard.Legacy, become procguard.Settings) *configFile {
	if l.ConfigDir == "" {
		return nil
	}
	return &configFile{l.ConfigDir, become.User}
}
