package remoting

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestCongestionIsAWaitForTheProcessor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		wait := congestedAfter / 2
		c := congestion{delay: func() time.Duration { return wait }}
		expect := func(after time.Duration, want bool, when string) {
			t.Helper()
			time.Sleep(after)
			synctest.Wait()
			if got := c.present(); got != want {
				t.Errorf("%s: congestion is %t", when, got)
			}
			if got := c.isStarved.Load(); got != (wait == time.Second) {
				t.Errorf("%s: starvation is %t", when, got)
			}
			synctest.Wait()
		}
		expect(0, false, "at first")
		expect(time.Second, false, "after a short wait")
		wait = time.Second
		expect(congestedAfter, true, "during a long wait")
		wait = 0
		expect(time.Second, true, "after a long wait")
		expect(congestedFor, false, "long afterwards")
	})
}
