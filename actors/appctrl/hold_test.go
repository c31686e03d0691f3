package appctrl_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/actors/plumbing/health"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// timed runs a controller whose reports are noted with their time.
func timed(t *testing.T, cfg appctrl.Config, test func(*testing.T, *stage)) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		s, began := &stage{system: system, lease: &lease.Lease{}}, time.Now()
		s.term = s.lease.Extend(began, began.Add(time.Hour))
		cfg.Instance, cfg.Lease = "pair/disk", s.lease
		cfg.Report = func(r appctrl.Report) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.reports = append(s.reports, time.Since(began).String()+" "+r.String())
		}
		s.pid = appctrl.Spawn(system.Root, cfg)
		s.tell(s.active(1))
		test(t, s)
		if entries, err := appctrl.Journal(t.Context(), system, s.pid); err != nil || appctrl.Replay(entries) != nil {
			t.Errorf("the journal: %v, %v", err, appctrl.Replay(entries))
		}
		system.Root.Stop(s.pid)
		time.Sleep(time.Minute)
	})
}

// disk is busy for so many stops.
type disk struct {
	app.Defaults
	starts, stops time.Duration
	startErr      error
	busy          int
}

func (d *disk) Start(*app.Context, app.Start) error { time.Sleep(d.starts); return d.startErr }

func (d *disk) Stop(*app.Context) ([]byte, error) {
	time.Sleep(d.stops)
	if d.busy--; d.busy >= 0 {
		return nil, errors.New("busy")
	}
	return nil, nil
}

func TestAFailedStopIsNoStop(t *testing.T) {
	const (
		runs, quiesces = "0s running active e1", "0s quiescing active e1"
		busy           = `0s quiescing active e1 stop-failed err="stop: busy"`
		failed         = `err="start: no (gave up: 1 starts failed)`
		late           = `err="start did not return within 10s: abandoned (gave up: 1 starts failed)"`
	)
	for name, c := range map[string]struct {
		disk disk
		want []string
	}{
		"a retry succeeds":     {disk{busy: 3}, []string{runs, quiesces, busy, "7s quiesced active e1"}},
		"it is released":       {disk{busy: 100}, []string{runs, quiesces, busy, "1m0s idle e1"}},
		"it returns late":      {disk{stops: 8 * time.Second}, []string{runs, quiesces, `5s quiescing active e1 stop-failed err="stop did not return within 5s"`, "8s quiesced active e1"}},
		"after a late start":   {disk{starts: 12 * time.Second}, []string{"10s stopping active e1 " + late, "12s failed active e1 " + late}},
		"after a failed start": {disk{busy: 1, starts: time.Second, startErr: errors.New("no")}, []string{"1s stopping active e1 " + failed + `"`, "1s stopping active e1 stop-failed " + failed + `; stop: busy"`, "2s failed active e1 " + failed + `"`}},
	} {
		t.Run(name, func(t *testing.T) {
			timed(t, appctrl.Config{App: func() app.App { return &c.disk }, Limits: appctrl.Limits{RetryStop: true}}, func(t *testing.T, s *stage) {
				s.tell(appctrl.Goal{Want: appctrl.Quiesce, Epoch: 1})
				s.tell(appctrl.Release{Epoch: 0}) // of an earlier activation
				time.Sleep(time.Minute)
				s.tell(appctrl.Release{Epoch: 1})
				s.want(t, append([]string{"0s starting active e1"}, c.want...)...)
			})
		})
	}
}

// hanging answers checks for a while after its start.
type hanging struct {
	app.Defaults
	from time.Time
}

func (hanging) Start(*app.Context, app.Start) error { return nil }

func (h hanging) Health(ctx context.Context) error {
	if !time.Now().Before(h.from) {
		<-ctx.Done()
	}
	return ctx.Err()
}

// With the defaults it takes longer to find a hang than the window of restarts lasts.
func TestAnInstanceThatHangsSoonAfterEachStartFails(t *testing.T) {
	for well, fails := range map[time.Duration]bool{0: true, 9 * time.Second: true, 20 * time.Second: false} {
		var starts atomic.Int32
		timed(t, appctrl.Config{
			App:    func() app.App { starts.Add(1); return hanging{from: time.Now().Add(well)} },
			Limits: appctrl.Limits{MaxRestarts: 3}, Check: new(health.Schedule).Check(health.Rules{}),
		}, func(t *testing.T, _ *stage) {
			time.Sleep(10 * time.Minute)
			if n := starts.Load(); fails && n != 4 || !fails && n < 15 {
				t.Errorf("well for %v each time: %d starts", well, n)
			}
		})
	}
}
