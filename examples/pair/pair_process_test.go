//go:build process

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/consultest"
)

const oneRun = 3 * time.Minute // more than any run here takes on a slow machine

func command(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	binary := rig.Program(t, ".")
	ctx, cancel := context.WithTimeout(context.Background(), oneRun)
	t.Cleanup(cancel)
	return exec.CommandContext(ctx, binary, args...)
}

// results runs the program to its end and checks that it says what its exit status says.
func results(t *testing.T, args ...string) Results {
	t.Helper()
	cmd := command(t, append(args, "-json")...)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	err := cmd.Run()
	var r Results
	if jsonErr := json.Unmarshal(stdout.Bytes(), &r); jsonErr != nil || r.OK != (err == nil) {
		t.Fatalf("pair %v: %v, %v, %s\n%s", args, err, jsonErr, stdout.String(), stderr.String())
	}
	if !r.OK {
		t.Fatalf("pair %v: %v\n%s", args, err, stderr.String())
	}
	return r
}

func TestOneRoundOfEachMode(t *testing.T) {
	for _, failover := range []string{"fast", "safe"} {
		for _, discovery := range []string{"static", "consul"} {
			t.Run(failover+" "+discovery, func(t *testing.T) {
				args := []string{"-failover", failover, "-discovery", discovery}
				if discovery == "consul" {
					args = append(args, "-consul", consultest.Start(t).Addr())
				}
				r := results(t, args...)
				var seen []string
				for _, e := range r.Events {
					seen = append(seen, strings.TrimSpace(fmt.Sprintf("%s %s-%s %s", e.Event, e.From, e.To, e.Start)))
					if e.Overlap != 0 {
						t.Errorf("overlap in %+v", e)
					}
				}
				want := []string{
					"start -a1 normal", "kill a1-b1 failover(a1)", "restart b1-b1", "switchover b1-a1 takeover(b1)",
					"pause a1-b1 failover(a1)", "shutdown b1-",
				}
				if !slices.Equal(seen, want) {
					t.Errorf("got %q\nwant %q", seen, want)
				}
				t.Logf("outages: %+v", r.Outages)
			})
		}
	}
}

//check:release it takes half a minute with real servers
func TestConsulStoppedFor20sAndStartedEmptyMovesNothing(t *testing.T) {
	agent := consultest.Start(t)
	cmd := rig.Talk(t, command(t, "-discovery", "consul", "-consul", agent.Addr(), "-rounds", "2", "-hold", "32s"))
	held := false
	for line := range cmd.Lines(oneRun) {
		t.Log(line)
		held = held || strings.Contains(line, "held still")
		if strings.Contains(line, "holding still") {
			outage(t, agent)
		}
	}
	if err := cmd.Wait(); err != nil || !held {
		t.Fatalf("%v, held still: %t", err, held)
	}
}

// outage stops Consul for 20 s, starts it empty and expects all three members in it again within 5 s.
func outage(t *testing.T, agent *consultest.Agent) {
	t.Helper()
	agent.Kill()
	time.Sleep(20 * time.Second) // the outage itself
	rig.Check(t, agent.Restart())
	back := time.Now()
	rig.Patience{Within: 5 * time.Second, Every: 20 * time.Millisecond}.Await(t, "all members are registered again", func() (any, bool) {
		n := passing(t, agent)
		return n, n == len(names)
	})
	t.Logf("registered again %s after Consul was back", time.Since(back).Round(time.Millisecond))
}

// passing counts the healthy members that Consul knows.
func passing(t *testing.T, agent *consultest.Agent) int {
	t.Helper()
	body, _ := rig.Get("http://"+agent.Addr()+"/v1/health/service/pair-example?passing", oneRun)
	var services []any
	_ = json.Unmarshal([]byte(body), &services) // without an answer there are none
	return len(services)
}

func TestNoChildOutlivesADriverThatWasKilled(t *testing.T) {
	cmd := command(t, "-rounds", "100")
	cmd.Env = append(os.Environ(), "TMPDIR="+t.TempDir()) // whoever is killed leaves its directory behind
	driver := rig.Talk(t, cmd)
	for !strings.Contains(driver.Line(oneRun), "started [") {
	}
	children := driver.Children()
	if len(children) != len(names)+1 {
		t.Errorf("the driver has children %v, want %d", children, len(names)+1)
	}
	driver.Signal(syscall.SIGKILL)
	rig.Patience{Within: 5 * time.Second, Every: 10 * time.Millisecond}.Await(t, "the children end with the driver", func() (any, bool) {
		return children, !slices.ContainsFunc(children, rig.Alive)
	})
}
