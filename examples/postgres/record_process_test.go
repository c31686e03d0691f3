//go:build process && linux

package main

import (
	"os"
	"syscall"
	"testing"
	"time"
)

var everybody = []string{"a1", "b1", "w1"}

// leavesOnlyB1Current has a1 shut down in order, and b1 take an order alone. Then all members and their state are lost. So a1 can tell its
// position at once, and b1 only when it has read its log.
func (s trial) leavesOnlyB1Current() {
	s.t.Helper()
	s.must(s.end("a1", syscall.SIGTERM))
	s.must(s.sell(s.t.Context(), "b1", time.Now()))
	s.cutPower("b1")
	s.must(s.end("w1", syscall.SIGKILL))
	for _, member := range everybody {
		s.must(os.RemoveAll(s.path(member + ".state")))
	}
}

// servesFromB1 fails at once if a1 takes the next order.
func (s trial) servesFromB1() {
	s.t.Helper()
	s.awaitOrder(`(?m)^db +\w1 .*running`, "status")
	if recovers, _ := s.local(s.t.Context(), "b1", "select pg_is_in_recovery()"); recovers != "f" {
		s.t.Fatalf("b1 has the later timeline, and is not the primary: %s", recovers)
	}
	s.must(s.sell(s.t.Context(), "b1", time.Now()))
}

func TestANewClusterFindsTheLaterTimeline(t *testing.T) {
	s := newShop(t)
	s.leavesOnlyB1Current()
	s.must(s.start(everybody...))
	s.servesFromB1()
	s.takes("b1", "a1")
}

//check:release it takes half a minute with real servers
func TestARestoredClusterFindsTheLaterTimeline(t *testing.T) {
	s := newShop(t)
	_, err := s.order(t.Context(), "backup", s.path("cluster.backup"))
	s.must(err)
	s.leavesOnlyB1Current()
	_, err = run(t.Context(), nil, s.path("gendac"), "restore", s.path("cluster.backup"), "--name", "a1", "--data", s.path("a1.state"))
	s.must(err)
	s.must(s.start(everybody...))
	s.servesFromB1()
	_, err = s.order(t.Context(), "resume")
	s.must(err)
	s.takes("b1", "a1")
}
