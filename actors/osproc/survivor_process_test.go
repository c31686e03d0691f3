//go:build process && linux

package osproc_test

import (
	"fmt"
	"net"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/bench/rig"
)

func TestAFailingProbeHoldsUpACrashOnlyAtASignOfLife(t *testing.T) {
	t.Parallel()
	for _, sign := range []string{"none", "a socket", "a client", "a hang", "an earlier answer"} {
		for _, hasRoles := range []bool{true, false} {
			t.Run(fmt.Sprint(sign, " ", hasRoles), func(t *testing.T) {
				t.Parallel()
				socket := rig.Must(net.Listen("tcp", rig.Addr(t)))
				defer socket.Close()
				cfg := outsider(t.TempDir())
				cfg.Ready, cfg.ProbeTimeout = &osproc.Check{Connect: socket.Addr().String()}, 3*time.Second
				cfg.Stop.Command = []string{"false"}
				if !hasRoles {
					cfg.Promote, cfg.Demote, cfg.Follow = nil, nil, nil
				}
				if sign == "a client" {
					cfg.Probe[2] += " # docker"
				}
				s := newSite(t, cfg)
				s.start(app.Active, 1)
				pid := pidOf(t, s.dir)
				if sign != "a socket" {
					socket.Close()
				}
				probe := map[string]string{"a hang": "sleep 1000; ", "an earlier answer": "echo role=active; exit; "}[sign] + "exit 1"
				rig.Write(t, s.dir, "probe.sh", probe, 0o644)
				rig.Write(t, s.dir, "demote.sh", "exit 1", 0o644)
				rig.Check(t, unix.Kill(pid, unix.SIGKILL))
				eventually(t, "the crash", func() bool { return unix.Kill(pid, 0) != nil })
				err := s.stop()
				if sign == "an earlier answer" {
					rig.Write(t, s.dir, "probe.sh", "exit 1", 0o644)
					err = s.stop()
				}
				if (err == nil) != (sign == "none") {
					t.Errorf("the stop has returned %v", err)
				}
				rig.Write(t, s.dir, "probe.sh", "echo role=stopped; exit", 0o644)
				rig.Check(t, s.stop())
			})
		}
	}
}
