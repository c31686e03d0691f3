package platform_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/gendactest/internal/platform"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// A revision is one of the two releases of a cell.
type revision string

const former, next revision = "v1", "v2"

var (
	servers = []string{"server1", "server2", "server3"}
	workers = []string{"worker1", "worker2", "worker3"}
)

// slowTiming saves most of the heartbeats, which are most of a cell's work.
var slowTiming = spec.Timing{
	Heartbeat: 250 * ms, Election: 1250 * ms, Lease: 2500 * ms, ClockMargin: 500 * ms, StartAfter: 3250 * ms, Settle: 2000 * ms,
}

const ms = spec.Duration(time.Millisecond)

// A cell is one cluster of servers and thin workers, its service manager, and callers on every member.
type cell struct {
	platform.Platform
	t      *testing.T
	way    way
	row    row
	moment moment
	began  time.Time
	over   chan struct{} // closed at the end, which releases what hangs
	// shared is for what a column's processes have in common, such as a database.
	shared sync.Map

	isActing  atomic.Bool         // see code.does
	installed map[string]revision // the members that the service manager keeps running
	releases  sync.Map            // the release of each member's latest process
	callers
}

func playCell(t *testing.T, w way, r row, m moment, scene func(*cell)) {
	newCell := func() *cell { return &cell{t: t, way: w, row: r, moment: m, installed: map[string]revision{}} }
	c, members := newCell(), map[string]spec.Member{}
	for _, name := range slices.Concat(servers, workers) {
		c.installed[name], members[name] = former, described(name, former)
	}
	site := platform.Site{
		Spec:    newCell().configure(servers[0], former).Spec.With(members), // what c shares has to be made in virtual time
		Program: func(name string) node.Config { return c.configure(name, former) },
		Logs:    w.logs,
	}
	if *showLogs {
		site.Logs = t.Output()
	}
	platform.Play(t, site, func(p platform.Platform) {
		c.Platform, c.began, c.over = p, time.Now(), make(chan struct{})
		defer close(c.over)
		c.runPrograms()
		c.startCalling()
		c.pass(5 * time.Second)
		scene(c)
		c.audit()
	})
}

func described(name string, r revision) spec.Member {
	return spec.Member{Type: strings.TrimRight(name, "0123456789"), Labels: map[string]string{model.RevisionLabel: string(r)}}
}

func (c *cell) configure(name string, r revision) node.Config {
	declared := c.way.declare(&code{cell: c, member: name, revision: r})
	declared.program.Cluster = "table"
	if declared.program.Edit == nil {
		declared.program.Edit = func(s *spec.Spec) { s.Timing = slowTiming }
	}
	cfg, err := declared.program.Config(context.Background())
	if err != nil {
		panic(err)
	}
	if declared.adjust != nil {
		declared.adjust(&cfg)
	}
	cfg.Spec.Timing = slowTiming
	c.releases.Store(name, declared)
	return cfg
}

func (c *cell) releaseOf(p platform.Process) release {
	declared, _ := c.releases.Load(p.Name)
	return declared.(release)
}

// want reports the first failure of a cell. After it, nothing waits any more.
func (c *cell) want(holds bool, format string, args ...any) {
	c.t.Helper()
	if !holds && !c.t.Failed() {
		c.t.Errorf("after %v: %s\nthe last failed call: %v\nalarms: %q", time.Since(c.began), fmt.Sprintf(format, args...), c.lastError(), c.alarms())
	}
}

func (c *cell) process(name string) (_ platform.Process, runs bool) {
	for _, p := range c.Running() {
		if p.Name == name {
			return p, true
		}
	}
	return platform.Process{}, false
}

func (c *cell) start(name string, r revision) {
	c.installed[name] = r
	c.Start(name, described(name, r), c.configure(name, r))
	if p, runs := c.process(name); runs && c.releaseOf(p).run != nil {
		c.releaseOf(p).run(p)
	}
}

// runPrograms calls release.run on the first processes, and gives the groups that they open the time to seat their voters.
func (c *cell) runPrograms() {
	for _, p := range c.Running() {
		if run := c.releaseOf(p).run; run != nil {
			run(p)
			time.Sleep(2 * time.Second)
		}
	}
}

// stop stops a member gracefully, and kills it after the 90 s that systemd gives.
func (c *cell) stop(name string) {
	delete(c.installed, name)
	c.Stop(name)
	hasStopped := c.await(90*time.Second, func() bool {
		_, runs := c.process(name)
		return !runs
	})
	if !hasStopped {
		c.want(!c.row.isInnocent(), "%s does not stop", name)
		c.Kill(name)
	}
}

// await restarts dead members and judges outages each second, until a condition holds or the time is over.
func (c *cell) await(within time.Duration, holds func() bool) bool {
	for end := time.Now().Add(within); !holds(); {
		if !time.Now().Before(end) || c.t.Failed() {
			return false
		}
		time.Sleep(time.Second)
		c.judgeOutage()
		for _, name := range slices.Sorted(maps.Keys(c.installed)) {
			if _, runs := c.process(name); !runs {
				c.start(name, c.installed[name])
			}
		}
	}
	return true
}

func (c *cell) pass(d time.Duration) { c.await(d, func() bool { return false }) }
