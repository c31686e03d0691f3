package platform_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

var moments = map[moment]func(*cell){steady: (*cell).inSteadyService, rollout: (*cell).inRollout, rollback: (*cell).inRollback}

// rolloutOrder is the manual's.
var rolloutOrder = slices.Concat(servers, workers)

const (
	faultLasts   = alarmWithin + 10*time.Second
	gatePatience = 90 * time.Second // longer than any trial
)

func (c *cell) inSteadyService() {
	activations := c.Activations()
	c.act()
	if c.row == cannotStart || c.row == cannotStop { // neither shows before the code has to move
		for _, name := range c.hosts() {
			c.stop(name)
			c.start(name, former)
			c.pass(5 * time.Second)
		}
	}
	c.pass(faultLasts)
	if c.row.isInnocent() {
		c.want(c.Activations() == activations, "innocent code was restarted or moved %d times", c.Activations()-activations)
		c.want(c.lastError() == nil, "a call to innocent code has failed")
		c.want(c.row == providerDown || len(c.alarms()) == 0, "innocent code has an alarm")
	}
}

func (c *cell) inRollout() {
	c.act()
	stalled := c.rollOut(next, rolloutOrder)
	if c.row.isInnocent() {
		c.want(stalled == nil, "an innocent release is held back: %v", stalled)
		return
	}
	if c.row != cannotStop { // a canary is not stopped, and serves its callers
		c.want(stalled != nil, "a bad release has passed every gate")
		c.want(len(c.alarms()) > 0, "no alarm names the group, and %v", stalled)
	}
	c.rollBack()
}

func (c *cell) inRollback() {
	c.act()
	for _, name := range c.hosts() {
		c.Kill(name)
		c.installed[name] = next
		c.pass(3 * time.Second)
	}
	c.pass(faultLasts)
	c.rollBack()
}

// act makes the code begin with what its row says, unless a release brings that.
func (c *cell) act() {
	c.isActing.Store(true)
	if c.row == busy {
		for range 400 {
			c.call()
		}
	}
}

func (c *cell) hosts() []string {
	if c.way.onServers {
		return rolloutOrder
	}
	return workers
}

// rollBack replaces the members in reverse order, so it begins where the rollout has stalled.
func (c *cell) rollBack() {
	if c.row == endsProcess && c.way.onServers && c.moment == rollback { // no gate can answer, so the manual starts all servers anew
		for _, name := range servers {
			c.Kill(name)
			c.installed[name] = former
		}
	}
	order := slices.Clone(rolloutOrder)
	slices.Reverse(order)
	stalled := c.rollOut(former, order)
	c.want(stalled == nil, "the rollback is held back: %v", stalled)
}

// rollOut replaces one member at a time by the manual's three steps, and returns what a gate has said if it stalls.
func (c *cell) rollOut(to revision, order []string) (stalled error) {
	left := slices.DeleteFunc(slices.Clone(order), func(name string) bool { return c.installed[name] == to })
	passes := func(gate func() error) bool {
		return c.await(gatePatience, func() bool {
			stalled = gate()
			return stalled == nil
		})
	}
	for len(left) > 0 {
		at := 0
		mayStop := func() error {
			if to == former { // the manual begins with the member that has the alarm
				at = max(0, slices.IndexFunc(left, func(name string) bool { return c.okToStop(name) == nil }))
			}
			return c.okToStop(left[at])
		}
		if !passes(mayStop) {
			return fmt.Errorf("ok-to-stop %s: %w", left[at], stalled)
		}
		name := left[at]
		left = slices.Delete(left, at, at+1)
		c.stop(name)
		c.start(name, to)
		if !passes(func() error { return c.proven(name) }) {
			return fmt.Errorf("ready --proven on %s: %w", name, stalled)
		}
	}
	return nil
}

var errDown = errors.New("the process does not run")

func (c *cell) okToStop(name string) error {
	running := c.Running()
	if len(running) == 0 {
		return errDown
	}
	ctx, cancel := context.WithTimeout(context.Background(), callTime)
	defer cancel()
	losses, err := running[0].Control().OkToStop(ctx, name)
	if len(losses) > 0 {
		return fmt.Errorf("%v", losses)
	}
	return err
}

func (c *cell) proven(name string) error {
	p, runs := c.process(name)
	if !runs {
		return errDown
	}
	ctx, cancel := context.WithTimeout(context.Background(), callTime)
	defer cancel()
	if err := p.Ready(ctx); err != nil {
		return err
	}
	return p.Proven()
}
