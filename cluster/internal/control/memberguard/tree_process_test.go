//go:build process && linux

package memberguard_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/internal/control/memberguard"
	"github.com/gendac/gendac/cluster/model"
)

// hostVariable makes this test binary a host, which it holds.
const hostVariable = "GENDAC_GUARD_TEST_HOST"

// A host is a member with a guard and one application. It prints its log, and "started". Like a user's init, it writes a pid file.
type host struct {
	Peer   string
	Within time.Duration
	App    osproc.Config
	Role   app.Role
}

func (h host) variable() string { return hostVariable + "=" + string(rig.Must(json.Marshal(h))) }

func init() {
	var h host
	if json.Unmarshal([]byte(os.Getenv(hostVariable)), &h) != nil {
		return
	}
	_ = os.WriteFile("member.pid", fmt.Append(nil, os.Getpid()), 0o600)
	g := rig.Must(memberguard.Start(memberguard.Config{Self: model.Member{Name: "a", Incarnation: 7}, Cluster: "test", Secret: "s", Within: h.Within, Logger: slog.Default()}))
	g.Meet(map[string]string{"b": h.Peer})
	var l lease.Lease
	term := l.Extend(time.Now(), time.Now().Add(5*time.Minute))
	ctx, _ := app.Enter(app.Entry{Role: h.Role, Lease: &l, Term: term, Logger: slog.New(slog.NewTextHandler(os.Stdout, nil))})
	err := osproc.App(h.App)().Start(ctx, app.Start{Role: h.Role})
	fmt.Println(rig.Must("started", err))
	time.Sleep(time.Minute)
	os.Exit(1)
}

// forking has a daemon that closes the inherited pipe.
var forking = osproc.Config{RunStandby: true, Command: []string{"bash", "-c", `setsid sh -c 'echo pids $0 $$; exec sleep 100' $PPID 200>&- & wait`}}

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
			cmd := exec.Command("/proc/self/exe")
			cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), host{Peer: peer.Addr().String(), Within: 20 * time.Second, App: forking}.variable(), "GENDAC_CGROUP="+test.cgroups)
			p := rig.Talk(t, cmd)
			var ownGuard, daemon int
			for daemon == 0 {
				_, ids, _ := strings.Cut(p.Line(patience.Within), "pids ")
				_, _ = fmt.Sscanf(ids, "%d %d", &ownGuard, &daemon)
			}
			member := cmd.Process.Pid
			memberGuard := guardOf(t, member, 0)
			if pid, _ := os.ReadFile(filepath.Join(cmd.Dir, "member.pid")); string(pid) != fmt.Sprint(member) {
				t.Errorf("the pid file has %s, want %d: a guard has run the init of a package that imports it", pid, member)
			}
			in, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", daemon))
			p.Pause()
			time.Sleep(300 * time.Millisecond) // some sweeps
			if !rig.Alive(daemon) {
				t.Error("the daemon was killed though its guard runs")
			}
			if kill(t, ownGuard); test.paused {
				patience.Until(t, "the daemon of a paused member to end", func() bool { return !rig.Alive(daemon) })
			}
			kill(t, member)
			_ = p.Wait()
			spoke := false
			patience.Until(t, "the guard to speak or end", func() bool {
				ended := !rig.Alive(memberGuard)
				_ = peer.SetDeadline(time.Now().Add(10 * time.Millisecond))
				conn, err := peer.Accept()
				if spoke = err == nil; spoke {
					kill(t, memberGuard)
					conn.Close()
				}
				return spoke || ended
			})
			if rig.Alive(daemon) {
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
	g, err := memberguard.Start(memberguard.Config{Cluster: "elsewhere", Program: program, Logger: slog.Default()})
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	patience.Until(t, "its orders", func() bool {
		orders, _ := os.ReadFile(program + ".orders")
		return strings.Contains(string(orders), "elsewhere")
	})
}
