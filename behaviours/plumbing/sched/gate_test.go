package sched

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

const ms = time.Millisecond

func TestAllowance(t *testing.T) {
	for name, c := range map[string]struct {
		round
		want time.Duration
	}{
		"calm":                               {round{lease: time.Second}, 10 * ms},
		"a few long handlers":                {round{delay: 40 * ms, handlers: 2, lease: time.Second}, 10 * ms},
		"too many of them":                   {round{delay: 80 * ms, handlers: 4, lease: time.Second}, 0},
		"which a longer lease bears":         {round{delay: 80 * ms, handlers: 4, lease: 10 * time.Second}, 10 * ms},
		"or which never end":                 {round{delay: 80 * ms, handlers: 4, lease: time.Second, held: maxHold}, 10 * ms},
		"goroutines that are not ours":       {round{delay: 1030 * ms, handlers: 1, lease: 10 * time.Second}, 510 * ms},
		"handlers that wait and take no CPU": {round{delay: 20 * ms, handlers: 1000, lease: time.Second}, 10 * ms},
	} {
		c.processors = 1
		if got := allowance(c.round); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestHandlersWaitForAnOverdueProbe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := &Gate{yield: func() { time.Sleep(100 * ms) }}
		g.Protect(func() time.Duration { return time.Second })
		began, waited := time.Now(), make(chan time.Duration)
		var got []time.Duration
		for _, after := range []time.Duration{0, 9 * ms, 11 * ms, 12 * ms, 50 * ms} {
			time.AfterFunc(after, func() {
				g.Wait()
				waited <- time.Since(began)
			})
		}
		for range 5 {
			got = append(got, <-waited)
		}
		if want := []time.Duration{0, 9 * ms, 100 * ms, 100 * ms, 100 * ms}; !slices.Equal(got, want) {
			t.Errorf("the handlers began after %v, want %v", got, want)
		}
	})
}

func TestLongHandlersHoldOthersUntilTheyEnd(t *testing.T) {
	mayCompute = func() int { return 1000 }
	defer func() { mayCompute = lookAtStacks }()
	synctest.Test(t, func(t *testing.T) {
		g := &Gate{yield: func() { time.Sleep(100 * ms) }}
		g.Protect(func() time.Duration { return time.Second })
		g.Wait()
		time.Sleep(time.Second)
		for range 1000 {
			time.AfterFunc(5050*ms, g.Begin().End)
		}
		began := time.Now()
		g.Wait()
		time.Sleep(20 * ms)
		g.Wait()
		if took := time.Since(began); took != 5100*ms {
			t.Errorf("the next handler began after %v", took)
		}
	})
}

func TestOnlyALastingDelayIsAStrain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var delay, lease atomic.Int64
		g := &Gate{yield: func() { time.Sleep(time.Duration(delay.Load())) }}
		g.Protect(func() time.Duration { return time.Duration(lease.Load()) })
		expect := func(when string, length time.Duration, want bool, rounds ...time.Duration) {
			lease.Store(int64(length))
			for _, d := range rounds {
				delay.Store(int64(d))
				g.Delay()
				time.Sleep(d + time.Second)
			}
			if _, got := g.Strain(); got != want {
				t.Errorf("%s: the strain counts: %t", when, got)
			}
		}
		expect("after a pause", time.Second, false, 0, time.Minute, 0, 0)
		expect("after load", time.Second, true, 300*ms, 300*ms, 300*ms, 0, 0, 0)
		expect("with a longer lease", 10*time.Second, false)
		expect("an hour later", time.Second, false, time.Hour)
	})
}
