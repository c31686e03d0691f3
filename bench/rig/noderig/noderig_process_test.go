//go:build process && linux

package noderig_test

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/noderig"
	"github.com/gendac/gendac/cluster/admin"
)

var patience = rig.Patience{Within: time.Minute, Every: 50 * time.Millisecond}

func leads(s admin.Status) bool { return s.Leader == "a1" }

// TestAMemberKeepsItsStateInTheTest is also the example of docs/internals/contributing.md.
func TestAMemberKeepsItsStateInTheTest(t *testing.T) {
	home := t.TempDir()
	t.Setenv("XDG_STATE_HOME", home)
	t.Setenv("STATE_DIRECTORY", home)
	file := rig.Write(t, t.TempDir(), "cluster.yaml", fmt.Sprintf("cluster: demo\nmembers: {a1: {addr: %q}}", rig.Addr(t)), 0o600)
	member := noderig.Start(t, "a1", "-f", file)
	member.Await(t, patience, "a leader", leads)
	kept := filepath.Join(filepath.Dir(home), "gendac", "demo", "a1", "gendac.specification")
	patience.Await(t, "the specification on disk", func() (any, bool) { // it follows the first election
		_, err := os.Stat(kept)
		return err, err == nil
	})
	member.Kill()
	noderig.Start(t, "a1", "--cluster", "demo").Await(t, patience, "a leader, without the file", leads)
	if left := rig.Must(os.ReadDir(home)); len(left) > 0 {
		t.Errorf("the user's directory has %v", left)
	}
}

type failing struct {
	testing.TB
	said chan string
}

func (f failing) Fatalf(format string, args ...any) {
	f.said <- fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func TestNobodyWaitsForAMemberThatHasEnded(t *testing.T) {
	test := failing{t, make(chan string, 1)}
	go noderig.Start(t, "a1", "--no-such-flag").Await(test, patience, "a leader", leads)
	if said := <-test.said; !strings.Contains(said, "has ended with exit status 2") {
		t.Error(said)
	}
}
