//go:build process && linux

package compat

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
)

// TestAMixedClusterIsGivenServersAndThinMembers begins with a member each of 0.3, 0.4 and head, under writes. Each leads through a switchover.
// Then all are upgraded, servers take their votes, thin workers take their unit, and they leave.
//
//check:release it builds two earlier releases
func TestAMixedClusterIsGivenServersAndThinMembers(t *testing.T) {
	t.Parallel()
	releases := map[string]string{"a": third, "b": fourth, "c": head}
	for _, release := range releases {
		gendac(t, release) // not while members run
	}
	c, seed := newCluster(t), rig.Addr(t)
	const (
		common = "cluster: mixed\ntiming: {election: 1s, lease: 3s, start_after: 3600ms}" + application
		types  = "member_types: {server: {open: true, votes: true}, worker: {open: true, thin: true}}\n"
		onThin = "groups: [{name: pair, types: [worker], run: [service], standby: 1}]\n"
		onAll  = "groups: [{name: pair, run: [service], standby: 1}]\n"
	)
	named := fmt.Sprintf("members: {a: {addr: %q}, b: {addr: %q}, c: {addr: %q}}\n", rig.Addr(t), rig.Addr(t), seed)
	c.write("cluster.yaml", common+named+onAll)
	c.write("both.yaml", common+named+types+onAll)
	c.write("open.yaml", common+types+onThin)
	for _, name := range names {
		c.start(releases[name], name)
	}
	c.settled(0)
	w := startWriters(c)
	for _, name := range names {
		c.switchUnder(name, head)
		w.awaitMore()
	}
	contains(t, c.ask(head, "c", "apply -f both.yaml", admin.ExitConflict), "a does not know", "b does not know")

	for _, name := range []string{"a", "b"} {
		c.stop(syscall.SIGTERM, name)
		c.start(head, name)
		c.settled(0)
		w.awaitMore()
	}
	c.ask(head, "c", "apply -f both.yaml --wait 0s", 0)
	servers, workers := []string{"s1", "s2", "s3"}, []string{"w1", "w2"}
	c.startOpen("server", seed, servers...)
	c.startOpen("worker", seed, workers...)
	c.await("c", "the servers vote, and the workers up", func(s status) bool {
		isSettled := func(m admin.Member) bool { return m.State == "up" && m.Voter == slices.Contains(servers, m.Name) }
		return len(s.Members) == len(c.running) && !s.Changing && !slices.ContainsFunc(s.Members, func(m admin.Member) bool { return !isSettled(m) })
	})
	w.verify()
	earlier := w
	w = startWriters(c) // through the new members too

	c.ask(head, "s1", "apply -f open.yaml --wait 0s", 0)
	for _, name := range names {
		_ = c.running[name].Wait() // a removed member exits by itself
		delete(c.running, name)
		delete(c.admin, name)
	}
	c.await("w1", "the pair on the workers", func(s status) bool {
		return len(s.Members) == len(c.running) && strings.HasPrefix(s.Groups[0].Active, "w")
	})
	active, epoch := c.settled(0)
	c.stop(syscall.SIGKILL, active)
	delete(c.admin, active)
	c.await("s1", "the other worker active", func(s status) bool { return s.Groups[0].Epoch > epoch && s.Groups[0].Phase == "running" })
	earlier.verify()
	w.verify()
	if len(w.acknowledged["w1"]) == 0 || len(w.acknowledged["w2"]) == 0 {
		t.Error("a thin member has acknowledged no write")
	}
	c.judge()
}

// startOpen starts members of an open type, of head.
func (c *cluster) startOpen(openType, join string, members ...string) {
	for _, name := range members {
		c.admin[name] = rig.Addr(c.t)
		p := rig.Start(c.t, command(c.t, c.dir, gendac(c.t, head), "node", "-f", "both.yaml", "--type", openType, "--name", name, "--data", name,
			"--bind", rig.Addr(c.t), "--join", join, "--admin", c.admin[name]))
		c.running[name], c.release[name], c.started = p, head, append(c.started, p)
	}
}
