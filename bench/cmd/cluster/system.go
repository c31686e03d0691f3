package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/gendac/gendac/bench/rig/consultest"
	"github.com/gendac/gendac/bench/rig/porttest"
)

// A system is what keeps units running: gendac, or a peer that it is compared with. Its members are processes that write
// records on stdout, obey words on stdin, leave in order on SIGTERM, and end when stdin does.
type system interface {
	name() string                              // with its version
	prepare(ctx context.Context, o size) error // starts what the members need besides themselves
	command(member int) (*exec.Cmd, error)     // may be called again for a member that has ended
	beside() []*os.Process                     // what prepare started and the members need: its processor time counts too
	close()                                    // ends what prepare started
}

// A tuning says whether a peer notices a silent member as soon as it can, or has its defaults. It ends the peer's name.
type tuning string

const untuned tuning = " with defaults"

// A size is what a system is to run, and where it may keep files.
type size struct {
	options
	discovery string
	members   int // the number of processes, servers included
	units     int
	dir       string
}

// open says whether the members are of an open type.
func (s size) open() bool { return s.discovery == throughConsul }

// memberNames are m1 to mN.
func memberNames(n int) []string {
	var names []string
	for i := range n {
		names = append(names, fmt.Sprintf("m%d", i+1))
	}
	return names
}

// gendac runs this very binary as its members.
type gendac struct {
	names []string
	file  string
	data  string // directory of the members' state; empty: in memory
	size  size
	wires wires // nil: loopback

	agent *consultest.Agent // nil: the members are named
	addrs map[string]string // by name
}

// gendacName is how results name it.
const gendacName = "gendac"

func (g *gendac) name() string {
	if g.size.open() && len(g.size.discoveries) > 1 {
		return gendacName + " through Consul"
	}
	return gendacName
}

func (g *gendac) prepare(_ context.Context, s size) error {
	g.size = s
	g.names, g.file = memberNames(s.members), filepath.Join(s.dir, "cluster.yaml")
	if s.disk || s.faults[causeStall] > 0 {
		g.data = s.dir
	}
	addrs, err := g.addresses(s.needsWires())
	if err == nil && s.shaped() {
		err = g.wires.Shape(s.rtt, s.bandwidth)
	}
	if err != nil {
		return err
	}
	what, err := specOf(addrs, g.names[:s.workers()], s.units, s.mix, s.failover)
	if err != nil {
		return err
	}
	if g.addrs = addrs; s.open() {
		if err := s.replaceNames(what); err != nil {
			return err
		}
		if err := g.launchAgent(); err != nil {
			return err
		}
	}
	text, err := json.Marshal(what) // which is YAML too
	if err != nil {
		return err
	}
	return os.WriteFile(g.file, text, 0o600)
}

func (g *gendac) launchAgent() error {
	binary, err := consultest.Find()
	if err == nil {
		g.agent, err = consultest.Launch(binary)
	}
	return err
}

// rename gives the next process of a member a name and an address that no process has had. The name still begins with the member's.
func (g *gendac) rename(member int) (err error) {
	g.names[member] = fmt.Sprintf("m%d-%d", member+1, len(g.addrs))
	g.addrs[g.names[member]], err = porttest.Addr()
	return err
}

func (g *gendac) command(member int) (*exec.Cmd, error) {
	profile := filepath.Join(g.size.profile, fmt.Sprintf("%s-%d.pprof", g.names[member], g.size.units))
	cmd, err := selfAs("member", "-name", g.names[member], "-spec", g.file, "-profile", profile,
		fmt.Sprint("-actors=", g.size.actors), fmt.Sprint("-callers=", g.size.callers))
	if err == nil && g.data != "" {
		cmd.Args = append(cmd.Args, "-data", filepath.Join(g.data, g.names[member]), fmt.Sprint("-stalls=", g.size.faults[causeStall] > 0))
	}
	if err == nil && g.agent != nil {
		cmd.Args = append(cmd.Args, "-consul", g.agent.Addr(), "-bind", g.addrs[g.names[member]], "-type", g.size.typeOf(member), "-workers", fmt.Sprint(g.size.workers()))
	}
	if err == nil && g.wires != nil {
		argv := g.wires.Command(g.names[member], cmd.Args...)
		cmd = exec.Command(argv[0], argv[1:]...)
	}
	if err == nil {
		cmd.Env = append(os.Environ(), "GENDAC_SECRET="+g.size.secretText())
	}
	return cmd, err
}

var secretOfRun = rand.Text()

func (o options) secretText() string {
	if o.secret {
		return secretOfRun
	}
	return ""
}

// addresses are on loopback, or in a network that can be cut.
func (g *gendac) addresses(canBeCut bool) (addrs map[string]string, err error) {
	addrs = map[string]string{}
	if canBeCut {
		if g.wires, err = newWires(g.names); err != nil {
			return nil, err
		}
	}
	for _, name := range g.names {
		if g.wires != nil {
			addrs[name] = g.wires.Addr(name)
		} else if addrs[name], err = porttest.Addr(); err != nil {
			return nil, err
		}
	}
	return addrs, nil
}

// wires are a network that can be cut: *netnstest.Network.
type wires interface {
	Addr(member string) string
	Command(member string, argv ...string) []string
	Isolate(member string) error
	Inbound(member string) error
	Shape(rtt time.Duration, bitsPerSecond int64) error
	Heal() error
	Close() error
}

func (g *gendac) beside() []*os.Process { return nil }

func (g *gendac) close() {
	if g.agent != nil {
		g.agent.Stop()
		g.agent = nil
	}
	if g.wires != nil {
		_ = g.wires.Close() // what is left is removed by the next run
		g.wires = nil
	}
}

func selfAs(args ...string) (*exec.Cmd, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", strings.Join(args[:1], ""), err)
	}
	return exec.Command(self, args...), nil
}
