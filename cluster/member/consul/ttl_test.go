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
	for _, syncing := range []time.Duration{1100 * time.Millisecond, 3 * time.Second, 15 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			a := &syncingAgent{sync: syncing}
			a.listed = map[model.Unit]roles.State{}
			source := roles.NewSource(func(u model.Unit) roles.State {
				return roles.State{Unit: u, Held: true, Role: app.Active, Epoch: 1}
			}, func() []model.Unit { return nil })
			defer newPublication(a, source.Watch(), time.Second, config{logger: slog.New(slog.DiscardHandler)}).Close(t.Context())
			for i := range 1000 {
				source.Touch(model.Unit{Group: fmt.Sprint(i)})
			}
			time.Sleep(20 * time.Second)
			a.state.Lock()
			a.busy = time.Now().Add(1200 * time.Millisecond)
			a.state.Unlock()
			time.Sleep(2 * time.Minute)
			a.state.Lock()
			defer a.state.Unlock()
			if a.failures < 1 || a.failures > 2 || a.critical || a.ttl != time.Second {
				t.Errorf("a sync takes %v: the check failed %d times, critical=%t, TTL %v", syncing, a.failures, a.critical, a.ttl)
			}
		})
	}
}
