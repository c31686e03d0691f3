//go:build process && linux

package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

// TestDataOfEachReleaseIsRestored takes the directory of the witness, which stopped last, as the only survivor.
func TestDataOfEachReleaseIsRestored(t *testing.T) {
	t.Parallel()
	for _, release := range []string{first, second, third, fourth, fifth, sixth, seventh, eighth} {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t)
			run(t, c.dir, "tar", "-xzf", abs(t, "testdata", release+".tar.gz"))
			before := c.judge()
			rig.Check(t, os.RemoveAll(filepath.Join(c.dir, "a")))
			rig.Check(t, os.RemoveAll(filepath.Join(c.dir, "b")))
			c.write("cluster.yaml", fmt.Sprintf("cluster: kept\nmembers: {a: {addr: '%s'}, b: {addr: '%s'}, c: {addr: '%s', witness: true}}",
				rig.Addr(t), rig.Addr(t), rig.Addr(t))+pairOfAB)
			run(t, c.dir, gendac(t, head), "restore", "c", "--data", "c", "-f", "cluster.yaml")
			c.start(head, names...)
			c.await("a", "a lease", func(s status) bool { return s.Leader != "" && s.Lease > 0 })
			contains(t, c.ask(head, "a", "dict list key/ --read linearizable", 0), "value-1", "value-2")
			contains(t, c.ask(head, "a", "wishes", 0), "restored to the state of")
			if release != first {
				contains(t, c.ask(head, "a", "spec history", 0), "second-version")
				contains(t, c.ask(head, "a", "wishes", 0), "standing-wish")
				contains(t, c.ask(head, "a", "token list", 0), "dashboard")
			}
			c.await("a", "the pair while it is paused", func(s status) bool { return len(s.Groups) > 0 && s.Groups[0].Phase == "running" })
			c.ask(head, "a", "resume", 0)
			if active, _ := c.settled(before); !strings.Contains(rig.Read(t, c.dir, "starts"), fmt.Sprintln(active, before)) {
				t.Errorf("%s was not the last active:\n%s", active, rig.Read(t, c.dir, "starts"))
			}
			c.judge()
		})
	}
}
