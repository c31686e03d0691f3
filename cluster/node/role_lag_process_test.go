//go:build process

package node

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/spec"
)

type mute struct{ app.Defaults }

func (mute) Start(*app.Context, app.Start) error { return nil }

type caughtUp struct{ mute }

func (caughtUp) Lag() time.Duration { return 0 }

// A measuring service has a probe, which knows the lag only at times.
type measuring struct {
	mute
	knows *atomic.Bool
}

func (m measuring) Probe(context.Context, app.Site) (app.Probe, error) {
	return app.Probe{Role: app.FoundStandby, HasLag: m.knows.Load()}, nil
}

func TestAStandbysLagIsUnknownUnlessItIsMeasured(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	var err error
	if c.spec, err = spec.Parse([]byte(`
cluster: demo
timing: {lease: 4s, start_after: 5s, settle: 1m}
members: {a1: {}, b1: {}, w1: {witness: true}}
applications: {mute: {}, follows: {}, probed: {probe: {interval: 100ms}}}
groups:
  - {name: mute, members: [a1, b1], pair: {active: [mute]}}
  - {name: follows, members: [a1, b1], pair: {active: [mute, follows]}}
  - {name: probed, members: [a1, b1], pair: {active: [follows, probed]}}
`)); err != nil {
		t.Fatal(err)
	}
	var knows atomic.Bool
	c.apps = func(string) app.Registry {
		return app.Registry{
			"mute": func() app.App { return mute{} }, "follows": func() app.App { return caughtUp{} },
			"probed": func() app.App { return measuring{knows: &knows} },
		}
	}
	c.start("a1", "b1", "w1")
	unknown := func(unit string, want bool) {
		t.Helper()
		c.eventually("the lag of "+unit, func() bool {
			held, err := c.nodes["b1"].Role(unit, app.Standby)
			return err == nil && held.LagUnknown == want
		})
	}
	unknown("mute", true)
	unknown("follows", false)
	for _, now := range []bool{false, true, false} {
		knows.Store(now)
		unknown("probed", !now)
	}
	if held, err := c.nodes["a1"].Role("mute", app.Active); err != nil || held.LagUnknown {
		t.Errorf("the active: %+v, %v", held, err)
	}
}
