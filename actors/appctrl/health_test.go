package appctrl_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/actors/plumbing/health"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// TestAnInstanceThatHangsFailsAndIsNamed: its Receive never returns, and neither does the Stop that waits behind it. It may
// wake up, so it is not restarted under its epoch.
func TestAnInstanceThatHangsFailsAndIsNamed(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		release, began := make(chan struct{}), time.Now()
		p := &play{receive: func(*app.Context, any) { <-release }}
		var self atomic.Pointer[actor.PID]
		p.start = func(ctx *app.Context, _ app.Start) error { self.Store(ctx.Self()); return nil }
		s := &stage{system: system, lease: &lease.Lease{}}
		s.term = s.lease.Extend(began, began.Add(time.Hour))
		s.pid = appctrl.Spawn(system.Root, appctrl.Config{
			Instance: "pair/switch", Member: "a1", Lease: s.lease, Limits: appctrl.Limits{MaxRestarts: 1, Within: time.Hour},
			App:   func() app.App { return p },
			Check: new(health.Schedule).Check(health.Rules{Interval: time.Second, Failures: 2, Always: true}),
			Report: func(r appctrl.Report) {
				s.mu.Lock()
				defer s.mu.Unlock()
				s.reports = append(s.reports, time.Since(began).Truncate(time.Second).String()+" "+r.String())
			},
		})
		s.tell(s.active(1))
		time.Sleep(10 * time.Second)
		system.Root.Send(self.Load(), "the message that it hangs on")
		time.Sleep(20 * time.Second)
		const why = `crashed: not well in 2 checks in a row: it has been handling one message for 1s or longer`
		s.want(t, "0s starting active e1", "0s running active e1",
			`12s stopping active e1 err="`+why+`"`,
			`17s failed active e1 err="`+why+`; stop did not return within 5s: abandoned (gave up: it may still act under its epoch)"`)
		if got := appctrl.Hangs(system); len(got) != 1 || !strings.Contains(got[0].Why, "at health_test.go:") {
			t.Errorf("the hangs are %v", got)
		}
		close(release)
		synctest.Wait()
		if got := appctrl.Hangs(system); len(got) > 0 {
			t.Errorf("after its end, the hangs are %v", got)
		}
		system.Root.Stop(s.pid)
		time.Sleep(time.Minute)
	})
}

func TestACallerHearsThePanicOfReceive(t *testing.T) {
	var self atomic.Pointer[actor.PID]
	p := &play{
		start:   func(ctx *app.Context, _ app.Start) error { self.Store(ctx.Self()); return nil },
		receive: func(*app.Context, any) { panic("a jam") },
	}
	on(t, p, func(t *testing.T, s *stage) {
		s.tell(s.active(1))
		if _, err := process.Call[any](t.Context(), s.system, self.Load(), "print"); err == nil || !strings.Contains(err.Error(), "a jam") {
			t.Errorf("the caller hears %v", err)
		}
	})
}

func TestAJournalIsReadWhileTheInstanceRuns(t *testing.T) {
	on(t, &play{}, func(t *testing.T, s *stage) {
		s.tell(s.active(1), appctrl.Goal{Want: appctrl.Standby, Epoch: 2})
		entries, err := appctrl.Journal(t.Context(), s.system, s.pid)
		if err != nil {
			t.Fatal(err)
		}
		var steps []string
		for _, e := range entries {
			steps = append(steps, e.From.String()+" "+e.To.String())
		}
		// The second goal may come before the instance has started, or after that.
		if first, last := steps[0], steps[len(steps)-1]; first != "idle starting" || last != "starting running" {
			t.Errorf("steps %q", steps)
		}
		if err := appctrl.Replay(entries); err != nil {
			t.Error(err)
		}
	})
}
