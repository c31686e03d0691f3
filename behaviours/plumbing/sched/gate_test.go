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
		"a few long handlers":                {round{delay: 40 * ms, handlers: []int{2}, lease: time.Second}, 10 * ms},
		"too many of them":                   {round{delay: 80 * ms, handlers: []int{4}, lease: time.Second}, 0},
		"which a longer lease bears":         {round{delay: 80 * ms, handlers: []int{4}, lease: 10 * time.Second}, 10 * ms},
		"or which never end":                 {round{delay: 80 * ms, handlers: []int{4}, lease: time.Second, held: maxHold}, 10 * ms},
		"goroutines that are not ours":       {round{delay: 1030 * ms, handlers: []int{1}, lease: 10 * time.Second}, 510 * ms},
		"handlers that wait and take no CPU": {round{delay: 20 * ms, handlers: []int{1000}, lease: time.Second}, 10 * ms},
	} {
		c.processors = 1
		if got := c.allowance(slices.Max(append(c.handlers, 0))); got != c.want {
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
				g.wait()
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

func TestOnlyTheLanesThatCauseADelayAreHeldBack(t *testing.T) {
	for name, c := range map[string]struct {
		handlers, heavy []int
		isOpen          bool
	}{
		"one batch":                 {[]int{1, 80, 2}, []int{1}, true},
		"two batches":               {[]int{40, 1, 40}, []int{0, 2}, true},
		"many applications":         {slices.Repeat([]int{2}, 40), nil, false},
		"a batch among many others": {append(slices.Repeat([]int{2}, 30), 20), []int{30}, false},
	} {
		v := judge(round{delay: 800 * ms, handlers: c.handlers, processors: 2, lease: 10 * time.Second})
		if !slices.Equal(v.heavy, c.heavy) || (v.open > 0) != c.isOpen {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

func TestALongLeaseDoesNotLetABatchDelayItsNeighboursMore(t *testing.T) {
	for delay, isHeld := range map[time.Duration]bool{250 * ms: false, 350 * ms: true} {
		v := judge(round{delay: delay, handlers: []int{1, 30}, processors: 2, lease: time.Minute})
		if slices.Equal(v.heavy, []int{1}) != isHeld || v.open == 0 {
			t.Errorf("a delay of %v: %+v", delay, v)
		}
	}
}

func TestLongHandlersHoldOthersOfTheirLaneUntilTheyEnd(t *testing.T) {
	mayCompute = func() map[uintptr]int { return nil }
	defer func() { mayCompute = lookAtStacks }()
	synctest.Test(t, func(t *testing.T) {
		g := &Gate{yield: func() { time.Sleep(100 * ms) }}
		g.Protect(func() time.Duration { return time.Second })
		batch, other := &Lane{Gate: g}, &Lane{Gate: g}
		batch.Wait()
		time.Sleep(time.Second)
		for range 1000 {
			go batch.Run(func() { time.Sleep(5050 * ms) })
		}
		began := time.Now()
		batch.Wait()
		time.Sleep(20 * ms)
		go func() {
			for range 10 {
				asked := time.Now()
				if other.Wait(); time.Since(asked) > 100*ms {
					t.Errorf("another application has waited for %v", time.Since(asked))
				}
				time.Sleep(333 * ms)
			}
		}()
		batch.Wait()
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
