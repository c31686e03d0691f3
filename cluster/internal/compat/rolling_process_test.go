//go:build process && linux

package compat

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/gdict"
)

// TestTheLatestReleaseRollsForwardAndBack replaces three members one by one, and then again by the release, under writes and calls. Each member
// that has changed leads through a switchover, and in each direction an active is killed.
func TestTheLatestReleaseRollsForwardAndBack(t *testing.T) {
	t.Parallel()
	gendac(t, head) // not while members run
	gendac(t, latest)
	c := newCluster(t)
	old, current := sharedProgram(t, "calls")
	c.programs = map[string]string{latest: old, head: current}
	c.write("cluster.yaml", rollingFile(t, "  reply: {}\n  wallets: {}\n", ", {name: reply, run: [reply]}, {name: wallets, copies: 4, run: [wallets]}"))
	c.start(latest, names...)
	c.settled(0)
	w := startWriters(c)
	for _, release := range []string{head, latest} {
		for _, name := range names {
			c.stop(syscall.SIGTERM, name)
			c.settled(0)
			c.start(release, name)
			c.settled(0)
			c.switchUnder(name, latest)
			if name == "b" {
				c.killActive()
			}
			w.awaitMore()
			c.awaitMoreCalls()
			if s, err := c.status(name); err != nil || strings.Contains(fmt.Sprint(s.Alarms), "member-outdated") {
				t.Errorf("%s has the alarms %v: %v", name, s.Alarms, err)
			}
		}
	}
	w.verify()
	c.verifyCalls()
	c.judge()
}

func rollingFile(t *testing.T, moreApplications, moreGroups string) string {
	t.Helper()
	return fileAt(func(string) string { return rig.Addr(t) }, moreApplications, moreGroups)
}

func fileAt(addr func(member string) string, moreApplications, moreGroups string) string {
	return fmt.Sprintf("cluster: rolling\nmembers: {a: {addr: %q}, b: {addr: %q}, c: {addr: %q}}\n", addr("a"), addr("b"), addr("c")) +
		"timing: {election: 1s, lease: 3s, start_after: 3600ms}" + application + moreApplications +
		"groups: [{name: pair, run: [service], standby: 1}" + moreGroups + "]\n"
}

//check:release it builds an earlier release
func TestAMemberOf07IsNamed(t *testing.T) {
	t.Parallel()
	gendac(t, seventh) // not while members run
	c := newCluster(t)
	c.write("cluster.yaml", rollingFile(t, "", ""))
	c.start(head, "a", "b")
	c.start(seventh, "c")
	for _, name := range []string{"a", "b"} {
		c.awaitAlarm(name, "member-outdated: c runs a release older than 0.8")
	}
	c.stop(syscall.SIGTERM, "c")
	c.start(head, "c")
	c.await("a", "no such alarm", func(s status) bool { return !strings.Contains(fmt.Sprint(s.Alarms), "member-outdated") })
}

// deposited is what testdata/calls logs for each round of its calls.
var deposited = regexp.MustCompile(`(?m)^deposited (\S+) (\d+)$`)

// awaitMoreCalls waits for a further round of calls on each member.
func (c *cluster) awaitMoreCalls() {
	for name, p := range c.running {
		before := strings.Count(p.Log.String(), "deposited ")
		c.await(name, "its calls succeed", func(status) bool { return strings.Count(p.Log.String(), "deposited ") > before })
	}
}

// verifyCalls compares each wallet with what its process was told. A process that has ended may have had one more deposit under way.
func (c *cluster) verifyCalls() {
	for _, p := range c.started {
		log := p.Log.String()
		rounds := deposited.FindAllStringSubmatch(log, -1)
		if strings.Contains(log, "WRONG") {
			c.t.Errorf("%s has got a wrong reply", p)
		}
		if len(rounds) == 0 {
			continue
		}
		key, told := rounds[len(rounds)-1][1], rig.Must(strconv.Atoi(rounds[len(rounds)-1][2]))
		out := c.ask(head, "a", "call wallets "+key+" Deposit {}", 0)
		if has := rig.Must(strconv.Atoi(strings.TrimSpace(out))); has < told || (has > told+1 && p.HasEnded()) {
			c.t.Errorf("%s has %d after %d acknowledged deposits", key, has, told)
		}
	}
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
