package main

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// guardWord is the hidden subcommand that watches over one application process and ends it when the member dies.
const guardWord = "guard"

// processes makes applications of commands and addresses. An application of the specification that has neither is an error. Guard is the
// program of the guards; empty: this one.
func processes(cfg node.Config, guard string) (func(spec.Application) func() app.App, error) {
	if err := cfg.Spec.Registered(func(string) bool { return false }); err != nil {
		return nil, err
	}
	if guard == "" {
		self, err := os.Executable()
		if err != nil {
			return nil, fmt.Errorf("node: own executable: %w", err)
		}
		guard = self
	} else if _, err := exec.LookPath(guard); err != nil {
		return nil, usage("node: --guard %q: %w", guard, err)
	}
	outputs, sockets := cfg.Outputs, guardsDir(cfg)
	return func(a spec.Application) func() app.App {
		probe := cmp.Or(a.Probe, &spec.Probe{})
		return osproc.App(osproc.Config{
			VIP: vip(a.VIP), Outputs: outputs, EnvFiles: a.EnvFiles, LaunchEnv: a.LaunchEnv(),
			Command: a.Command, Dir: a.Dir, Env: a.Env, EnvFrom: a.EnvFrom, User: a.User, Umask: umask(a), Limits: limits(a.Limits),
			StopTimeout: a.StopTimeout.Std(), Guard: []string{guard, guardWord}, Check: check(a.Check), ReloadSignal: a.ReloadSignal, OnStart: a.OnStart, OnStop: a.OnStop, OnLost: a.OnLost, Ready: ready(a.Ready), Stop: stopBy(a.Stop),
			Promote: a.Promote, Demote: a.Demote, Follow: a.Follow, Probe: probe.Command, ProbeTimeout: probe.Timeout.Std(), StateDir: sockets,
		})
	}, nil
}

// guardsDir is where a member finds the guards that its earlier process has detached. Without a data directory, it is told from other members
// of this machine by its names, its addresses and its network namespace.
func guardsDir(cfg node.Config) string {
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

func vip(v *spec.VIP) *osproc.VIP {
	if v == nil {
		return nil
	}
	address, err := v.Prefix()
	if err != nil {
		panic(err) // the specification is validated
	}
	return &osproc.VIP{Address: address, Interface: v.Interface}
}

func check(c *spec.Check) *osproc.Check {
	if c == nil {
		return nil
	}
	return &osproc.Check{Command: c.Command, Connect: c.Connect, Get: c.Get}
}

func ready(r *spec.Ready) *osproc.Check {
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

func umask(a spec.Application) *int {
	if bits, ok := a.Umask.Bits(); ok {
		return &bits
	}
	return nil
}

func limits(l *spec.Limits) osproc.Limits {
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

// guard runs the hidden subcommand, if that is what args ask for. It is not a cobra command: its arguments belong to
// somebody else and must not be parsed.
func guard(args []string) (status int, ok bool) {
	if len(args) == 0 || args[0] != guardWord {
		return 0, false
	}
	return osproc.GuardMain(args[1:], os.Stdin), true
}
