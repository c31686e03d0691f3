//go:build process && linux

package main_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

// TestWhatClientsSeeUnderTortureFitsOneOrder is a selection of some three minutes. How many faults there are is fixed, not
// how long they take, so a busy machine only makes it longer. The seed is a new one each time, and is printed.
//
//check:release its four clusters fill two cores
func TestWhatClientsSeeUnderTortureFitsOneOrder(t *testing.T) {
	runTogether(t, "-members 3 -steps 40", "-members 5 -steps 20 -data", "-members 3 -steps 40 -own", "-members 3 -steps 6 -data -operations")
}

func TestAShortTortureFindsNothing(t *testing.T) { runTogether(t, "-members 3 -steps 20 -data") }

func runTogether(t *testing.T, commandLines ...string) {
	t.Helper()
	rig.Network(t, "a1", "b1") // the program needs the right to make one
	binary := rig.Program(t, ".")
	for _, args := range commandLines {
		t.Run(args, func(t *testing.T) {
			t.Parallel()
			cmd := exec.Command(binary, strings.Fields(args+" -minutes 0")...)
			cmd.Env = append(os.Environ(), "TMPDIR="+os.TempDir()) // what is found stays after the test
			out, err := cmd.CombinedOutput()
			t.Logf("%s", out)
			if err != nil {
				t.Error(err)
			}
		})
	}
}
