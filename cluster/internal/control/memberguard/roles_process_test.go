//go:build process && linux

package memberguard_test

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/bench/rig"
)

func sh(script string) []string { return []string{"sh", "-c", script} }

// withRoles is a service whose role is in a file. Its demote runs demote.sh, and its process does not end before there is a file "end".
var withRoles = osproc.Config{
	Command: sh(`trap "" TERM; echo $$ > pid; echo standby > role; until [ -e end ]; do sleep 0.1; done`), StopTimeout: time.Minute,
	Promote: sh("echo active > role"), Demote: sh(". ./demote.sh; echo standby > role"), Probe: sh("echo role=$(cat role)"),
}

func TestADeathIsProvenWhenNothingIsActive(t *testing.T) {
	t.Parallel()
	for demote, proven := range map[string]bool{"sleep 0.5": true, "exit 1": false} {
		t.Run(demote, func(t *testing.T) {
			t.Parallel()
			peer, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = peer.Close() }()
			cmd := exec.Command("/proc/self/exe")
			cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), host{Peer: peer.Addr().String(), Within: time.Minute, App: withRoles, Role: app.Active}.variable())
			read := func(name string) string { text, _ := os.ReadFile(filepath.Join(cmd.Dir, name)); return string(text) }
			rig.Write(t, cmd.Dir, "demote.sh", demote, 0o600)
			p := rig.Talk(t, cmd)
			for p.Line(patience.Within) != "started" { // its log comes first
			}
			var service int
			_, _ = fmt.Sscan(read("pid"), &service)
			defer func() {
				_ = os.WriteFile(filepath.Join(cmd.Dir, "end"), nil, 0o600)
				patience.Until(t, "the service to end", func() bool { return !rig.Alive(service) })
			}()
			memberGuard := guardOf(t, cmd.Process.Pid, 0)
			kill(t, cmd.Process.Pid)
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
			if role := read("role"); spoke != proven || spoke && (role != "standby\n" || !rig.Alive(service)) {
				t.Errorf("the guard spoke: %t; the role is %q, and the process runs: %t", spoke, role, rig.Alive(service))
			}
		})
	}
}
