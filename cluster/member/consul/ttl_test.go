package consul

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
)

// A syncingAgent takes no renewal while it writes a change of its check's health to its servers, as Consul's agent does.
type syncingAgent struct {
	published
	sync time.Duration // how long that takes

	state         sync.Mutex
	busy, expires time.Time
	ttl           time.Duration
	critical      bool
	failures      int
}

// try returns how long the agent stays busy, or takes a renewal.
func (a *syncingAgent) try(ttl time.Duration) time.Duration {
	a.state.Lock()
	defer a.state.Unlock()
	now := time.Now()
	if !now.Before(a.busy) && !a.critical && a.ttl > 0 && now.After(a.expires) {
		a.critical, a.busy = true, now.Add(a.sync)
		a.failures++
	}
	if now.Before(a.busy) {
		return a.busy.Sub(now)
	}
	if a.critical {
		a.busy = now.Add(a.sync)
	}
	a.critical, a.ttl, a.expires = false, ttl, now.Add(ttl)
	return 0
}

func (a *syncingAgent) renew(ctx context.Context, ttl time.Duration) (bool, error) {
	for busy := a.try(ttl); busy > 0; busy = a.try(ttl) {
		if !sleep(ctx, busy) {
			return false, ctx.Err()
		}
	}
	return false, nil
}

func TestRolesStopFlappingAfterAPauseOfTheAgent(t *testing.T) {
	for _, c := range []struct {
		roles       int
		pause, sync time.Duration
		failures    int
		ttl         time.Duration // in the end
	}{
		{100, 1200 * time.Millisecond, 3 * time.Second, 1, time.Second},
		{1000, 1200 * time.Millisecond, 3 * time.Second, 0, 5 * time.Second},
		{1000, 6 * time.Second, 8 * time.Second, 1, 16 * time.Second}, // a gap counts from the sending of a renewal, so it spans failure and recovery
		{1000, 6 * time.Second, 40 * time.Second, 1, 61 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			a := &syncingAgent{sync: c.sync}
			a.listed = map[model.Unit]roles.State{}
			source := roles.NewSource(func(u model.Unit) roles.State {
				return roles.State{Unit: u, Held: true, Role: app.Active, Epoch: 1}
			}, func() []model.Unit { return nil })
			defer newPublication(a, source.Watch(), time.Second, config{logger: slog.New(slog.DiscardHandler)}).Close(t.Context())
			for i := range c.roles {
				source.Touch(model.Unit{Group: fmt.Sprint(i)})
			}
			time.Sleep(20 * time.Second)
			a.state.Lock()
			a.busy = time.Now().Add(c.pause)
			a.state.Unlock()
			time.Sleep(3 * time.Minute)
			a.state.Lock()
			defer a.state.Unlock()
			if a.failures != c.failures || a.critical || a.ttl.Truncate(time.Second) != c.ttl {
				t.Errorf("%+v: the check failed %d times, critical=%t, TTL %v", c, a.failures, a.critical, a.ttl)
			}
		})
	}
}
