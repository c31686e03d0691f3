package node

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/actors/plumbing/clients"
	"github.com/gendac/gendac/actors/plumbing/procguard"
	"github.com/gendac/gendac/cluster/internal/control/agent"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/driver"
	"github.com/gendac/gendac/cluster/spec"
)

// commands runs the applications that have a command, an address or a driver.
type commands struct {
	guard    []string
	outputs  *osproc.Outputs
	sockets  string
	survived func(osproc.Survivor)
}

// runCommands fills in a Process that is nil, and returns its preflight. Given is the Config before its defaults were filled in.
func (c *Config) runCommands(given Config, outlived *survivors) agent.Preflight {
	if c.Process != nil || runtime.GOOS != "linux" {
		return nil
	}
	c.Outputs = cmp.Or(c.Outputs, &osproc.Outputs{})
	given.DataDir = c.DataDir
	run := commands{c.CommandGuard, c.Outputs, guardsDir(given), outlived.add}
	outlived.ofFormer = procguard.WatchSurvivors(run.sockets)
	c.guardDir = record.GuardDir{Path: run.sockets, Machine: digestOfID("/etc/machine-id"), Boot: digestOfID("/proc/sys/kernel/random/boot_id")}
	c.Process = func(a spec.Application) func() app.App {
		if client := clients.In(a.Command); client != "" && len(a.OnStop)+len(a.OnLost) == 0 {
			c.Logger.Warn("killing the command does not end its service, so two can be active at once: give it an on_stop", slog.String("command", client))
		}
		return osproc.App(run.config(a))
	}
	return run.preflight
}

// config takes an application whose driver is expanded.
func (c commands) config(a spec.Application) osproc.Config {
	probe := cmp.Or(a.Probe, &spec.Probe{})
	return osproc.Config{
		Command: a.Command, Dir: a.Dir, Env: a.Env, EnvFrom: a.EnvFrom, EnvFiles: a.EnvFiles, User: a.User, Umask: umaskOf(a), Limits: limitsOf(a.Limits),
		VIP: vipOf(a.VIP), Check: checkOf(a.Check), Ready: readyOf(a.Ready), Stop: stopBy(a.Stop), StopTimeout: a.StopTimeout.Std(),
		ReloadSignal: a.ReloadSignal, OnStart: a.OnStart, OnStop: a.OnStop, OnLost: a.OnLost,
		Promote: a.Promote, Demote: a.Demote, Follow: a.Follow, Probe: probe.Command, ProbeTimeout: probe.Timeout.Std(),
		LaunchEnv: a.LaunchEnv(), Guard: c.guard, Outputs: c.outputs, StateDir: c.sockets, Survived: c.survived,
		TrustHooks: isDriven(a), // a failed disk fails a driver's probe, and must not prevent the failover
	}
}

// isDriven reports whether the hook that ends the active role is a driver's, which verifies its own effect.
func isDriven(a spec.Application) bool {
	return driver.IsCommand(a.Demote) || (len(a.Demote) == 0 && driver.IsCommand(a.OnStop))
}

// preflight implements agent.Preflight. A driver that gives no answer is no problem: its probe shows that.
func (c commands) preflight(ctx context.Context, a spec.Application, at app.Site, prepared bool) (found record.Preflight) {
	cfg := c.config(a.Expanded())
	if err := cfg.Preflight(prepared); err != nil {
		return record.Preflight{Problem: err.Error()}
	}
	action := "preflight"
	if prepared {
		action = "preflight-prepared"
	}
	switch {
	case a.Systemd != "" && os.Geteuid() != 0:
		found.Problem = "the member must run as root to control units"
	case a.OCF != "":
		if out, err := cfg.Ask(ctx, at, driver.Command("ocf", action)); err == nil {
			_ = json.Unmarshal([]byte(out), &found)
		}
	}
	return found
}

// guardsDir is where a member finds the guards that its earlier process has detached. Without a data directory, it is told from other members
// of this machine by its names, its addresses and its network namespace.
func guardsDir(cfg Config) string {
	if !cfg.InMemory {
		dir, err := filepath.Abs(cfg.DataDir) // guards have other working directories
		if err != nil {
			return ""
		}
		return filepath.Join(dir, "gendac.guards")
	}
	network, _ := os.Readlink("/proc/self/ns/net")
	who := sha256.Sum256(fmt.Appendf(nil, "%d %q", os.Geteuid(), []string{cfg.Spec.Cluster, cfg.Name, cfg.Bind, cfg.Advertise, cfg.Spec.Members[cfg.Name].Addr, network}))
	return filepath.Join(os.TempDir(), fmt.Sprintf("gendac-guards-%x", who[:12]))
}

// digestOfID stands for the id in a file, which is not for other machines to see. It is empty if there is none.
func digestOfID(file string) string {
	id, _ := os.ReadFile(file)
	if len(id) == 0 {
		return ""
	}
	sum := sha256.Sum256(append([]byte("gendac "), id...))
	return fmt.Sprintf("%x", sum[:8])
}

func vipOf(v *spec.VIP) *osproc.VIP {
	if v == nil {
		return nil
	}
	address, err := v.Prefix()
	if err != nil {
		panic(err) // the specification is validated
	}
	return &osproc.VIP{Address: address, Interface: v.Interface}
}

func checkOf(c *spec.Check) *osproc.Check {
	if c == nil {
		return nil
	}
	return &osproc.Check{Command: c.Command, Connect: c.Connect, Get: c.Get}
}

func readyOf(r *spec.Ready) *osproc.Check {
	if r == nil {
		return nil
	}
	return &osproc.Check{Command: r.Command, Connect: r.Connect, Get: r.Get}
}

func stopBy(s *spec.Stop) osproc.Stop {
	if s == nil {
		return osproc.Stop{}
	}
	return osproc.Stop{Signal: s.Signal, Command: s.Command}
}

func umaskOf(a spec.Application) *int {
	if bits, ok := a.Umask.Bits(); ok {
		return &bits
	}
	return nil
}

func limitsOf(l *spec.Limits) osproc.Limits {
	if l == nil {
		return osproc.Limits{}
	}
	return osproc.Limits{NoFile: amount(l.NoFile), NProc: amount(l.NProc), Memory: amount(l.Memory), Core: amount(l.Core)}
}

func amount[T int | spec.Size](n *T) *uint64 {
	if n == nil {
		return nil
	}
	return new(uint64(*n))
}
