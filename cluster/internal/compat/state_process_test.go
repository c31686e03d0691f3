//go:build process && linux

package compat

import (
	"fmt"
	"strings"
	"syscall"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

// The archives of this file are made as those of TestDataOfEachReleaseOpens are: with -run NAME -record RELEASE.

// TestEntitiesOfARelease opens states and remembered replies, both as JSON and as protobuf. The replies of 0.9 age by the hours of the
// default time, to which the age of the archive is one outage.
func TestEntitiesOfARelease(t *testing.T) {
	t.Parallel()
	for release, more := range map[string][]string{third: nil, ninth: {"default"}} {
		t.Run(release, func(t *testing.T) { // not in parallel: the address is part of the data
			archive := abs(t, "testdata", release+"-entities.tar.gz")
			deposit := func(release, dir, request string, balance int) {
				t.Helper()
				out := run(t, ".", program(t, release, "entities"), append([]string{abs(t, dir, "a"), request}, more...)...)
				contains(t, out, strings.Repeat(fmt.Sprintf("[%d]", balance), 40))
			}
			if *recorded == release {
				dir := t.TempDir()
				deposit(release, dir, "first", 10)
				deposit(release, dir, "second", 20)
				run(t, dir, "tar", "--owner=0", "--group=0", "-czf", archive, "a")
			}
			dir := t.TempDir()
			run(t, dir, "tar", "-xzf", archive)
			deposit(head, dir, "first", 10) // the remembered reply
			deposit(head, dir, "third", 30)
		})
	}
}

// TestMessagesOfARelease opens the directory of an admitted member, with durable messages, reminders and the reply to a Go type.
func TestMessagesOfARelease(t *testing.T) {
	t.Parallel()
	archive := abs(t, "testdata", fourth+"-messages.tar.gz")
	if *recorded == fourth {
		dir := t.TempDir()
		contains(t, run(t, ".", program(t, fourth, "messages"), abs(t, dir, "a"), "send"), "posts: 1")
		run(t, dir, "tar", "--owner=0", "--group=0", "-czf", archive, "a")
	}
	dir := t.TempDir()
	run(t, dir, "tar", "-xzf", archive)
	contains(t, run(t, root, program(t, head, "messages"), abs(t, dir, "a"), "receive"),
		"posts: 1", "bob: one two three, and 0 pending", "delayed: late, and 0 pending", "repeated: daily, and 1 pending")
}

// TestTypesAndVersionsOfARelease opens recorded types, and a group whose log has requests of two versions.
func TestTypesAndVersionsOfARelease(t *testing.T) {
	t.Parallel()
	archive := abs(t, "testdata", sixth+"-versions.tar.gz")
	if *recorded == sixth {
		dir, old := t.TempDir(), program(t, sixth, "versions")
		contains(t, run(t, ".", old, abs(t, dir, "a"), "first"), "sold 1, visits 1")
		contains(t, run(t, ".", old, abs(t, dir, "a"), "second"), "sold 101, visits 2")
		run(t, dir, "tar", "--owner=0", "--group=0", "-czf", archive, "a")
	}
	dir, current := t.TempDir(), program(t, head, "versions")
	run(t, dir, "tar", "-xzf", archive)
	contains(t, run(t, root, current, abs(t, dir, "a"), "retyped"), `"state.Count string"`)
	contains(t, run(t, root, current, abs(t, dir, "a"), "second"), "sold 201, visits 3")
}

// database is a service with roles. Its position is the content of the file position-MEMBER.
const database = `
applications:
  db:
    command: [sh, -c, 'echo standby >role-$GENDAC_MEMBER; exec 9>runs-$GENDAC_MEMBER; flock 9; exec sleep 3600']
    promote: [sh, -c, 'echo active >role-$GENDAC_MEMBER; echo $GENDAC_MEMBER $GENDAC_EPOCH >>starts']
    demote: [sh, -c, 'echo standby >role-$GENDAC_MEMBER']
    probe:
      command: [sh, -c, 'm=$GENDAC_MEMBER; role=$(cat role-$m); flock -ns runs-$m true && role=stopped; echo role=$role position=$(cat position-$m)']
groups: [{name: pair, members: [a, b], pair: {active: [db]}}]
`

// TestPositionsOfARelease opens a cluster whose standby b stopped before the active a wrote on. Only the stored position says so. The test
// reads that position from the data directories, and from a backup file.
func TestPositionsOfARelease(t *testing.T) {
	t.Parallel()
	archive := abs(t, "testdata", third+"-positions.tar.gz")
	if *recorded == third {
		recordPositions(newCluster(t), third, archive)
	}
	for _, from := range []string{"directories", "backup"} { // not in parallel: the addresses are part of the data
		t.Run(from, func(t *testing.T) {
			c := newCluster(t)
			run(t, c.dir, "tar", "-xzf", archive)
			before, starts := c.judge(), rig.Read(t, c.dir, "starts")
			if from == "backup" {
				run(t, c.dir, "rm", "-r", "a", "b", "c")
				run(t, c.dir, gendac(t, head), "restore", "backup", "--name", "c", "--data", "c", "--expect", "2")
			}
			c.start(head, "c", "b")
			c.await("b", "a lease", func(s status) bool { return s.Leader != "" && s.Lease > 0 })
			if from == "backup" {
				c.ask(head, "b", "resume", 0)
			}
			c.await("b", "that it is behind", func(s status) bool { return strings.Contains(fmt.Sprint(s.Alarms), "not-promotable") })
			if now := rig.Read(t, c.dir, "starts"); now != starts {
				t.Fatalf("a standby that is behind was promoted:\n%s", now)
			}
			c.start(head, "a")
			if active, _ := c.settled(before); active != "a" {
				t.Errorf("%s is active", active)
			}
			c.judge()
		})
	}
}

func recordPositions(c *cluster, release, archive string) {
	c.write("cluster.yaml", "cluster: kept\nmembers: {a: {addr: '127.0.23.11:7231'}, b: {addr: '127.0.23.11:7232'}, c: {addr: '127.0.23.11:7233', witness: true}}"+database)
	c.write("position-a", "1000")
	c.write("position-b", "1000")
	c.start(release, names...)
	if active, _ := c.settled(0); active != "a" {
		c.t.Fatalf("%s is active", active)
	}
	c.stop(syscall.SIGTERM, "b")
	c.write("position-a", "2000")
	c.ask(release, "a", "halt pair", 0) // it stores the final position
	c.stop(syscall.SIGTERM, "a")
	c.start(release, "b")
	c.await("b", "a lease", func(s status) bool { return s.Leader != "" && s.Lease > 0 })
	c.ask(release, "b", "start pair", 0)
	c.ask(release, "b", "backup backup", 0)
	c.stop(syscall.SIGTERM, "b", "c")
	run(c.t, c.dir, "tar", "--owner=0", "--group=0", "-czf", archive, "cluster.yaml", "starts", "position-a", "position-b", "backup", "a", "b", "c")
}
