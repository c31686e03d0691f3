package platform_test

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/gendactest/internal/platform"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
)

// The judge sees only what callers and operators see:
//
//  1. If most calls fail for alarmWithin, every member that has run that long has shown an alarm that names the group.
//  2. When the cause has gone, callers are served and the alarms end. The only command is what an alarm advises.
//  3. Every acknowledged write is in the ledger, and none twice.

const (
	callEvery       = 250 * time.Millisecond
	callTime        = 8 * time.Second // a failover takes less
	alarmWithin     = 40 * time.Second
	healsWithin     = 3 * time.Minute // includes the back-off of a unit that has failed everywhere
	alarmsEndWithin = 6 * time.Minute // restart-loop counts the last five
	window          = 10 * time.Second
)

// callers write to the ledger from every member in turn.
type callers struct {
	isCalling atomic.Bool
	lastID    atomic.Int64
	calls     sync.WaitGroup
	// lastAlarm is when each process last showed an alarm, or else was first seen.
	lastAlarm map[platform.Process]time.Time

	mu    sync.Mutex
	ended []outcome
}

type outcome struct {
	id  string
	at  time.Time
	err error
}

// isServed is also true if the handler has answered with an error of its own, which crosses the network as text.
func (o outcome) isServed() bool {
	return o.err == nil || strings.Contains(o.err.Error(), errRejected.Error()) || strings.Contains(o.err.Error(), errProviderDown.Error())
}

func (c *cell) startCalling() {
	c.lastAlarm = map[platform.Process]time.Time{}
	c.isCalling.Store(true)
	c.calls.Go(func() {
		for ; c.isCalling.Load(); time.Sleep(callEvery) {
			if c.row != idle || !c.isActing.Load() {
				c.call()
			}
			if c.row == slow && c.isActing.Load() {
				time.Sleep(slowCall)
			}
		}
	})
}

func (c *cell) call() {
	running, n := c.Running(), int(c.lastID.Add(1))
	if len(running) == 0 {
		return
	}
	from, id, patience := running[n%len(running)], strconv.Itoa(n), callTime
	if c.row == busy {
		patience = 2 * time.Minute
	}
	write := c.releaseOf(from).write
	c.calls.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		err := write(ctx, from, id)
		if !slices.Contains(c.Running(), from) { // the caller has ended with its process
			return
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.ended = append(c.ended, outcome{id, time.Now(), err})
	})
}

// count returns the outcomes of the window that ended so long ago.
func (c *callers) count(ago time.Duration) (served, failed int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, o := range c.ended {
		switch age := time.Since(o.at); {
		case age < ago || age >= ago+window:
		case o.isServed():
			served++
		default:
			failed++
		}
	}
	return served, failed
}

func (c *callers) lastError() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, o := range slices.Backward(c.ended) {
		if !o.isServed() {
			return o.err
		}
	}
	return nil
}

// alarmsOn returns the alarms above a notice that name the group.
func alarmsOn(p platform.Process) []string {
	o, _ := p.Overview(admin.Selection{})
	return adminserver.Texts(slices.DeleteFunc(o.Alarms, func(a admin.Alarm) bool { return a.Severity == admin.Notice || !strings.Contains(a.Text, group) }))
}

// hasNoticeOfNoReply is all that a leader behaviour causes by NoReply outside a rollout, since an idle queue does the same.
func hasNoticeOfNoReply(p platform.Process) bool {
	o, _ := p.Overview(admin.Selection{})
	return slices.ContainsFunc(o.Alarms, func(a admin.Alarm) bool {
		return a.Name == "calls-unanswered" && strings.Contains(a.Text, group) && strings.Contains(a.Text, "return genleader.Wait()")
	})
}

func (c *cell) alarms() (texts []string) {
	for _, p := range c.Running() {
		texts = append(texts, alarmsOn(p)...)
	}
	slices.Sort(texts)
	return slices.Compact(texts)
}

func (c *cell) judgeOutage() {
	var lasts time.Duration
	for ; lasts < alarmWithin; lasts += window {
		if served, failed := c.count(lasts); failed <= served {
			break
		}
	}
	for _, p := range c.Running() {
		if lasts == 0 || c.lastAlarm[p].IsZero() || len(alarmsOn(p)) > 0 || hasNoticeOfNoReply(p) {
			c.lastAlarm[p] = time.Now()
		}
		c.want(lasts < alarmWithin || time.Since(c.lastAlarm[p]) < alarmWithin, "most calls fail, and %s has no alarm that names the group", p.Name)
	}
}

// audit ends the cause, and judges the recovery and the ledger.
func (c *cell) audit() {
	c.isActing.Store(false)
	if c.way.mend != nil && len(c.alarms()) > 0 {
		c.way.mend(c)
	}
	c.want(c.await(healsWithin, func() bool {
		served, failed := c.count(0)
		return served >= len(rolloutOrder) && failed == 0
	}), "callers are not served again")
	c.want(c.await(alarmsEndWithin, func() bool { return len(c.alarms()) == 0 }), "an alarm stays")
	c.isCalling.Store(false)
	c.calls.Wait()
	if c.t.Failed() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), callTime)
	defer cancel()
	from := c.Running()[0]
	ledger, err := c.releaseOf(from).read(ctx, from)
	c.want(err == nil, "the ledger cannot be read: %v", err)
	for _, o := range c.ended {
		c.want(o.err != nil || ledger[o.id] > 0, "the acknowledged write %s is lost", o.id)
	}
	for id, times := range ledger {
		c.want(times <= 1, "the write %s was made %d times", id, times)
	}
}
