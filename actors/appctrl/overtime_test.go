package appctrl_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
)

// The wait for a goroutine has three ends: the goroutine returns, the wait's time is over, or the lease is.
func TestNoWaitForAGoroutineTakesTimeFromStopping(t *testing.T) {
	const never = time.Hour
	for _, tc := range []struct {
		name             string
		windsDown, lease time.Duration
		stoppingBegins   time.Duration
	}{
		{"the goroutine returns", 3 * time.Second, never, 3 * time.Second},
		{"the time is over", never, never, 3600 * time.Millisecond},
		{"the lease ends", never, time.Second, time.Second},
	} {
		for save, isTooLong := range map[time.Duration]bool{4 * time.Second: false, 5 * time.Second: true} {
			var closed chan struct{}
			var stopping atomic.Pointer[time.Time]
			saver := actor.PropsFromFunc(func(ctx actor.Context) {
				switch role := app.From(ctx); ctx.Message().(type) {
				case *actor.Started:
					closed = make(chan struct{})
					role.Go(func() error {
						<-role.Done()
						select {
						case <-closed:
						case <-time.After(tc.windsDown):
						}
						return nil
					})
				case *actor.Stopping:
					stopping.Store(new(time.Now()))
					close(closed)
					time.Sleep(save)
				}
			})
			t.Run(fmt.Sprintf("%s, and a save takes %v", tc.name, save), func(t *testing.T) {
				byDefault(t, app.Props("tree", saver), func(t *testing.T, s *stage) {
					time.Sleep(time.Hour - tc.lease)
					s.tell(appctrl.Goal{Want: appctrl.Absent, Epoch: 2})
					told := time.Now()
					time.Sleep(tc.stoppingBegins + 4700*time.Millisecond)
					if got := stopping.Load().Sub(told).Round(100 * time.Millisecond); got != tc.stoppingBegins {
						t.Errorf("Stopping has begun after %v", got)
					}
					if got := s.reported(); strings.Contains(got, "has not ended") != isTooLong {
						t.Errorf("the reports:\n%s", got)
					}
				}, func(c *appctrl.Config) { c.Limits.StopTimeout, c.Limits.Patient = 5*time.Second, false })
			})
		}
	}
}
