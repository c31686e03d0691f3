//go:build process && linux

package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
)

// The members talk over another interface. The daemon also needs its secret to stay up.
func TestAUnitLeavesAnInterfaceWithoutACarrier(t *testing.T) {
	s := newSegment(t, `applications:
  daemon:
    command: [sh, -c, '[ "$SYSTEM" = Linux ] && exec sleep 1000']
    env_files: {SYSTEM: /proc/sys/kernel/ostype}
    vip: {address: 10.78.0.7/24, interface: front}
groups:
  - `+plainPair+"\n")
	ip := func(member, args string) string {
		return rig.Run(t, s.Command(member, strings.Fields("ip "+args)...)...)
	}
	for _, member := range []string{"a1", "b1"} {
		ip(member, "link add front up type veth peer name switch")
		ip(member, "link set switch up")
	}
	s.start(t, "a1", "b1", "w1")
	s.await(t, "w1", "a1 active", pair("a1", "b1", "normal"))
	ip("a1", "link set switch down")
	s.await(t, "w1", "b1 active, and the reason", func(st admin.Status) bool {
		b, _ := st.Instance("pair/daemon", "b1")
		return b.Role == "active" && b.Phase == "running" && strings.Contains(fmt.Sprint(st.Alarms), "interface front has no carrier")
	})
	if a, b := ip("a1", "addr"), ip("b1", "addr"); strings.Contains(a, "10.78.0.7") || !strings.Contains(b, "10.78.0.7") {
		t.Errorf("a1 has\n%s\nb1 has\n%s", a, b)
	}
}
