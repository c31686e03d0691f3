//go:build process && linux

package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/netnstest"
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
	n, err := netnstest.New(names...)
	if errors.Is(err, netnstest.ErrNotPermitted) && os.Getenv("CI") != "true" {
		t.Skip(err)
	}
	if err == nil {
		t.Cleanup(func() { _ = n.Close() })
		err = n.Segment()
	}
	if err != nil {
		t.Fatal(err)
	}
	s := &segment{site: site{running: map[string]*process{}}, Network: n, dir: t.TempDir()}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for _, command := range [][]string{ // nobody can get to where these are
		{"cp", binary, filepath.Join(s.dir, "gendac")},
		{"cp", binary, filepath.Join(s.dir, "guard")},
		{"cp", self, filepath.Join(s.dir, "answer")},
		{"setcap", "cap_net_admin,cap_net_raw+ep", filepath.Join(s.dir, "guard")},
		{"chmod", "755", filepath.Dir(s.dir)},
		{"chmod", "777", s.dir},
	} {
		if out, err := exec.Command(command[0], command[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%q: %v %s", command, err, out)
		}
	}
	s.file = filepath.Join(s.dir, "cluster.yaml")
	text := fmt.Sprintf("cluster: demo\nmembers: {a1: {addr: %q}, b1: {addr: %q}, w1: {addr: %q, witness: true}}\n%s",
		n.Addr("a1"), n.Addr("b1"), n.Addr("w1"), applications)
	if err := os.WriteFile(s.file, []byte(text), 0o644); err != nil { //nolint:gosec // nobody reads it
		t.Fatal(err)
	}
	t.Cleanup(func() {
		for name, p := range s.running {
			s.kill(name)
			if t.Failed() {
				t.Logf("%s:\n%s", name, p.log.String())
			}
		}
	})
	return s
}

func (s *segment) start(t *testing.T, names ...string) {
	t.Helper()
	for _, name := range names {
		p := &process{admin: "unix:" + filepath.Join(s.dir, name+".sock")}
		argv := s.Command(name, "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", filepath.Join(s.dir, "gendac"),
			"node", "-f", s.file, "--name", name, "--admin", p.admin, "--memory", "--guard", filepath.Join(s.dir, "guard"))
		p.Cmd = exec.Command(argv[0], argv[1:]...)
		p.Dir, p.Stderr = s.dir, &p.log
		if err := p.Start(); err != nil {
			t.Fatal(err)
		}
		s.running[name] = p
	}
}

func (s *segment) kill(name string) {
	_ = s.running[name].Process.Kill()
	_ = s.running[name].Wait()
}

func (s *site) switchOver(t *testing.T, unit string) {
	t.Helper()
	if status, _, stderr := gendac(t, "switchover", unit, "--admin", s.running["w1"].admin); status != exitOK {
		t.Fatal(stderr)
	}
}

func (s *site) signal(t *testing.T, name string, signal syscall.Signal) {
	t.Helper()
	if err := s.running[name].Process.Signal(signal); err != nil {
		t.Fatal(err)
	}
}

// has says whether a member's machine has an address.
func (s *segment) has(t *testing.T, name, address string) bool {
	t.Helper()
	argv := s.Command(name, "ip", "-o", "addr", "show", "dev", netnstest.SegmentDevice)
	out, err := exec.Command(argv[0], argv[1:]...).Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.Contains(string(out), " "+address+"/")
}

// guards returns the process ids of a member's guards.
func (s *segment) guards(t *testing.T, name string) (pids []int) {
	t.Helper()
	out, err := exec.Command("pgrep", "-P", strconv.Itoa(s.running[name].Process.Pid)).Output()
	if err != nil {
		t.Fatal(err)
	}
	for field := range strings.FieldsSeq(string(out)) {
		pid, err := strconv.Atoi(field)
		if err != nil {
			t.Fatal(err)
		}
		pids = append(pids, pid)
	}
	return pids
}

// standsBy says that a member is the standby of an active one.
func standsBy(name string) func(admin.Status) bool {
	return func(s admin.Status) bool {
		i, _ := s.Instance("web/web", name)
		return s.Leader != "" && i.Role == "standby" && i.Phase == "running"
	}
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

	s.signal(t, "a1", syscall.SIGSTOP)
	t.Logf("a1 paused: nobody answered for %v", c.await(t, "b1"))
	s.signal(t, "a1", syscall.SIGCONT)
	s.await(t, "w1", "a1 standing by", standsBy("a1"))

	s.switchOver(t, "web")
	t.Logf("switchover: nobody answered for %v", c.await(t, "a1"))
	s.await(t, "w1", "b1 standing by", standsBy("b1"))

	s.kill("a1")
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
	guards := s.guards(t, name)
	s.signal(t, name, syscall.SIGKILL)
	for _, pid := range guards {
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
	began := time.Now()
	for _, address := range []string{"10.77.0.7", "fd77::7"} {
		for s.has(t, name, address) {
			if time.Since(began) > 10*time.Second {
				t.Fatalf("nobody takes %s away when member and guard are dead", address)
			}
			time.Sleep(10 * time.Millisecond)
		}
		t.Logf("%s was taken away by the kernel %v after member and guard were killed", address, time.Since(began))
	}
}

// judgeIsAwake gives two machines the address, which the client has to notice.
func (s *segment) judgeIsAwake(t *testing.T, c *client) {
	t.Helper()
	for _, name := range []string{"a1", "b1"} {
		argv := s.Command(name, "ip", "addr", "add", "10.77.0.7/24", "dev", netnstest.SegmentDevice)
		if out, err := exec.Command(argv[0], argv[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%v %s", err, out)
		}
	}
	for deadline := time.Now().Add(10 * time.Second); ; time.Sleep(5 * time.Millisecond) {
		c.mu.Lock()
		noticed := len(c.both) > 0
		c.mu.Unlock()
		if noticed {
			return
		}
		if time.Now().After(deadline) {
			t.Fatal("two machines have the address, and the client does not notice")
		}
	}
}
