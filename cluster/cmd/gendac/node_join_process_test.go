//go:build process

package main

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
)

// join starts a member without a file.
func (s *site) join(t *testing.T, name, data string, flags ...string) {
	t.Helper()
	p := &process{admin: closed(t)}
	args := []string{"node", "--cluster", "demo", "--name", name, "--admin", p.admin, "--data", filepath.Join(data, name)}
	p.Cmd = exec.Command(binary, append(args, flags...)...)
	p.Stderr = &p.log
	if err := p.Start(); err != nil {
		t.Fatal(err)
	}
	s.running[name] = p
}

// TestMembersJoinByTheNameOfTheirCluster: b1 and w1 are told the address of a1, and wait for it. a1 has the file. Then all three are
// killed, and the file is gone. They start again, told only to which cluster they belong.
func TestMembersJoinByTheNameOfTheirCluster(t *testing.T) {
	t.Parallel()
	s, data := newSite(t, "fast"), t.TempDir()
	s.join(t, "b1", data, "--join", s.addrs["a1"])
	s.join(t, "w1", data, "--join", s.addrs["a1"]+","+s.addrs["b1"])
	a1 := &process{admin: closed(t)}
	a1.Cmd = exec.Command(binary, "node", "-f", s.file, "--name", "a1", "--admin", a1.admin, "--data", filepath.Join(data, "a1"))
	a1.Stderr = &a1.log
	if err := a1.Start(); err != nil {
		t.Fatal(err)
	}
	s.running["a1"] = a1
	s.await(t, "w1", "a1 active, normal", pair("a1", "b1", "normal"))
	s.acts(t, "the first process", "normal ")
	first := s.foundEpoch(t)

	for name, p := range s.running {
		for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(10 * time.Millisecond) {
			if _, err := os.Stat(filepath.Join(data, name, "gendac.specification")); err == nil {
				break
			}
			if time.Now().After(deadline) {
				t.Fatalf("%s keeps no specification", name)
			}
		}
		_ = p.Process.Kill()
		_ = p.Wait() // killed
	}
	if err := os.Remove(s.file); err != nil {
		t.Fatal(err)
	}
	for name := range s.addrs {
		s.join(t, name, data)
	}
	s.await(t, "w1", "running again", func(st admin.Status) bool {
		g, _ := st.Group("pair")
		return g.Phase == "running" && len(g.Standby) == 1 && g.Epoch > uint64(first)
	})
}

// TestAMemberThatWaitsForASpecificationCanBeStopped: it has said what it waits for, and ends in order.
func TestAMemberThatWaitsForASpecificationCanBeStopped(t *testing.T) {
	s := newSite(t, "fast")
	cmd := exec.Command(binary, "node", "--cluster", "demo", "--name", "b1", "--join", s.addrs["a1"], "--memory")
	log, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = cmd.Process.Kill() }() // if the test fails before its end
	read := bufio.NewScanner(log)
	for read.Scan() && !strings.Contains(read.Text(), "waits for a member that tells the specification") {
	}
	if !strings.Contains(read.Text(), s.addrs["a1"]+": ") || !strings.Contains(read.Text(), "refused") {
		t.Errorf("it does not say what is wrong: %q", read.Text())
	}
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Errorf("after SIGTERM: %v", err)
	}
}
