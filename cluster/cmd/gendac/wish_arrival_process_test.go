//go:build process

package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
)

func TestADrainFailsIfItsUnitStartsNowhereElse(t *testing.T) {
	s := newSite(t, "safe")
	s.file = write(t, fmt.Sprintf(`cluster: demo
members: {a1: {addr: %q}, b1: {addr: %q}}
applications: {d: {restarts: 0, command: [sh, -c, 'env | grep -qx GENDAC_MEMBER=a1 && exec sleep 1000']}}
groups: [{name: g, on: [a1, b1], run: [d]}]`, rig.Addr(t), rig.Addr(t)))
	s.start(t, "a1")
	s.start(t, "b1")
	for _, c := range [][2]string{{"drain a1", "undrain a1"}, {"block a1", "unblock a1"}, {"unpermit g a1", "permit g a1"}} {
		s.await(t, "a1", "g on a1", func(st admin.Status) bool { return runsAs(st, "g/d", "a1", "active") })
		status, _, said := s.ask(t, "a1", strings.Fields(c[0])...)
		if status != 4 || !strings.Contains(said, "g: no-candidate") || !strings.Contains(said, "b1 failed") {
			t.Fatalf("%s: status %d: %s", c[0], status, said)
		}
		s.must(t, "a1", strings.Fields(c[1])...)
	}
}
