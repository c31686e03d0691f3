//go:build process

package program

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/consultest"
	"github.com/gendac/gendac/cluster/node"
)

var patience = rig.Patience{Within: time.Minute, Every: 100 * time.Millisecond}

// TestMain is a user's program if TALLY has its groups.
func TestMain(m *testing.M) {
	groups := strings.Fields(os.Getenv("TALLY"))
	if len(groups) == 0 {
		os.Exit(m.Run())
	}
	if groups[0] == "switchboard" {
		switchboard().Main()
	}
	if groups[0] == "forgetful" {
		forgetful().Main()
	}
	farewell := flag.String("farewell", "", "a key that Run adds to at its end, or fail")
	p := Program{Cluster: "tally", Run: func(ctx context.Context, n *node.Node) error {
		switch *farewell {
		case "":
			return nil
		case "fail":
			return errors.New("the port is taken")
		}
		<-ctx.Done()
		time.Sleep(200 * time.Millisecond) // a member that did not wait would be gone
		last, cancel := context.WithTimeout(context.Background(), 9*time.Second)
		defer cancel()
		_, err := entity.Ask(last, entity.In("sums", n.Active), *farewell, add{N: 7})
		return errors.Join(err, ctx.Err())
	}}
	for _, group := range groups {
		kind := counters(group)
		if group == "retyped" {
			kind = entity.Of("sums", entity.OnMessage(func(*entity.Entity, *struct{ Other string }, add) error { return nil }))
		}
		p.Entities = append(p.Entities, kind)
	}
	p.Main()
}

type tally struct {
	*rig.Process
	t     *testing.T
	admin string
}

func start(t *testing.T, home, groups string, args ...string) tally {
	admin := rig.Addr(t)
	cmd := rig.Self("TALLY="+groups, "STATE_DIRECTORY="+home, "RUNTIME_DIRECTORY="+home)
	cmd.Args = append(append(cmd.Args[:1], "--admin", admin), args...)
	return tally{rig.Start(t, cmd), t, admin}
}

func (p tally) says(want string, args ...string) {
	p.t.Helper()
	gendac := rig.Program(p.t, rig.Command)
	patience.Await(p.t, fmt.Sprintf("%v says %q", args, want), func() (any, bool) {
		cmd := rig.Self()
		cmd.Path, cmd.Args = gendac, append([]string{"gendac", "--admin", p.admin}, args...)
		out, _ := cmd.CombinedOutput()
		return string(out), strings.Contains("\n"+string(out), want)
	})
}

// ready waits for the end of the line too, because a refusal begins with "gendac: ready: ".
func (p tally) ready() {
	p.t.Helper()
	p.says(": ready\n", "ready")
}

func (p tally) adds(group, key, id string, n, want int) {
	p.t.Helper()
	p.says(fmt.Sprintf("\n%d\n", want), "call", group, key, "add", fmt.Sprintf(`{"N": %d}`, n), "--id", id)
}

func (p tally) stop() {
	p.t.Helper()
	p.Signal(syscall.SIGTERM)
	if status := p.Exit(time.Minute); status != 0 {
		p.t.Errorf("exit status %d", status)
	}
}

func TestRunServesUntilItReturnsAndItsFailureStopsTheMember(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	p := start(t, home, "sums", "--farewell", "a")
	p.adds("sums", "a", "1", 1, 1)
	p.stop()

	p = start(t, home, "sums", "--farewell", "fail")
	if status := p.Exit(time.Minute); status != 1 || !strings.HasSuffix(p.Log.String(), ": the port is taken\n") {
		t.Errorf("exit status %d", status)
	}
	p = start(t, home, "sums")
	p.adds("sums", "a", "2", 1, 9)

	rig.Check(t, os.Rename(filepath.Join(home, "tally"), filepath.Join(home, "moved")))
	p.says("directory-gone", "doctor")
}

func TestANewGroupIsAppliedUnlessSomebodyHasAppliedAFile(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	p := start(t, home, "sums")
	p.adds("sums", "a", "1", 1, 1)
	p.stop()

	p = start(t, home, "sums more")
	p.adds("more", "a", "1", 2, 2)
	own := strings.ReplaceAll(string(Program{Entities: []*entity.Kind{counters("sums"), counters("more")}}.derived("tally")), "32", "4")
	p.says("version 3", "apply", "-f", rig.Write(t, home, "own.yaml", own, 0o600), "--stop-removed")
	p.stop()

	p = start(t, home, "sums more most")
	p.says("was not derived from the program", "status", "--alarms")
	p.says("copies: 4", "spec", "show")
	p.stop()

	p = start(t, home, "sums more most", "--apply-file")
	p.adds("most", "a", "1", 3, 3)
	p.adds("sums", "a", "2", 1, 2)
}

func TestServersAndAWorkerFindEachOtherInConsul(t *testing.T) {
	t.Parallel()
	consul, home := consultest.Start(t), t.TempDir()
	member := func(name string, args ...string) tally {
		return start(t, home, "sums", append(args, "--discovery", "consul", "--consul", consul.Addr(), "--name", name, "--bind", "127.0.0.1:0")...)
	}
	servers := []tally{member("s1"), member("s2"), member("s3")}
	worker := member("w1", "--type", "worker")
	worker.adds("sums", "a", "1", 1, 1)
	for _, s := range servers {
		s.ready()
	}
	servers[0].says("w1", "units", "sums")
	servers[0].Kill()
	worker.stop()
	servers[1].adds("sums", "a", "2", 1, 2)
	if _, err := os.Stat(filepath.Join(home, "tally", "s2")); err != nil {
		t.Error(err)
	}
}

func TestInDevelopmentAChangedProgramSaysWhatToRemove(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	p := start(t, home, "sums")
	p.adds("sums", "a", "1", 1, 1)
	p.stop()
	for groups, what := range map[string]string{"retyped": "Accept", "totals": "lacks the group sums"} {
		p = start(t, home, groups)
		patience.Await(t, "the advice", func() (any, bool) {
			_, line, _ := strings.Cut(p.Log.String(), "the program has changed")
			line, _, _ = strings.Cut(line, "\n")
			return line, strings.Contains(line, what) && strings.Contains(line, "remove "+filepath.Join(home, "tally"))
		})
		p.Kill()
	}
}
