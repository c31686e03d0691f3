//go:build process && linux

package compat

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/netnstest"
	"github.com/gendac/gendac/cluster/admin"
)

var names = []string{"a", "b", "c"}

// application holds a file lock while it runs, so the kernel judges overlaps. It appends each start to the file starts.
const application = `
applications:
  service:
    command: [sh, -c, 'exec 9>lock; flock -n 9 || echo overlap >>starts; echo $GENDAC_MEMBER $GENDAC_EPOCH >>starts; exec sleep 3600']
`

// A cluster is three members in one directory.
type cluster struct {
	t       *testing.T
	dir     string
	admin   map[string]string
	release map[string]string
	running map[string]*rig.Process
	started []*rig.Process
	// programs has, by release, what runs a member in place of "gendac node".
	programs map[string]string
	flags    map[string][]string // further ones, by member
	network  *netnstest.Network  // nil: loopback
}

func newCluster(t *testing.T) *cluster {
	c := &cluster{t: t, dir: t.TempDir(), admin: map[string]string{}, release: map[string]string{}, running: map[string]*rig.Process{}}
	for _, name := range names {
		c.admin[name] = rig.Addr(t)
	}
	c.write("starts", "")
	return c
}

func (c *cluster) write(name, text string) { rig.Write(c.t, c.dir, name, text, 0o600) }

func (c *cluster) start(release string, members ...string) {
	for _, name := range members {
		line := []string{c.programs[release]}
		if c.programs == nil {
			line = []string{gendac(c.t, release), "node"}
		}
		line = append(line, "-f", "cluster.yaml", "--name", name, "--data", name, "--admin", c.admin[name])
		if line = append(line, c.flags[name]...); c.network != nil {
			line = c.network.Command(name, line...)
		}
		p := rig.Start(c.t, command(c.t, c.dir, line[0], line[1:]...))
		c.running[name], c.release[name], c.started = p, release, append(c.started, p)
	}
}

func (c *cluster) stop(signal syscall.Signal, members ...string) {
	c.t.Helper()
	for _, name := range members {
		c.running[name].Signal(signal)
		if err := c.running[name].Wait(); signal != syscall.SIGKILL {
			rig.Check(c.t, err)
		}
		delete(c.running, name)
	}
}

// ask runs the command line of a release against a member, and requires an exit status.
func (c *cluster) ask(release, member, line string, status int) string {
	c.t.Helper()
	cmd := c.client(release, member, line)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != status {
		c.t.Fatalf("gendac of %s at %s: %s: %v, want status %d\n%s", release, member, line, err, status, out)
	}
	return string(out)
}

func (c *cluster) client(release, member, line string) *exec.Cmd {
	return command(c.t, c.dir, gendac(c.t, release), append(strings.Fields(line), "--admin", c.admin[member])...)
}

type status = admin.Status

func (c *cluster) status(member string) (s status, err error) {
	if c.release[member] != first {
		return admin.Client{Addr: c.admin[member]}.Status(c.t.Context())
	}
	out, err := c.client(first, member, "status --json").Output()
	if err == nil {
		err = json.Unmarshal(out, &s)
	}
	return s, err
}

func (c *cluster) await(member, what string, holds func(status) bool) {
	c.t.Helper()
	rig.Patience{Within: patience, Every: 50 * time.Millisecond}.Await(c.t, member+" sees "+what, func() (any, bool) {
		s, err := c.status(member)
		return []any{err, s, rig.Read(c.t, c.dir, "starts")}, err == nil && holds(s)
	})
}

// settled waits until each running member holds a lease and sees the others, a standby, and an active above an epoch that really runs.
func (c *cluster) settled(above uint64) (active string, epoch uint64) {
	c.t.Helper()
	for member := range c.running {
		c.await(member, fmt.Sprint("a running pair above epoch ", above), func(s status) bool {
			if s.Leader == "" || s.Lease == 0 || len(s.Groups) == 0 {
				return false
			}
			for _, m := range s.Members {
				if (m.State == "up") != (c.running[m.Name] != nil) {
					return false
				}
			}
			active, epoch = s.Groups[0].Active, s.Groups[0].Epoch
			return epoch > above && s.Groups[0].Phase == "running" && strings.Contains(fmt.Sprint(s.Instances), "standby running") &&
				strings.HasSuffix(rig.Read(c.t, c.dir, "starts"), fmt.Sprintln(active, epoch))
		})
	}
	return active, epoch
}

// judge fails for an overlap, an epoch that did not rise, or a record that a member could not read. It returns the last epoch.
func (c *cluster) judge() (last uint64) {
	c.t.Helper()
	starts := rig.Read(c.t, c.dir, "starts")
	for line := range strings.Lines(starts) {
		var member string
		var epoch uint64
		if _, err := fmt.Sscan(line, &member, &epoch); err != nil || epoch <= last {
			c.t.Fatalf("%q among the starts:\n%s", line, starts)
		}
		last = epoch
	}
	for _, p := range c.started {
		for line := range strings.Lines(p.Log.String()) {
			if strings.Contains(line, "not readable") {
				c.t.Errorf("%s: %s", p, line)
			}
		}
	}
	return last
}
