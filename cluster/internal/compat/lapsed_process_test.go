//go:build process && linux

package compat

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// TestLapsedMarksOfARelease opens a cluster whose standby b has restarted while the active's member a was away in maintenance. Both have
// the same position, so only the stored mark says that b may lack writes. The archive is made with -record RELEASE.
func TestLapsedMarksOfARelease(t *testing.T) {
	t.Parallel()
	archive := abs(t, "testdata", eighth+"-lapsed.tar.gz")
	if *recorded == eighth {
		t.Run("record", func(t *testing.T) { recordLapsed(newCluster(t), eighth, archive) }) // the service of a ends with this subtest
	}
	c := newCluster(t)
	run(t, c.dir, "tar", "-xzf", archive)
	starts := rig.Read(t, c.dir, "starts")

	// Without a leader, b keeps the order as it was stored. A leader might see b restart once more, and note that by itself.
	c.start(head, "b")
	var order record.Order
	c.readRecord("b", "gendac/order/pair", &order)
	if order.Service == nil || !slices.Equal(order.Service.Marks["db"].Lapsed, []string{"b"}) {
		t.Errorf("the order has the service %+v, want b as lapsed", order.Service)
	}

	c.start(head, "c")
	c.await("b", "a lease", func(s status) bool { return s.Leader != "" && s.Lease > 0 })
	c.ask(head, "b", "unmaintain pair", 0)
	c.awaitAlarm("b", "unguarded")
	c.ask(head, "b", "confirm-stopped pair a", 0)
	c.awaitAlarm("b", "was not seen to stand by while a was away in maintenance")
	if now := rig.Read(t, c.dir, "starts"); now != starts {
		t.Errorf("a standby that may lack writes was promoted:\n%s", now)
	}
}

func recordLapsed(c *cluster, release, archive string) {
	c.write("cluster.yaml", "cluster: kept\nmembers: {a: {addr: '127.0.23.15:7231'}, b: {addr: '127.0.23.15:7232'}, c: {addr: '127.0.23.15:7233', witness: true}}"+database)
	c.write("position-a", "1000")
	c.write("position-b", "1000")
	c.start(release, names...)
	if active, _ := c.settled(0); active != "a" {
		c.t.Fatalf("%s is active", active)
	}
	awaitOrder := func(part string) {
		c.await("c", part, func(status) bool {
			order, _ := c.client(release, "c", "dict get gendac/order/pair").Output() // it fails while there is no leader
			return strings.Contains(string(order), part)
		})
	}
	awaitOrder(fmt.Sprintf("%q:1000", "position"))
	c.ask(release, "a", "maintain pair", 0)
	c.stop(syscall.SIGTERM, "a")
	c.stop(syscall.SIGKILL, "b")
	run(c.t, c.dir, "fuser", "--kill", "runs-b")
	c.start(release, "b")
	awaitOrder(`"lapsed":["b"]`)
	c.stop(syscall.SIGTERM, "b", "c")
	run(c.t, c.dir, "tar", "--owner=0", "--group=0", "--exclude=*.sock", "-czf", archive, "cluster.yaml", "starts", "position-a", "position-b", "b", "c")
}
