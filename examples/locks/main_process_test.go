//go:build process

package main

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

	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/consultest"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
)

// TestMain is the program if RELEASE is set. The second release also remembers who held the door when it took effect.
func TestMain(m *testing.M) {
	switch os.Getenv("RELEASE") {
	case "":
		os.Exit(m.Run())
	case "hangs":
		locks = replicated.Of("locks", func(*map[string]string, request) (string, error) { select {} })
	case "2":
		locks = replicated.Of("locks", apply, func(holders *map[string]string, r request) (string, error) {
			holder, err := apply(holders, r)
			if (*holders)["first"] == "" && holder != "" {
				(*holders)["first"] = "first " + holder
			}
			return holder + ", " + (*holders)["first"], err
		}).OnDown(release)
	}
	if slices.Contains(os.Args, "server") { // so that workers hold the door
		program.Program{Cluster: "locks", Leaders: program.Leaders{locks}}.Main()
	}
	main()
}

var patience = rig.Patience{Within: time.Minute, Every: 200 * time.Millisecond}

const forgetful = `
cluster: locks
member_types:
  server: {open: true, votes: true, forget_after: 5s}
  worker: {open: true, thin: true, forget_after: 5s}
`

type site struct {
	t            *testing.T
	consul, home string
}

type member struct {
	*rig.Process
	t     *testing.T
	name  string
	admin string
}

func newSite(t *testing.T) site { return site{t, consultest.Start(t).Addr(), t.TempDir()} }

func (s site) start(release, kind, name string) member {
	addr, cmd := rig.Addr(s.t), rig.Self("RELEASE="+release, "RUNTIME_DIRECTORY="+s.home)
	cmd.Args = append(cmd.Args[:1], "-f", rig.Write(s.t, s.home, name+".yaml", forgetful, 0o600), "--type", kind, "--name", name,
		"--data", filepath.Join(s.home, name), "--admin", addr, "--discovery", "consul", "--consul", s.consul, "--bind", "127.0.0.1:0")
	return member{rig.Start(s.t, cmd), s.t, name, addr}
}

// sees waits for a further line of the log with a text.
func (m member) sees(text string) {
	m.t.Helper()
	before := strings.Count(m.Log.String(), text)
	patience.Until(m.t, m.name+" logs "+text, func() bool { return strings.Count(m.Log.String(), text) > before })
}

func (m member) gendac(args ...string) (printed string) {
	m.t.Helper()
	command := rig.Program(m.t, rig.Command)
	patience.Await(m.t, fmt.Sprint(m.name, " agrees to ", args), func() (any, bool) {
		cmd := rig.Self()
		cmd.Path, cmd.Args = command, append([]string{"gendac", "--admin", m.admin}, args...)
		out, err := cmd.CombinedOutput()
		printed = string(out)
		return printed, err == nil
	})
	return printed
}

func (m member) stop() {
	m.t.Helper()
	m.Signal(syscall.SIGTERM)
	if status := m.Exit(time.Minute); status != 0 {
		m.t.Errorf("%s exits with %d", m.name, status)
	}
}

func TestTheLockServerOutlastsLossesReleasesAndARestore(t *testing.T) {
	t.Parallel()
	rig.Program(t, rig.Command)
	s := newSite(t)
	servers := []member{s.start("1", "server", "s1"), s.start("1", "server", "s2"), s.start("1", "server", "s3")}
	lost := s.start("1", "worker", "w1")
	lost.sees("held by w1@")
	holder := s.start("1", "worker", "w2")
	holder.sees("held by w1@")
	lost.Pause() // its port stays open, so nobody sees it end
	holder.sees("held by w2@")
	lost.Kill()

	waiter := s.start("2", "worker", "w3")
	for i, old := range servers {
		servers[i] = s.start("2", "server", fmt.Sprint("s", i+4))
		servers[i].gendac("ready")
		servers[i].gendac("ok-to-stop", old.name)
		waiter.sees("held by w2@")
		if strings.Contains(waiter.Log.String(), ", first") {
			t.Fatalf("the second version is in effect beside %s", old.name)
		}
		old.stop()
	}
	waiter.sees(", first w2@")
	if strings.Contains(waiter.Log.String(), "held by w3@") {
		t.Error("a living holder has lost the door")
	}

	servers[0].gendac("group", "version", "locks", "--to", "1")
	servers[1].gendac("group", "adopt", "locks", "--from", "s6")
	if shown := servers[2].gendac("group", "show", "locks"); !strings.Contains(shown, "1 is in effect, this member has up to 2") {
		t.Error(shown)
	}
	waiter.gendac("group", "version", "locks", "--to", "2")

	backup := filepath.Join(s.home, "backup")
	servers[0].gendac("backup", backup)
	for _, m := range append(servers, holder, waiter) {
		m.Kill()
	}
	s = newSite(t)
	_, err := node.Restore(t.Context(), node.RestoreConfig{From: backup, Name: "s7", DataDir: filepath.Join(s.home, "s7")})
	rig.Check(t, err)
	server, heir := s.start("2", "server", "s7"), s.start("2", "worker", "w4")
	heir.sees("held by w4@")
	heir.sees(", first w2@")
	server.gendac("group", "retire", "locks")
}

func TestAHungLockServerHoldsUpNoBackupAndNoStop(t *testing.T) {
	t.Parallel()
	command, s := rig.Program(t, rig.Command), newSite(t)
	server, worker := s.start("hangs", "server", "s1"), s.start("1", "worker", "w1")
	server.sees("group is stuck")
	backup := filepath.Join(s.home, "backup")
	for _, args := range [][]string{{"--admin", server.admin, "backup", backup}, {"restore", "--check", backup}} {
		out, err := exec.Command(command, args...).CombinedOutput()
		if err == nil || !regexp.MustCompile(`valid, but incomplete.*"locks"`).Match(out) {
			t.Errorf("%s: %v: %s", args, err, out)
		}
	}
	server.stop()
	s.start("1", "server", "s1")
	worker.sees("held by w1@")
}
