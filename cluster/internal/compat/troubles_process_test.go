//go:build process && linux

package compat

import (
	"encoding/json"
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/internal/assembly/rollout"
	"github.com/gendac/gendac/cluster/internal/control/store"
)

const troubledFile = `
cluster: kept
members: {a: {addr: '127.0.23.12:7231'}, b: {addr: '127.0.23.12:7232'}, c: {addr: '127.0.23.12:7233', witness: true}}
applications:
  service:
    command: [sh, -c, 'echo $GENDAC_MEMBER $GENDAC_EPOCH >>starts; exec sleep 3600']
    on_stop: [test, '!', -e, stop-fails]
groups: [{name: pair, members: [a, b], pair: {active: [service]}}]
`

// TestTroublesOfARelease opens a cluster with an approval, a crash loop of c, an old copy of c's directory, and a failed stop that the guard
// of a has reported. The guard's own debts are only in memory. The archive is made with -record RELEASE.
func TestTroublesOfARelease(t *testing.T) {
	t.Parallel()
	archive := abs(t, "testdata", seventh+"-troubles.tar.gz")
	if *recorded == seventh {
		t.Run("record", func(t *testing.T) { recordTroubles(newCluster(t), seventh, archive) }) // the guard ends with this subtest
	}
	c := newCluster(t)
	run(t, c.dir, "tar", "-xzf", archive)
	before := c.judge()

	// The counts and the approval have expired by now. Without a leader, b keeps the records as they were stored.
	c.start(head, "b")
	var membership store.Membership
	c.readRecord("b", store.Reserved+"membership", &membership)
	contains(t, fmt.Sprint(membership.Crashes.Alarms()), "c (3 times)")
	var approval rollout.Approval
	c.readRecord("b", store.Reserved+"approval", &approval)
	if then := membership.Crashes["c"].At; approval.At(then) != "v42" || approval.At(then.Add(2*time.Hour)) != "" {
		t.Errorf("the approval is %+v, want v42 for an hour from %v", approval, then)
	}

	// Only the holdings on b's disk say that c has stored more than the copy has.
	oldCopy := rig.Start(t, command(t, c.dir, gendac(t, head), "node", "-f", "cluster.yaml", "--name", "c", "--data", "old-c", "--admin", c.admin["c"]))
	if oldCopy.Wait() == nil {
		t.Error("the old copy has ended without an error")
	}
	contains(t, oldCopy.Log.String(), "older copy")

	c.start(head, "c")
	c.await("b", "a lease", func(s status) bool { return s.Leader != "" && s.Lease > 0 })
	time.Sleep(3 * time.Second) // over twice start_after, when a unit without a hold fails over
	c.awaitAlarm("b", "stop-failed")
	if epoch := c.judge(); epoch != before {
		t.Fatalf("the held unit has started in epoch %d", epoch)
	}
	c.ask(head, "b", "confirm-stopped pair a", 0)
	c.start(head, "a")
	c.settled(before)
	c.judge()
}

func recordTroubles(c *cluster, release, archive string) {
	c.write("cluster.yaml", troubledFile)
	c.start(release, names...)
	c.settled(0)
	c.stop(syscall.SIGTERM, "c")
	run(c.t, c.dir, "cp", "-a", "c", "old-c")
	c.start(release, "c")
	c.settled(0)
	for range 3 {
		c.stop(syscall.SIGKILL, "c")
		c.start(release, "c")
		c.settled(0)
		time.Sleep(time.Second) // the leader counts a crash once the next process has described itself
	}
	c.awaitAlarm("b", "crash-loop")
	c.ask(release, "b", "approve v42 --for 1h", 0)
	if active, _ := c.settled(0); active != "a" {
		c.t.Fatalf("%s is active", active)
	}
	c.write("stop-fails", "")
	c.stop(syscall.SIGKILL, "a")
	c.awaitAlarm("b", "stop-failed")
	c.stop(syscall.SIGKILL, "b", "c")
	run(c.t, c.dir, "tar", "--owner=0", "--group=0", "-czf", archive, "cluster.yaml", "starts", "a", "b", "c", "old-c")
}

func (c *cluster) awaitAlarm(member, alarm string) {
	c.t.Helper()
	c.await(member, alarm, func(s status) bool { return strings.Contains(fmt.Sprint(s.Alarms), alarm) })
}

// readRecord decodes an entry of a member's own replica.
func (c *cluster) readRecord(member, key string, into any) {
	c.t.Helper()
	c.await(member, key, func(status) bool {
		value, err := c.client(head, member, "dict get --read local "+key).Output()
		return err == nil && json.Unmarshal(value, into) == nil
	})
}
