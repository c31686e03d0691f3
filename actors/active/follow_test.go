package active_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/behaviours/process"
)

func TestAMonitorHearsOfEachActivationOnce(t *testing.T) {
	on(t, func(t *testing.T, c *cluster, target *active.Target) {
		var heard []uint64
		watcher := c.system.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
			if changed, is := ctx.Message().(*active.Changed); is {
				heard = append(heard, changed.Epoch)
			}
		}))
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		for _, step := range []func(){
			func() { target.Monitor(ctx, watcher) },
			func() { c.choose(&activation{epoch: 1}) },
			func() { c.choose(c.now) }, // only the standby has changed
			func() { c.choose(nil) },
			func() { c.choose(&activation{epoch: 2}) },
			cancel,
			func() { c.choose(nil) },
			func() { c.system.Root.Stop(watcher) },
		} {
			step()
			synctest.Wait()
		}
		if want := []uint64{0, 1, 0, 2}; !slices.Equal(heard, want) {
			t.Errorf("heard of the epochs %v, want %v", heard, want)
		}
		target.Monitor(context.Background(), watcher) // if it outlived its watcher, the bubble would not end
	})
}

func TestASlowFollowerGetsTheLatestActivation(t *testing.T) {
	on(t, func(t *testing.T, c *cluster, target *active.Target) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		var got []uint64
		for now := range target.Follow(ctx) {
			if got = append(got, now.Epoch); now.Epoch == 0 {
				c.choose(&activation{epoch: 1})
				c.activate(2, tellEpoch)
			}
		}
		if want := []uint64{0, 2}; !slices.Equal(got, want) {
			t.Errorf("got the epochs %v, want %v", got, want)
		}
	})
}

// TestAWaitingCallGoesOnAsSoonAsSomebodyIsActive, and not at its next look. The time is virtual.
func TestAWaitingCallGoesOnAsSoonAsSomebodyIsActive(t *testing.T) {
	for name, call := range map[string]func(context.Context, *cluster, *active.Target) (uint64, error){
		"by name": func(ctx context.Context, _ *cluster, target *active.Target) (uint64, error) {
			return active.Call[uint64](ctx, target, "who?")
		},
		"router": func(ctx context.Context, c *cluster, target *active.Target) (uint64, error) {
			return process.Call[uint64](ctx, c.system, target.Router(), "who?")
		},
	} {
		on(t, func(t *testing.T, c *cluster, target *active.Target) {
			begin := time.Now()
			time.AfterFunc(time.Second, func() { c.activate(1, tellEpoch) })
			if _, err := call(t.Context(), c, target); err != nil || time.Since(begin) != time.Second {
				t.Errorf("%s: answered after %v: %v", name, time.Since(begin), err)
			}
		})
	}
}
