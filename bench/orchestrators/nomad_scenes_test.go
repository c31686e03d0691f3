//go:build orchestrators && linux

package orchestrators

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"
)

// enterNomadDir makes dir the working directory, with the script for updates in it.
func enterNomadDir(t *testing.T, dir string) {
	script := read(t, "../../cluster/packaging/nomad/update.sh")
	t.Chdir(dir)
	write(t, "update.sh", script)
	t.Setenv("NOMAD_ADDR", "http://127.0.0.1:4646")
	t.Setenv("PATIENCE", "15")
}

// A nomadJob is a job that has been started.
type nomadJob struct {
	name, text string
	voters     string // matches the command lines of its three voters
	sockets    string // matches the admin sockets of its members
	members    int
	agents     map[string]*os.Process // of the clients, by name
}

// update gives every member a further argument, and returns the script's output.
func (j nomadJob) update(t *testing.T, argument string) (string, error) {
	write(t, "job.hcl", strings.ReplaceAll(j.text, `["node",`, fmt.Sprintf(`["node", %q,`, argument)))
	out, err := exec.CommandContext(t.Context(), "sh", "update.sh", j.name, "job.hcl").CombinedOutput()
	return string(out), err
}

// awaitReady returns the process ids of the voters once all members are ready.
func (j nomadJob) awaitReady(t *testing.T) []string {
	await(t, fmt.Sprintf(`(?s)(: ready.*){%d}`, j.members), output("sh", "-c", `for s in `+j.sockets+`; do gendac ready --admin "unix:$s"; done`))
	return strings.Fields(await(t, `^(?:\d+\n){3}$`, output("pgrep", "-f", "--", j.voters)))
}

// wantReplaced checks how many of the voters' former processes are gone, and returns the present ones.
func (j nomadJob) wantReplaced(t *testing.T, want int, former []string) []string {
	t.Helper()
	present := j.awaitReady(t)
	if gone := slices.DeleteFunc(former, func(pid string) bool { return slices.Contains(present, pid) }); len(gone) != want {
		t.Fatalf("%d voters were replaced, want %d", len(gone), want)
	}
	return present
}

// playUpdates tries an update while a voter is down, a bad one, a good one, and one during which a voter hangs.
func (j nomadJob) playUpdates(t *testing.T) {
	const good = "--log-format=json"
	voters := j.awaitReady(t)
	run(t, "kill", "-STOP", voters[2])
	if out, err := j.update(t, good); err == nil || !strings.Contains(out, "is not updated") {
		t.Fatalf("with a voter down: %v\n%s", err, out)
	}
	run(t, "kill", "-CONT", voters[2])
	voters = j.wantReplaced(t, 0, voters)

	if out, err := j.update(t, "--mistyped"); err == nil || strings.Contains(out, "is not updated") {
		t.Fatalf("a bad update: %v\n%s", err, out)
	}
	time.Sleep(30 * time.Second) // the stagger, after which Nomad would take the next member
	voters = j.wantReplaced(t, 1, voters)

	if out, err := j.update(t, good); err != nil {
		t.Fatalf("a good update: %v\n%s", err, out)
	}
	j.playHangDuringUpdate(t, j.wantReplaced(t, 3, voters))
}

// playHangDuringUpdate stops a voter when the first one has been replaced. Neither the update nor its revert may take another.
func (j nomadJob) playHangDuringUpdate(t *testing.T, former []string) {
	const marker = "--log-format=text"
	ended := make(chan string, 1)
	go func() {
		out, _ := j.update(t, marker)
		ended <- out
	}()
	await(t, `\d`, output("pgrep", "-f", "--", marker+" .*"+j.voters))
	voters := j.awaitReady(t)
	old := slices.DeleteFunc(slices.Clone(voters), func(pid string) bool { return !slices.Contains(former, pid) })
	run(t, "kill", "-STOP", old[len(old)-1])
	time.Sleep(50 * time.Second) // more than the patience and the stagger
	if present := strings.Fields(output("pgrep", "-f", "--", j.voters)()); !slices.Equal(present, voters) {
		t.Fatalf("while one voter hung, the processes %v became %v", voters, present)
	}
	run(t, "kill", "-CONT", old[len(old)-1])
	select {
	case out := <-ended:
		t.Log(out)
	case <-time.After(3 * time.Minute):
		t.Fatal("the script has not ended")
	}
	j.awaitReady(t)
	await(t, `^[03]\n`, output("pgrep", "-cf", "--", marker+" .*"+j.voters))
	await(t, `^\[(\{eligible\} ?)+\]$`, nomadGet[[]struct{ SchedulingEligibility string }]("nodes"))
}
