//go:build process

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/noderig"
	"github.com/gendac/gendac/cluster/admin"
)

// join starts a member without a file.
func (s *site) join(t *testing.T, name, data string, flags ...string) {
	t.Helper()
	s.running[name] = noderig.Start(t, name, append([]string{"--cluster", "demo", "--data", filepath.Join(data, name)}, flags...)...)
}

// TestMembersJoinByTheNameOfTheirCluster: b1 and w1 are told the address of a1, and wait for it. a1 has the file. Then all three are
// killed, and the file is gone. They start again, told only to which cluster they belong.
func TestMembersJoinByTheNameOfTheirCluster(t *testing.T) {
	t.Parallel()
	s, data := newSite(t, "fast"), t.TempDir()
	s.join(t, "b1", data, "--join", s.addrs["a1"])
	s.join(t, "w1", data, "--join", s.addrs["a1"]+","+s.addrs["b1"])
	s.running["a1"] = noderig.Start(t, "a1", "-f", s.file, "--data", filepath.Join(data, "a1"))
	s.await(t, "w1", "a1 active, normal", pair("a1", "b1", "normal"))
	_, first := s.acts(t, "the first process", "normal ")

	for name, p := range s.running {
		usual.Succeeds(t, name+" keeps the specification", func() error {
			_, err := os.Stat(filepath.Join(data, name, "gendac.specification"))
			return err
		})
		p.Kill()
	}
	rig.Check(t, os.Remove(s.file))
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
	cmd := rig.Start(t, exec.Command(binary, "node", "--cluster", "demo", "--name", "b1", "--join", s.addrs["a1"], "--memory"))
	waiting := regexp.MustCompile(`.*waits for a member to send the specification.*\n`)
	ample.Until(t, "it waits", func() bool { return waiting.MatchString(cmd.Log.String()) })
	if line := waiting.FindString(cmd.Log.String()); !strings.Contains(line, s.addrs["a1"]+": ") || !strings.Contains(line, "refused") {
		t.Errorf("it does not say what is wrong: %q", line)
	}
	cmd.Signal(syscall.SIGTERM)
	if err := cmd.Wait(); err != nil {
		t.Errorf("after SIGTERM: %v", err)
	}
}
