package osproc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
)

const (
	defaultProbeTimeout = 5 * time.Second
	maxReason           = 200
	nobody              = "-" // as a list of members
	unnamed             = "-" // as the name of a database
	maxName             = 64  // of a database or a history, in bytes
)

func (c Config) probeTimeout() time.Duration { return cmp.Or(c.ProbeTimeout, defaultProbeTimeout) }

// parseProbe reads what a probe has printed: one line of key=value. It ignores keys that it does not know, which a later version may.
func parseProbe(out string) (app.Probe, error) {
	line := strings.TrimSpace(out)
	switch {
	case len(out) > maxReport:
		return app.Probe{}, fmt.Errorf("the probe printed more than %d bytes", maxReport)
	case strings.Contains(line, "\n"):
		return app.Probe{}, fmt.Errorf("the probe printed %.80q: more than one line", line)
	}
	var found app.Probe
	seen := map[string]bool{}
	for rest := line; rest != ""; {
		field := rest
		if end := strings.IndexAny(rest, " \t"); end >= 0 && !strings.HasPrefix(rest, "reason=") {
			field = rest[:end]
		}
		rest = strings.TrimLeft(rest[len(field):], " \t")
		key, value, is := strings.Cut(field, "=")
		problem := "not key=value"
		if seen[key] {
			problem = "given twice"
		} else if is {
			problem = setFinding(&found, key, value)
		}
		if seen[key] = true; problem != "" {
			return app.Probe{}, fmt.Errorf("the probe printed %.80q: %s", field, problem)
		}
	}
	if found.Role == "" {
		return app.Probe{}, fmt.Errorf("the probe printed %.80q: no role", line)
	}
	return found, nil
}

// setFinding returns what is wrong with the value, if anything.
func setFinding(p *app.Probe, key, value string) (problem string) {
	var err error
	var yes bool
	switch key {
	case "role":
		if p.Role = app.Found(value); p.Role != app.FoundStopped && p.Role != app.FoundStandby && p.Role != app.FoundActive {
			return "none of stopped, standby and active"
		}
	case "database":
		p.Database, problem = parseName(value)
	case "history":
		p.History, problem = parseName(value)
	case "forks":
		p.Forks, problem = parseForks(value)
	case "position":
		p.Position, problem = parsePosition(value)
		p.HasPosition = true
	case "replayed":
		p.Replayed, problem = parsePosition(value)
		p.HasReplayed = true
	case "synced":
		p.Synced, problem = parsePosition(value)
	case "empty":
		p.Empty, problem = parseTruth(value)
	case "restarted":
		p.Restarted, problem = parseTruth(value)
	case "reload":
		p.Reload = app.Reload(value)
	case "promotable":
		yes, problem = parseTruth(value)
		p.Unpromotable = !yes
	case "writable":
		yes, problem = parseTruth(value)
		p.Unwritable = !yes
	case "demotable":
		yes, problem = parseTruth(value)
		p.Undemotable = !yes
	case "clean":
		yes, problem = parseTruth(value)
		p.Unclean = !yes
	case "lag":
		if p.Lag, err = time.ParseDuration(value); err != nil || p.Lag < 0 {
			return "not a duration such as 0s or 250ms"
		}
		p.HasLag = true
	case "sync":
		if p.HasSync = true; value == nobody {
			return ""
		}
		for name := range strings.SplitSeq(value, ",") {
			if p.Sync = append(p.Sync, name); name == "" {
				return "neither names with commas between them nor " + nobody
			}
		}
	case "reason":
		p.Reason = strings.ToValidUTF8(value[:min(len(value), maxReason)], "")
	}
	return problem
}

func parseTruth(value string) (truth bool, problem string) {
	if value != "true" && value != "false" {
		return false, "neither true nor false"
	}
	return value == "true", ""
}

func parsePosition(value string) (position uint64, problem string) {
	position, err := strconv.ParseUint(value, 10, 64)
	if err != nil {
		return 0, "not a decimal number of 64 bits"
	}
	return position, ""
}

func parseName(value string) (name, problem string) {
	forbidden := func(r rune) bool { return r <= ' ' || r > '~' || r == ',' || r == '@' }
	if value == "" || len(value) > maxName || strings.ContainsFunc(value, forbidden) {
		return "", fmt.Sprintf("not a name: 1 to %d bytes of printable ASCII, without commas and @", maxName)
	}
	return value, ""
}

func parseForks(value string) (forks []app.Point, problem string) {
	for fork := range strings.SplitSeq(value, ",") {
		name, at, _ := strings.Cut(fork, "@")
		history, badName := parseName(name)
		position, badPosition := parsePosition(at)
		if badName != "" || badPosition != "" {
			return nil, "not HISTORY@POSITION with commas between them"
		}
		forks = append(forks, app.Point{History: history, Position: position})
	}
	return forks, ""
}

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
		become, env = settings{}, append(env, "GENDAC_END=stop")
	}
	var printed first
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
	return parseProbe(out)
}

// doubtOf says why a service may still be active, given the result of its probe; nil if it is not. A service that is overloaded or hangs fails
// its probe too, and takes writes all the same.
func doubtOf(found app.Probe, failure error, needsProof bool) error {
	switch {
	case found.Role == app.FoundActive:
		return errors.New("its service is active")
	case failure != nil && needsProof:
		return fmt.Errorf("its service may be active until its probe prints role=stopped or role=standby (%w)", failure)
	}
	return nil
}

// doubt runs the probe, if there is one, and says why the service may still be active.
func (c Config) doubt(ctx context.Context, at app.Site) error {
	if len(c.Probe) == 0 {
		return nil
	}
	found, err := c.probe(ctx, at)
	return doubtOf(found, err, !c.TrustHooks)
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
