//go:build process && linux

package compat

import (
	"flag"
	"fmt"
	"strings"
	"syscall"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

var recorded = flag.String("record", "", "make testdata/RELEASE.tar.gz with the command of this release")

const pairOfAB = application + "groups: [{name: pair, members: [a, b], pair: {active: [service]}}]\n"

// TestDataOfEachReleaseOpens starts the work tree on the directories of a pair with a witness, and imports a backup. Each archive was made by
//
//	go test -tags process ./cluster/internal/compat -run TestDataOfEachReleaseOpens/RELEASE -record RELEASE
func TestDataOfEachReleaseOpens(t *testing.T) {
	t.Parallel()
	for i, release := range []string{first, second, third, fourth, fifth, sixth, seventh, eighth, ninth} {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			archive := abs(t, "testdata", release+".tar.gz")
			if *recorded == release {
				recordData(newCluster(t), release, fmt.Sprint("127.0.23.", i+1), archive)
			}
			c := newCluster(t)
			contains(t, run(t, c.dir, "tar", "-xvzf", archive), "counters/snapshot-")
			c.increment(head, "2")
			before := c.judge()
			c.start(head, names...)
			_, epoch := c.settled(before)
			c.ask(head, "a", "dict import backup --under restored/", 0)
			for _, name := range names {
				if got, want := c.ask(head, name, "dict list key/ --json --read linearizable", 0), rig.Read(t, c.dir, "entries"); got != want || !strings.Contains(got, "value-2") {
					t.Errorf("%s has\n%swant\n%s", name, got, want)
				}
			}
			contains(t, c.ask(head, "a", "dict list restored/", 0), "value-1", "value-2")
			if release != first {
				contains(t, c.ask(head, "a", "spec history", 0), "second-version")
				contains(t, c.ask(head, "a", "wishes", 0), "standing-wish")
				contains(t, c.ask(head, "a", "token list", 0), "dashboard")
				contains(t, c.ask(head, "a", "audit", 0), "key/2")
				contains(t, c.ask(head, "a", "history", 0), "takeover")
			}
			c.ask(head, "a", "switchover pair", 0)
			c.settled(epoch)
			c.judge()
		})
	}
}

// recordData uses a loopback address of its own, because the addresses are part of the data.
func recordData(c *cluster, release, host, archive string) {
	file := fmt.Sprintf("cluster: kept\nmembers: {a: {addr: '%[1]s:7231'}, b: {addr: '%[1]s:7232'}, c: {addr: '%[1]s:7233', witness: true}}", host) + pairOfAB
	c.write("cluster.yaml", file)
	c.start(release, names...)
	c.settled(0)
	c.ask(release, "a", "dict put key/1 value-1", 0)
	c.ask(release, "a", "dict put key/2 value-2", 0)
	_, epoch := c.settled(0)
	c.ask(release, "a", "switchover pair", 0)
	c.settled(epoch)
	if release != first {
		c.write("next.yaml", file+"trust_refusals: true\n")
		c.ask(release, "a", "apply -f next.yaml --reason second-version", 0)
		c.ask(release, "a", "block c --reason standing-wish", 0)
		c.ask(release, "a", "token create dashboard --access viewer", 0)
		c.await("a", "the switchover in its history", func(status) bool { return strings.Contains(c.ask(release, "a", "history", 0), "takeover") })
	}
	c.ask(release, "a", "dict export backup", 0)
	c.write("entries", c.ask(release, "a", "dict list key/ --json", 0))
	c.stop(syscall.SIGTERM, names...)
	c.increment(release, "1")
	run(c.t, c.dir, "tar", "--owner=0", "--group=0", "-czf", archive, "cluster.yaml", "starts", "entries", "backup", "counters", "a", "b", "c")
}

// increment runs testdata/snapshot with the source of a release, for the nth time on this directory.
func (c *cluster) increment(release, n string) {
	out := run(c.t, ".", program(c.t, release, "snapshot"), abs(c.t, c.dir, "counters"), n)
	contains(c.t, out, strings.Repeat(n, 50))
}
