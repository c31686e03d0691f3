//go:build process && linux

package main_test

import (
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

// The command fails if a lease ends, if the pair moves or is active twice, or if a write is lost.
//
//check:alone it keeps a processor busy
func TestABusyTreeKeepsTheShortLease(t *testing.T) {
	rig.Need(t, "Consul", consul())
	t.Log(rig.Run(t, rig.Program(t, "."), "busy", "-rows", "children", "-times", "2", "-lease", "1s"))
}
