//go:build orchestrators && linux

package orchestrators

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// play runs each scene as a subtest, until one fails.
func (j nomadJob) play(t *testing.T) {
	for _, scene := range []struct {
		name string
		play func(*testing.T)
	}{
		{"nothing new", j.playNothingNew},
		{"second hangs", func(t *testing.T) { j.playSecondFails(t, "exec sleep 1000") }},
		{"second ends", func(t *testing.T) { j.playSecondFails(t, "exit 1") }},
		{"interrupted", j.playInterrupted},
		{"reverted by hand", j.playRevertByHand},
		{"client dies", func(scene *testing.T) { j.playClientDies(scene, t) }},
		{"updates", j.playUpdates},
	} {
		if !t.Run(scene.name, func(t *testing.T) {
			j.awaitReady(t)
			j.watchMajority(t)
			scene.play(t)
			j.awaitReady(t)
			await(t, `^\[(\{eligible\} ?)+\]$`, nomadGet[[]struct{ SchedulingEligibility string }]("nodes"))
		}) {
			t.Fatal(output("nomad", "job", "status", j.name)())
		}
	}
}

// running returns the process ids of the voters whose environment has a text.
func (j nomadJob) running(text string) (pids []string) {
	isVoter := regexp.MustCompile(`^\S*gendac node .*` + j.voters)
	dirs, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range dirs {
		if line, _ := os.ReadFile(dir + "/cmdline"); isVoter.MatchString(strings.ReplaceAll(string(line), "\x00", " ")) {
			if environment, _ := os.ReadFile(dir + "/environ"); strings.Contains(string(environment), text) {
				pids = append(pids, filepath.Base(dir))
			}
		}
	}
	return pids
}

// watchMajority fails the test if two voters are gone within a second.
func (j nomadJob) watchMajority(t *testing.T) {
	done := make(chan struct{})
	t.Cleanup(func() { <-done })
	go func() {
		defer close(done)
		for former := j.running(""); t.Context().Err() == nil; time.Sleep(time.Second) {
			present := j.running("")
			if lasting := slices.DeleteFunc(former, func(pid string) bool { return !slices.Contains(present, pid) }); len(lasting) < 2 {
				t.Errorf("only the voters %v run\n%s", lasting, output("nomad", "job", "allocs", j.name)())
				return
			}
			former = present
		}
	}()
}

// startScript starts update.sh, which has ten minutes.
func (j nomadJob) startScript(t *testing.T, args ...string) *exec.Cmd {
	cmd := exec.Command("timeout", append([]string{"600", "sh", "update.sh", j.name}, args...)...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stdout
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Process.Signal(syscall.SIGTERM) })
	return cmd
}

func wantExit(t *testing.T, want int, script *exec.Cmd) {
	t.Helper()
	if err := script.Wait(); script.ProcessState.ExitCode() != want {
		t.Fatalf("the script has ended with %v, want status %d", err, want)
	}
}

func interrupt(t *testing.T, script *exec.Cmd) {
	must(t, script.Process.Signal(syscall.SIGTERM))
	_ = script.Wait()
}

// startRelease rolls out a program that has the test's name in its environment. Each voter but the first runs a shell command before it.
func (j nomadJob) startRelease(t *testing.T, command string) *exec.Cmd {
	program, err := filepath.Abs(filepath.Base(t.Name()))
	must(t, err)
	must(t, os.WriteFile(program, fmt.Appendf(nil, `#!/bin/sh
if [ "$NOMAD_GROUP_NAME" != worker ]; then
	ln -s "$NOMAD_ALLOC_ID" "$0.first"
	[ "$(readlink "$0.first")" = "$NOMAD_ALLOC_ID" ] || { touch "$0.second"; %s; }
fi
RELEASE=%s exec gendac "$@"
`, command, t.Name()), 0o755))
	write(t, "job.hcl", strings.ReplaceAll(j.text, `command = "gendac"`, fmt.Sprintf("command = %q", program)))
	return j.startScript(t, "job.hcl")
}

// awaitReleased waits until the number of voters that run the test's release matches a pattern.
func (j nomadJob) awaitReleased(t *testing.T, pattern string) {
	t.Helper()
	await(t, pattern, func() string { return fmt.Sprint(len(j.running(t.Name()))) })
}

func (j nomadJob) playNothingNew(t *testing.T) {
	voters := j.awaitReady(t)
	write(t, "broken.hcl", j.text+"}")
	wantExit(t, 1, j.startScript(t, "broken.hcl"))
	run(t, "nomad", "system", "gc") // Nomad forgets a deployment after an hour
	wantExit(t, 0, j.startScript(t, "job.hcl"))
	j.wantReplaced(t, 0, voters)
}

// playSecondFails rolls out a release that works only on the first voter. The revert must begin with the second.
func (j nomadJob) playSecondFails(t *testing.T, command string) {
	voters := j.awaitReady(t)
	wantExit(t, 1, j.startRelease(t, command))
	j.awaitReleased(t, "0")
	j.wantReplaced(t, 2, voters)
}

func (j nomadJob) playInterrupted(t *testing.T) {
	script := j.startRelease(t, "true")
	j.awaitReleased(t, "1")
	interrupt(t, script)
	j.awaitReady(t)
	wantExit(t, 0, j.startScript(t, "job.hcl"))
	j.awaitReleased(t, "3")
}

// playRevertByHand interrupts the script when its release has broken the second voter.
func (j nomadJob) playRevertByHand(t *testing.T) {
	former := await(t, `\d+`, nomadGet[struct{ Version int }]("job/"+j.name))
	script := j.startRelease(t, "exit 1")
	j.awaitReleased(t, "1")
	await(t, filepath.Base(t.Name())+".second", output("ls"))
	interrupt(t, script)
	wantExit(t, 1, j.startScript(t, "job.hcl"))
	wantExit(t, 0, j.startScript(t, "-revert", former))
	j.awaitReleased(t, "0")
}

// family returns a process and its descendants.
func family(pid string) []string {
	pids := []string{pid}
	for child := range strings.FieldsSeq(output("pgrep", "-P", pid)()) {
		pids = append(pids, family(child)...)
	}
	return pids
}

// playClientDies kills all processes of a client when another one has been updated. Its next agent lasts as long as the parent test.
func (j nomadJob) playClientDies(t, parent *testing.T) {
	script := j.startRelease(t, "true")
	j.awaitReleased(t, "1")
	time.Sleep(3 * time.Second)
	updated := j.running(t.Name())[0]
	for name, agent := range j.agents {
		if pids := family(fmt.Sprint(agent.Pid)); !slices.Contains(pids, updated) {
			output(append([]string{"kill", "-KILL"}, pids...)...)() // some may have ended
			await(t, "down", nomadGet[[]struct{ Status string }]("nodes"))
			time.Sleep(3 * time.Minute) // more than the progress deadlines of the update and its revert
			j.agents[name] = startAgent(parent, name)
			break
		}
	}
	wantExit(t, 1, script)
	j.awaitReleased(t, "0")
}
