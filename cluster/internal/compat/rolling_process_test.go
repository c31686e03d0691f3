//go:build process && linux

package compat

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/gdict"
)

// TestTheLatestReleaseRollsForwardAndBack replaces three members one by one, and then again by the release, under writes. Each member that has
// changed leads through a switchover.
func TestTheLatestReleaseRollsForwardAndBack(t *testing.T) {
	t.Parallel()
	gendac(t, head) // not while members run
	c := newCluster(t)
	c.write("cluster.yaml", rollingFile(t))
	c.start(seventh, names...)
	c.settled(0)
	w := startWriters(c)
	for _, release := range []string{head, seventh} {
		for _, name := range names {
			c.stop(syscall.SIGTERM, name)
			c.settled(0)
			c.start(release, name)
			c.settled(0)
			c.switchUnder(name, seventh)
			w.awaitMore()
		}
	}
	w.verify()
	c.judge()
}

func rollingFile(t *testing.T) string {
	t.Helper()
	return fmt.Sprintf("cluster: rolling\nmembers: {a: {addr: %q}, b: {addr: %q}, c: {addr: %q}}\n", rig.Addr(t), rig.Addr(t), rig.Addr(t)) +
		"timing: {election: 1s, lease: 3s, start_after: 3600ms}" + application + "groups: [{name: pair, run: [service], standby: 1}]\n"
}

// TestARollingUpgradeLosesNothing replaces three members of the second release one by one, under writes. In each mix an old and a new
// member lead through a switchover, and an active is killed.
//
//check:release it builds an earlier release
func TestARollingUpgradeLosesNothing(t *testing.T) {
	t.Parallel()
	gendac(t, head) // not while members run
	c := newCluster(t)
	file := rollingFile(t)
	c.write("cluster.yaml", file)
	c.write("field.yaml", strings.Replace(file, "  service:\n", "  service:\n    on_stop_failure: continue\n", 1))
	c.write("timing.yaml", strings.Replace(file, "3600ms", "4s", 1))
	refused := func(outdated string) {
		t.Helper()
		for line, feature := range map[string]string{
			"apply -f field.yaml": "applications.on_stop_failure", "apply -f timing.yaml": "live-timing", "confirm-stopped pair a": "wish:confirm-stopped",
		} {
			contains(t, c.ask(head, "a", line, admin.ExitConflict), outdated+" does not know "+feature)
		}
	}
	c.start(second, names...)
	c.settled(0)
	w := startWriters(c)
	for _, name := range names {
		w.awaitMore()
		c.stop(syscall.SIGTERM, name)
		if c.settled(0); name != "a" {
			refused(name) // it could come back as it was
		}
		c.start(head, name)
		c.settled(0)
		if name == "c" {
			break
		}
		refused("c")
		contains(t, c.ask(head, "a", "apply -f cluster.yaml", 0), "nothing differs")
		c.switchUnder("c", head)
		c.killActive()
		c.switchUnder("a", second)
	}
	w.awaitMore()
	w.verify()

	c.stop(syscall.SIGTERM, "c") // its features are remembered
	c.settled(0)
	c.ask(head, "a", "apply -f field.yaml --wait 0s", 0)
	c.start(second, "c")
	c.await("a", "the downgrade", func(s status) bool {
		return strings.Contains(fmt.Sprint(s.Alarms), "member-outdated: c does not know applications.on_stop_failure")
	})
	c.judge()
}

// switchUnder makes a member lead, and orders a switchover there with the command line of a release.
func (c *cluster) switchUnder(leader, client string) {
	c.t.Helper()
	c.await(leader, "itself lead", func(status) bool { // a transfer is refused while its target is behind the writers
		return c.client(client, leader, "group transfer gendac.cluster --to "+leader).Run() == nil
	})
	_, epoch := c.settled(0)
	c.ask(client, leader, "switchover pair", 0)
	c.settled(epoch)
}

func (c *cluster) killActive() {
	c.t.Helper()
	active, epoch := c.settled(0)
	c.stop(syscall.SIGKILL, active)
	c.settled(epoch)
	c.start(c.release[active], active)
	c.settled(epoch)
}

// writers store new keys through every member.
type writers struct {
	*cluster
	end func()

	mu           sync.Mutex
	acknowledged map[string][]string // keys, by member
}

func startWriters(c *cluster) *writers {
	ctx, cancel := context.WithCancel(c.t.Context())
	var all sync.WaitGroup
	w := &writers{cluster: c, acknowledged: map[string][]string{}, end: func() { cancel(); all.Wait() }}
	round := len(c.started) // so that later writers do not store the same keys again
	for name, addr := range c.admin {
		all.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				key := fmt.Sprint("write/", round, name, i)
				if _, err := (admin.Client{Addr: addr}).Dict().Store(ctx, key, []byte(key)); err == nil {
					w.mu.Lock()
					w.acknowledged[name] = append(w.acknowledged[name], key)
					w.mu.Unlock()
				}
				time.Sleep(20 * time.Millisecond)
			}
		})
	}
	return w
}

func (w *writers) awaitMore() {
	for _, name := range names {
		count := func() int {
			w.mu.Lock()
			defer w.mu.Unlock()
			return len(w.acknowledged[name])
		}
		before := count()
		w.await(name, "a write succeed", func(status) bool { return count() > before })
	}
}

func (w *writers) verify() {
	w.end()
	for name, addr := range w.admin {
		has := map[string]string{}
		_, err := admin.Client{Addr: addr}.Dict().List(w.t.Context(), gdict.Range{Prefix: "write/"}, gdict.Linearizable, false, func(e gdict.Entry) error {
			has[e.Key] = string(e.Value)
			return nil
		})
		rig.Check(w.t, err)
		for _, keys := range w.acknowledged {
			for _, key := range keys {
				if has[key] != key {
					w.t.Fatalf("%s has lost %s", name, key)
				}
			}
		}
		w.t.Logf("%s acknowledged %d writes", name, len(w.acknowledged[name]))
	}
}
