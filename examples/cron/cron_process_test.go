//go:build process

package main

import (
	"fmt"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

const site = `
cluster: cron
members: {a1: {addr: %q}, b1: {addr: %q}, w1: {addr: %q, witness: true}}
applications: {report: {failover: fast}}
groups: [{name: reports, members: [a1, b1], pair: {active: [report]}}]
`

// A run is a report that a member has written.
type run struct {
	member, due string
	pid         int
}

// TestAJobRunsOnceInTheCluster kills the member that runs it as the program's comment says.
func TestAJobRunsOnceInTheCluster(t *testing.T) {
	binary := rig.Program(t, ".")
	file := rig.Write(t, t.TempDir(), "cluster.yaml", fmt.Sprintf(site, rig.Addr(t), rig.Addr(t), rig.Addr(t)), 0o600)
	runs := make(chan run, 100)
	for _, name := range []string{"a1", "b1", "w1"} {
		member := exec.Command(binary, "-f", file, "--name", name, "--memory", "--admin", "")
		member.Stdout = rig.EachLine(func(line string) {
			r := run{}
			if _, err := fmt.Sscanf(line, "%s in process %d writes the report of %s", &r.member, &r.pid, &r.due); err != nil {
				t.Errorf("said %q", line)
			}
			runs <- r
		})
		rig.Start(t, member)
	}
	var before run
	for done := map[string]bool{}; len(done) < 3; {
		select {
		case r := <-runs:
			if done[r.due] {
				t.Errorf("the report of %s was written twice", r.due)
			}
			done[r.due] = true
			if len(done) == 1 {
				_ = syscall.Kill(r.pid, syscall.SIGKILL)
			} else if r.member == before.member && len(done) == 2 {
				t.Errorf("%s was killed, and writes", r.member)
			}
			before = r
		case <-time.After(time.Minute):
			t.Fatal("nobody writes reports any more")
		}
	}
}
