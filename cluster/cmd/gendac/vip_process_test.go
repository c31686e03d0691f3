//go:build process && linux

package main

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/netnstest"
	"github.com/gendac/gendac/bench/rig/noderig"
	"github.com/gendac/gendac/cluster/admin"
)

// A segment is a cluster whose members are machines at one switch. They run as nobody, and only their guards may change addresses.
type segment struct {
	site
	*netnstest.Network
	dir string
}

func newSegment(t *testing.T, applications string) *segment {
	t.Helper()
	names := []string{"a1", "b1", "w1"}
	n := rig.Network(t, names...)
	rig.Check(t, n.Segment())
	s := &segment{site: site{running: map[string]*noderig.Member{}}, Network: n, dir: t.TempDir()}
	rig.Run(t, "cp", binary, filepath.Join(s.dir, "gendac")) // nobody can get to where these are
	rig.Run(t, "cp", binary, filepath.Join(s.dir, "guard"))
	rig.Run(t, "cp", rig.Self().Path, filepath.Join(s.dir, "answer"))
	rig.Run(t, "setcap", "cap_net_admin,cap_net_raw+ep", filepath.Join(s.dir, "guard"))
	rig.Run(t, "chmod", "755", filepath.Dir(s.dir))
	rig.Run(t, "chmod", "777", s.dir)
	text := fmt.Sprintf("cluster: demo\nmembers: {a1: {addr: %q}, b1: {addr: %q}, w1: {addr: %q, witness: true}}\n%s",
		n.Addr("a1"), n.Addr("b1"), n.Addr("w1"), applications)
	s.file = rig.Write(t, s.dir, "cluster.yaml", text, 0o644)
	return s
}

func (s *segment) start(t *testing.T, names ...string) {
	t.Helper()
	for _, name := range names {
		socket := "unix:" + filepath.Join(s.dir, name+".sock")
		argv := s.Command(name, "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", filepath.Join(s.dir, "gendac"),
			"node", "-f", s.file, "--name", name, "--admin", socket, "--memory", "--guard", filepath.Join(s.dir, "guard"))
		cmd := exec.Command(argv[0], argv[1:]...)
		cmd.Dir, cmd.Env = s.dir, append(cmd.Environ(), rig.SecretVariable)
		s.running[name] = &noderig.Member{Process: rig.Start(t, cmd), Admin: socket}
	}
}

// has says whether a member's machine has an address.
func (s *segment) has(t *testing.T, name, address string) bool {
	t.Helper()
	return strings.Contains(rig.Run(t, s.Command(name, "ip", "-o", "addr", "show", "dev", netnstest.SegmentDevice)...), " "+address+"/")
}

// standsBy says that a member is the standby of an active one.
func standsBy(name string) func(admin.Status) bool {
	return func(s admin.Status) bool { return s.Leader != "" && runsAs(s, "web/web", name, "standby") }
}

func TestAnAddressIsOnOneMachineAtATime(t *testing.T) {
	s := newSegment(t, fmt.Sprintf(`applications:
  web: {command: [%[1]q, answer, "10.77.0.7:8080"], vip: {address: 10.77.0.7/24}}
  web6: {command: [%[1]q, answer, "[fd77::7]:8080"], vip: {address: "fd77::7/64", interface: lan}}
groups:
  - {name: web, members: [a1, b1], pair: {active: [web, web6]}}
`, "./answer"))
	s.start(t, "a1", "b1", "w1")
	c := newClient(t, s.Network, "10.77.0.7:8080", "[fd77::7]:8080")
	c.await(t, "a1")
	s.await(t, "w1", "b1 standing by", standsBy("b1"))

	s.running["a1"].Pause()
	t.Logf("a1 paused: nobody answered for %v", c.await(t, "b1"))
	s.running["a1"].Signal(syscall.SIGCONT)
	s.await(t, "w1", "a1 standing by", standsBy("a1"))

	s.must(t, "w1", "switchover", "web")
	t.Logf("switchover: nobody answered for %v", c.await(t, "a1"))
	s.await(t, "w1", "b1 standing by", standsBy("b1"))

	s.running["a1"].Kill()
	t.Logf("a1 killed: nobody answered for %v", c.await(t, "b1"))

	c.mu.Lock()
	for at, members := range c.reached {
		if !slices.Equal(members, []string{"a1", "b1", "a1", "b1"}) {
			t.Errorf("at %s answered %v", at, members)
		}
	}
	if len(c.both) > 0 {
		t.Errorf("%d times two machines had the address at once", len(c.both))
	}
	c.mu.Unlock()

	s.killAll(t, "b1")
	s.judgeIsAwake(t, c)
}

// killAll kills a member and its guards at once, and waits until the kernel has taken the addresses away.
func (s *segment) killAll(t *testing.T, name string) {
	t.Helper()
	guards := s.running[name].Children()
	if len(guards) == 0 {
		t.Fatalf("%s has no guards", name)
	}
	s.running[name].Signal(syscall.SIGKILL)
	for _, pid := range guards {
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
	began := time.Now()
	for _, address := range []string{"10.77.0.7", "fd77::7"} {
		left := rig.Patience{Within: 10*time.Second - time.Since(began), Every: 10 * time.Millisecond}
		left.Until(t, address+" goes when member and guard are dead", func() bool { return !s.has(t, name, address) })
		t.Logf("%s was taken away by the kernel %v after member and guard were killed", address, time.Since(began))
	}
}

// judgeIsAwake gives two machines the address, which the client has to notice.
func (s *segment) judgeIsAwake(t *testing.T, c *client) {
	t.Helper()
	for _, name := range []string{"a1", "b1"} {
		rig.Run(t, s.Command(name, "ip", "addr", "add", "10.77.0.7/24", "dev", netnstest.SegmentDevice)...)
	}
	rig.Patience{Within: 10 * time.Second, Every: 5 * time.Millisecond}.Until(t, "the client notices two machines with the address", func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return len(c.both) > 0
	})
}
