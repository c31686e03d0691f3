//go:build process && linux

package guard_test

import (
	"bufio"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/cluster/guard"
	"github.com/gendac/gendac/cluster/model"
)

// With GENDAC_GUARD_TEST_PEER this test binary is a member whose application has a daemon that closes the inherited pipe. Like a user's init,
// it writes a pid file.
func init() {
	peer := os.Getenv("GENDAC_GUARD_TEST_PEER")
	if peer == "" {
		return
	}
	_ = os.WriteFile("pid", fmt.Append(nil, os.Getpid()), 0o600)
	g, err := guard.Start(guard.Config{Self: model.Member{Name: "a", Incarnation: 7}, Cluster: "test", Secret: "s", Within: 20 * time.Second, Logger: slog.Default()})
	if err != nil {
		panic(err)
	}
	g.Meet(map[string]string{"b": peer})
	ctx, _ := app.Enter(app.Entry{Logger: slog.New(slog.NewTextHandler(os.Stdout, nil))})
	cfg := osproc.Config{RunStandby: true, Command: []string{"bash", "-c", `setsid sh -c 'echo pids $0 $$; exec sleep 100' $PPID 200>&- & wait`}}
	if err := osproc.App(cfg)().Start(ctx, app.Start{}); err != nil {
		panic(err)
	}
	time.Sleep(time.Minute)
	os.Exit(1)
}

// state returns the letter that ps shows for a process; Z also if it is gone.
func state(pid int) string {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, after, _ := strings.Cut(string(text), ") ")
	return (after + "Z")[:1]
}

func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(30 * time.Second); !holds(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("waited in vain for %s", what)
		}
	}
}

func TestOrphansAreKilledAndOnlyACgroupProvesTheirEnd(t *testing.T) {
	for _, test := range []struct {
		cgroups string
		paused  bool // the member stays so until the daemon has ended
	}{{"on", false}, {"off", false}, {"on", true}, {"off", true}} {
		t.Run(fmt.Sprintf("cgroups=%s,paused=%t", test.cgroups, test.paused), func(t *testing.T) {
			t.Parallel()
			peer, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = peer.Close() }()
			cmd := exec.CommandContext(t.Context(), "/proc/self/exe")
			cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), "GENDAC_GUARD_TEST_PEER="+peer.Addr().String(), "GENDAC_CGROUP="+test.cgroups)
			out, err := cmd.StdoutPipe()
			if err != nil || cmd.Start() != nil {
				t.Fatal("no member", err)
			}
			var ownGuard, daemon int
			for lines := bufio.NewScanner(out); daemon == 0; {
				if !lines.Scan() {
					t.Fatal("no daemon")
				}
				_, ids, _ := strings.Cut(lines.Text(), "pids ")
				_, _ = fmt.Sscanf(ids, "%d %d", &ownGuard, &daemon)
			}
			member := cmd.Process.Pid
			memberGuard := guardOf(t, member, 0)
			if pid, _ := os.ReadFile(filepath.Join(cmd.Dir, "pid")); string(pid) != fmt.Sprint(member) {
				t.Errorf("the pid file has %s, want %d: a guard has run the init of a package that imports it", pid, member)
			}
			in, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", daemon))
			_ = cmd.Process.Signal(syscall.SIGSTOP)
			await(t, "the member to stop", func() bool { return state(member) == "T" })
			time.Sleep(300 * time.Millisecond) // some sweeps
			if state(daemon) == "Z" {
				t.Error("the daemon was killed though its guard runs")
			}
			if kill(t, ownGuard); test.paused {
				await(t, "the daemon of a paused member to end", func() bool { return state(daemon) == "Z" })
			}
			kill(t, member)
			_ = cmd.Wait()
			spoke := false
			await(t, "the guard to speak or end", func() bool {
				ended := state(memberGuard) == "Z"
				_ = peer.SetDeadline(time.Now().Add(10 * time.Millisecond))
				conn, err := peer.Accept()
				if spoke = err == nil; spoke {
					kill(t, memberGuard)
					conn.Close()
				}
				return spoke || ended
			})
			if state(daemon) != "Z" {
				t.Error("the daemon runs on")
			}
			if spoke != strings.Contains(string(in), "/gendac-") {
				t.Errorf("the guard spoke: %v, and the daemon ran in\n%s", spoke, in)
			}
		})
	}
}

func TestAnotherProgramCanBeTheGuard(t *testing.T) {
	program := filepath.Join(t.TempDir(), "guard")
	if err := os.WriteFile(program, []byte("#!/bin/sh\ncat > \"$0.orders\"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	g, err := guard.Start(guard.Config{Cluster: "elsewhere", Program: program, Logger: slog.Default()})
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	await(t, "its orders", func() bool {
		orders, _ := os.ReadFile(program + ".orders")
		return strings.Contains(string(orders), "elsewhere")
	})
}
