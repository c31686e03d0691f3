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
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/member/consul/consultest"
)

// redefine replaces the applications and groups of the site's file.
func (s *site) redefine(t *testing.T, text string) {
	t.Helper()
	head, _, _ := strings.Cut(rig.Read(t, s.file), "applications:")
	writeProgram(t, s.file, head+text)
}

func writeProgram(t *testing.T, path, text string) {
	t.Helper()
	rig.Check(t, os.WriteFile(path, []byte(text), 0o700))
}

// says waits until a command at w1 ends with a status, and prints a text.
func (s *site) says(t *testing.T, status int, text string, args ...string) {
	t.Helper()
	ample.Await(t, fmt.Sprintf("gendac %v ends with %d and %q", args, status, text), func() (any, bool) {
		got, stdout, stderr := gendac(t, append(args, "--admin", s.running["w1"].Admin)...)
		return []any{got, stdout, stderr}, got == status && strings.Contains(stdout+stderr, text)
	})
}

func TestAStandbyThatLacksItsProgramIsNotGreen(t *testing.T) {
	s, dirs, path := newSite(t, "safe"), map[string]string{}, os.Getenv("PATH")
	s.redefine(t, "applications: {daemon: {command: [tilld]}}\ngroups: [{name: pair, members: [a1, b1], pair: {active: [daemon]}}]\n")
	install := func(name string) { writeProgram(t, filepath.Join(dirs[name], "tilld"), "#!/bin/sh\nexec sleep 1000\n") }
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
	writeProgram(t, s.file, "cluster: [")
	s.says(t, exitRun, "it could not start again", "ok-to-stop", "b1")
}

func TestAnApplyFailsIfNobodyMayBePromoted(t *testing.T) {
	t.Parallel()
	s := newSite(t, "safe")
	s.startPair(t)
	s.await(t, "w1", "a pair", pair("a1", "b1", "normal"))
	was, err := os.ReadFile(s.file)
	if err != nil {
		t.Fatal(err)
	}
	next := write(t, strings.Replace(string(was), "groups:\n", `  db: {command: [sleep, "1000"], probe: {command: [echo, role=stopped promotable=false reason=empty]}}
groups:
  - {name: db, members: [a1, b1], pair: {active: [db]}}
`, 1))
	status, stdout, stderr := gendac(t, "apply", "-f", next, "--wait", "5s", "--admin", s.running["w1"].Admin)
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
	writeProgram(t, filepath.Join(dir, "a1"), "on")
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
	runs := strings.Count(s.running["b1"].Log.String()+s.running["w1"].Log.String(), "msg=fence ")
	if power, _ := os.ReadFile(filepath.Join(dir, "a1")); string(power) != "off" || runs != 1 {
		t.Errorf("a1 is %q after %d runs of the fence", power, runs)
	}
}

func TestAGuardOfAnotherVersionIsRefused(t *testing.T) {
	t.Parallel()
	s, stale := newSite(t, "safe"), filepath.Join(t.TempDir(), "guard")
	for script, want := range map[string]string{"exit 2": "it is an earlier version", "echo gendac v0.1.0": "it is gendac v0.1.0, and this program is"} {
		writeProgram(t, stale, "#!/bin/sh\n"+script+"\n")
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
	if err := agent.Restart(); err != nil {
		t.Fatal(err)
	}
	for end := time.Now().Add(time.Minute); strings.Contains(s.must(t, "b1", "status", "--alarms"), "discovery:"); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("b1 has not joined Consul")
		}
	}
}
