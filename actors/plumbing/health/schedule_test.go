package health_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/health"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// patient is an application that is as well as its function says.
type patient struct {
	app.Defaults
	health func(context.Context) error
}

func (*patient) Start(*app.Context, app.Start) error { return nil }
func (p *patient) Health(ctx context.Context) error  { return p.health(ctx) }

// mute is one that cannot be asked.
type mute struct{ app.Defaults }

func (mute) Start(*app.Context, app.Start) error { return nil }

// ward is one instance that is checked, and what was found.
type ward struct {
	began time.Time
	found []string // when it was declared broken, and why
	leave func()
	watch *health.Watch
}

func admit(check *health.Check, a app.App) *ward {
	w := &ward{began: time.Now()}
	ctx, leave := app.Enter(app.Entry{Instance: "pair/switch", Fail: func(err error) {
		w.found = append(w.found, fmt.Sprintf("%v: %v", time.Since(w.began).Round(time.Second), err))
	}})
	w.leave, w.watch = leave, check.Begin(ctx, a)
	return w
}

func (w *ward) want(t *testing.T, found string) {
	t.Helper()
	synctest.Wait()
	if got := fmt.Sprint(w.found); got != "["+found+"]" {
		t.Errorf("got %s\nwant [%s]", got, found)
	}
}

// every is a check whose first turn comes after 3.09 s, and each further one after 5 s.
func every(failures int) *health.Check {
	return new(health.Schedule).Check(health.Rules{Failures: failures, Grace: time.Second})
}

func TestSoManyFailuresInARowAreACrash(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		checks := 0
		w := admit(every(3), &patient{health: func(context.Context) error {
			if checks++; checks == 3 {
				return nil
			}
			return fmt.Errorf("disk %d is full", checks)
		}})
		time.Sleep(time.Minute)
		w.want(t, "28s: not well in 3 checks in a row: disk 6 is full")
		if checks != 6 {
			t.Errorf("%d checks, want 6: none after the instance was declared broken", checks)
		}
	})
}

func TestAHealthThatHangsIsFoundAndHoldsUpNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		check, release, well := every(2), make(chan struct{}), 0
		rude := admit(check, &patient{health: func(context.Context) error { <-release; return nil }})
		polite := admit(check, &patient{health: func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }})
		other := admit(check, &patient{health: func(context.Context) error { well++; return nil }})
		time.Sleep(time.Minute)
		rude.want(t, "13s: not well in 2 checks in a row: its Health has not returned for 5s or longer")
		polite.want(t, "8s: not well in 2 checks in a row: context deadline exceeded")
		other.want(t, "")
		if well != 12 {
			t.Errorf("the other one was checked %d times in a minute, want 12", well)
		}
		close(release)
		other.leave()
		time.Sleep(time.Minute)
	})
}

// TestALateAnswerIsOneFailure: Health ends some time after its deadline, when the next check was due already.
func TestACheckMayTakeLongerThanItsInterval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		check, release := new(health.Schedule).Check(health.Rules{Timeout: 12 * time.Second, Failures: 1, Grace: time.Second}), make(chan struct{})
		slow := admit(check, &patient{health: func(ctx context.Context) error { time.Sleep(11 * time.Second); return ctx.Err() }})
		time.Sleep(time.Minute)
		slow.want(t, "")
		slow.leave()
		rude := admit(check, &patient{health: func(context.Context) error { <-release; return nil }})
		time.Sleep(21 * time.Second)
		if synctest.Wait(); len(rude.found) != 1 {
			t.Errorf("a Health that hangs: %v", rude.found)
		}
		close(release)
		time.Sleep(time.Minute)
	})
}

func TestALateAnswerIsOneFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for failures, found := range map[int]string{2: "13s", 4: "23s"} {
			w := admit(every(failures), &patient{health: func(ctx context.Context) error {
				<-ctx.Done()
				time.Sleep(3*time.Second + time.Millisecond)
				return ctx.Err()
			}})
			time.Sleep(time.Minute)
			w.want(t, fmt.Sprintf("%s: not well in %d checks in a row: its Health has not returned for 5s or longer", found, failures))
		}
	})
}

func TestAReceiveThatHangsIsFound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		schedule := &health.Schedule{}
		asked := admit(schedule.Check(health.Rules{Grace: time.Second}), &patient{health: func(context.Context) error { return nil }})
		unasked := admit(schedule.Check(health.Rules{Grace: time.Second, Always: true}), mute{})
		time.Sleep(30 * time.Second)
		for _, w := range []*ward{asked, unasked} {
			w.watch.ReceiveBegins()
			w.watch.ReceiveEnded()
			w.watch.ReceiveBegins()
		}
		time.Sleep(30 * time.Second)
		asked.want(t, "48s: not well in 3 checks in a row: it has been handling one message for 5s or longer")
		unasked.want(t, "46s: not well in 3 checks in a row: it has been handling one message for 5s or longer")
	})
}

func TestAPanicIsAFailedCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := admit(every(1), &patient{health: func(context.Context) error { panic("no map") }})
		time.Sleep(time.Minute)
		w.want(t, "3s: not well: panic in Health: no map")
	})
}

func TestFailuresCountFromTheFirstSuccessOrTheEndOfTheGrace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		schedule, ill := &health.Schedule{}, errors.New("not listening")
		check := schedule.Check(health.Rules{Failures: 1, Grace: 20 * time.Second})
		never := admit(check, &patient{health: func(context.Context) error { return ill }})
		checks := 0
		once := admit(check, &patient{health: func(context.Context) error {
			if checks++; checks == 2 {
				return nil
			}
			return ill
		}})
		time.Sleep(time.Minute)
		never.want(t, "23s: not well: not listening")
		once.want(t, "11s: not well: not listening")
	})
}

func TestWhoHasLeftItsRoleIsNotChecked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		check, checks := every(1), 0
		p := &patient{health: func(context.Context) error { checks++; return errors.New("gone") }}
		left, ended := admit(check, p), admit(check, p)
		left.leave()
		ended.watch.End()
		ended.watch.End()
		time.Sleep(time.Minute)
		if checks != 0 {
			t.Errorf("%d checks", checks)
		}
		if w := admit(check, mute{}); w.watch != nil {
			t.Error("an application without Health is watched")
		}
	})
}

// follower is a standby that follows the active, more and more slowly.
type follower struct {
	mute
	lag time.Duration
}

func (f *follower) Lag() time.Duration {
	f.lag += time.Second
	return f.lag
}

func TestAStandbySaysHowFarItIsBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, role := range []app.Role{app.Standby, app.Active} {
			var mu sync.Mutex // a check comes from a goroutine of its own
			var lags []time.Duration
			said := func() []time.Duration {
				mu.Lock()
				defer mu.Unlock()
				return slices.Clone(lags)
			}
			ctx, leave := app.Enter(app.Entry{Role: role, Behind: func(lag time.Duration) {
				mu.Lock()
				defer mu.Unlock()
				lags = append(lags, lag)
			}})
			every(3).Begin(ctx, &follower{})
			if begun := len(said()); begun != map[app.Role]int{app.Standby: 1}[role] {
				t.Errorf("%v: %d lags before the first check", role, begun)
			}
			time.Sleep(10 * time.Second)
			synctest.Wait()
			leave()
			time.Sleep(time.Minute)
			if want := map[app.Role]string{app.Standby: "[1s 2s 3s]", app.Active: "[]"}[role]; fmt.Sprint(said()) != want {
				t.Errorf("%v: got %v, want %s", role, said(), want)
			}
		}
	})
}

// TestChecksAreSpreadInTime: 10,000 instances begin at once, and no hundredth part of the interval has more than twice its share.
func TestChecksAreSpreadInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const instances, parts = 10_000, 100
		var at [2 * parts]atomic.Int32
		began, check := time.Now(), every(3)
		p := &patient{health: func(context.Context) error {
			at[time.Since(began)*parts/health.DefaultInterval].Add(1)
			return nil
		}}
		var all []*ward
		for range instances {
			all = append(all, admit(check, p))
		}
		time.Sleep(2*health.DefaultInterval - time.Second)
		for i := range at[:parts] {
			if n := at[i].Load(); n > 2*instances/parts {
				t.Errorf("%d checks in part %d", n, i)
			}
		}
		for _, w := range all {
			w.leave()
		}
	})
}

// BenchmarkIdle is what a watch keeps in memory between two checks.
func BenchmarkIdle(b *testing.B) {
	check := new(health.Schedule).Check(health.Rules{Interval: time.Second})
	p := &patient{health: func(context.Context) error { return nil }}
	contexts, watches := make([]*app.Context, b.N), make([]*health.Watch, b.N)
	for i := range contexts {
		contexts[i], _ = app.Enter(app.Entry{Instance: "pair/switch"})
	}
	before := heap()
	for i, ctx := range contexts {
		watches[i] = check.Begin(ctx, p)
	}
	time.Sleep(2 * time.Second)
	for _, w := range watches {
		w.End()
	}
	b.ReportMetric(float64(heap()-before)/float64(b.N), "heap-B")
	runtime.KeepAlive(contexts)
	runtime.KeepAlive(watches)
}

// BenchmarkCheck is what the check of one of 10,000 instances costs, on all cores together.
func BenchmarkCheck(b *testing.B) {
	var checks atomic.Int64
	check := new(health.Schedule).Check(health.Rules{Interval: 200 * time.Millisecond})
	p := &patient{health: func(context.Context) error { checks.Add(1); return nil }}
	for range 10_000 {
		ctx, leave := app.Enter(app.Entry{Instance: "pair/switch"})
		defer leave()
		check.Begin(ctx, p)
	}
	var before, after syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &before)
	began := checks.Load()
	for b.Loop() {
		time.Sleep(time.Second)
	}
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &after)
	cpu := after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano()
	b.ReportMetric(float64(cpu)/float64(checks.Load()-began), "cpu-ns/check")
}

func heap() int64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
