//go:build process && linux

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/consultest"
	"github.com/gendac/gendac/cluster/admin"
)

// redefine replaces the applications and groups of the site's file.
func (s *site) redefine(t *testing.T, text string) {
	t.Helper()
	head, _, _ := strings.Cut(rig.Read(t, s.file), "applications:")
	s.file = write(t, head+text)
}

// says waits until a command at w1 ends with a status, and prints a text.
func (s *site) says(t *testing.T, status int, text string, args ...string) {
	t.Helper()
	ample.Await(t, fmt.Sprintf("gendac %v ends with %d and %q", args, status, text), func() (any, bool) {
		got, stdout, stderr := s.ask(t, "w1", args...)
		return []any{got, stdout, stderr}, got == status && strings.Contains(stdout+stderr, text)
	})
}

func TestAStandbyThatLacksItsProgramIsNotGreen(t *testing.T) {
	s, dirs, path := newSite(t, "safe"), map[string]string{}, os.Getenv("PATH")
	s.redefine(t, "applications: {daemon: {command: [tilld]}}\ngroups: [{name: pair, members: [a1, b1], pair: {active: [daemon]}}]\n")
	install := func(name string) { rig.Write(t, dirs[name], "tilld", "#!/bin/sh\nexec sleep 1000\n", 0o700) }
	for _, name := range []string{"a1", "b1", "w1"} {
		dirs[name] = t.TempDir()
		if name == "a1" {
			install(name)
		}
		t.Setenv("PATH", dirs[name]+":"+path)
		s.start(t, name)
	}
	const lacks = `b1 cannot start daemon: "tilld": executable file not found`
	s.says(t, exitOK, lacks, "status", "--alarms")
	s.says(t, exitRun, lacks, "doctor")
	s.says(t, exitRun, "the last member that can run pair", "ok-to-stop", "a1")
	s.says(t, exitOK, "no-candidate", "plan", "--if", "kill a1")
	install("b1")
	s.await(t, "w1", "a pair", pair("a1", "b1", "normal"))
	s.says(t, exitOK, "", "ok-to-stop", "a1")

	t.Log("a member whose file has become unusable could not start again")
	rig.Check(t, os.WriteFile(s.file, []byte("cluster: ["), 0o600))
	s.says(t, exitRun, "it could not start again", "ok-to-stop", "b1")
}

func TestAnApplyFailsIfNobodyMayBePromoted(t *testing.T) {
	t.Parallel()
	s := newSite(t, "safe")
	s.startPair(t)
	s.await(t, "w1", "a pair", pair("a1", "b1", "normal"))
	was, err := os.ReadFile(s.file)
	rig.Check(t, err)
	next := write(t, strings.Replace(string(was), "groups:\n", `  db: {command: [sleep, "1000"], probe: {command: [echo, role=stopped promotable=false reason=empty]}}
groups:
  - {name: db, members: [a1, b1], pair: {active: [db]}}
`, 1))
	status, stdout, stderr := s.ask(t, "w1", "apply", "-f", next, "--wait", "5s")
	if status == exitOK || strings.Contains(stdout, "is carried out") {
		t.Errorf("status %d:\n%s%s", status, stdout, stderr)
	}
	s.says(t, exitOK, "db: not-promotable", "status", "--alarms")
}

func TestTwentyGroupsFenceAMachineOnce(t *testing.T) {
	t.Parallel()
	rig.Need(t, "Debian's fence-agents", exec.Command("ls", "/usr/sbin/fence_dummy").Run())
	s, dir := newSite(t, "safe"), t.TempDir()
	text := "applications: {daemon: {command: [sleep, '1000']}}\ngroups:\n"
	for i := range 20 {
		text += fmt.Sprintf("  - {name: g%d, on: [a1, b1], run: [daemon], fence_required: true, fence: [/usr/sbin/fence_dummy, --action=off, '--status-file=%s/${member}']}\n", i, dir)
	}
	s.redefine(t, "timing: {election: 2s, lease: 6s, start_after: 8s, settle: 1m}\n"+text)
	rig.Write(t, dir, "a1", "on", 0o600)
	for _, name := range []string{"a1", "b1", "w1"} {
		s.start(t, name, "--no-member-guard")
	}
	allOn := func(name string) func(admin.Status) bool {
		return func(st admin.Status) bool {
			for _, g := range st.Groups {
				if g.Active != name || g.Phase != "running" {
					return false
				}
			}
			return len(st.Groups) == 20
		}
	}
	s.await(t, "w1", "all on a1", allOn("a1"))
	s.running["a1"].Kill()
	s.await(t, "w1", "all on b1", allOn("b1"))
	logs := s.running["b1"].Log.String() + s.running["w1"].Log.String()
	runs, terms := strings.Count(logs, "msg=fence "), strings.Count(logs, " to=leading ") // a new leader runs the fence again
	if power, _ := os.ReadFile(filepath.Join(dir, "a1")); string(power) != "off" || runs == 0 || runs > terms {
		t.Errorf("a1 is %q after %d runs of the fence in %d terms", power, runs, terms)
	}
}

func TestAGuardOfAnotherVersionIsRefused(t *testing.T) {
	t.Parallel()
	s := newSite(t, "safe")
	for script, want := range map[string]string{"exit 2": "it is an earlier version", "echo gendac v0.1.0": "it is gendac v0.1.0, and this program is"} {
		stale := rig.Write(t, t.TempDir(), "guard", "#!/bin/sh\n"+script+"\n", 0o700)
		out, err := exec.Command(binary, "node", "-f", s.file, "--name", "a1", "--admin", rig.Addr(t), "--memory", "--guard", stale).CombinedOutput()
		if err == nil || !strings.Contains(string(out), want) {
			t.Errorf("%s: %v: %s", script, err, out)
		}
	}
}

func TestAMemberWithItsStateStartsWhileConsulIsDown(t *testing.T) {
	t.Parallel()
	s, agent, dir := newSite(t, "safe"), consultest.Start(t), t.TempDir()
	start := func(name string) {
		s.start(t, name, "--memory=false", "--data", filepath.Join(dir, name), "--discovery", "consul", "--consul", agent.Addr())
	}
	for _, name := range []string{"a1", "b1", "w1"} {
		start(name)
	}
	s.await(t, "b1", "a pair", pair("a1", "b1", "normal"))
	agent.Kill()
	s.running["b1"].Signal(syscall.SIGTERM)
	_ = s.running["b1"].Wait()
	start("b1")
	s.await(t, "b1", "a pair again", pair("a1", "b1", "normal"))
	rig.Check(t, agent.Restart())
	ample.Until(t, "b1 has joined Consul", func() bool { return !strings.Contains(s.must(t, "b1", "status", "--alarms"), "discovery:") })
}
