package sched

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestNoDumpEndangersTheLease(t *testing.T) {
	for name, c := range map[string]struct {
		goroutines   int
		delay, lease time.Duration
		isEarly      bool
		want         bool
	}{
		"many goroutines":               {goroutines: 15_000, lease: 10 * time.Second, want: true},
		"too many":                      {goroutines: 50_000, lease: 10 * time.Second},
		"too many for the short timing": {goroutines: 2000, lease: time.Second},
		"a busy process":                {goroutines: 15_000, delay: time.Second, lease: 10 * time.Second},
		"right after another dump":      {goroutines: 15_000, lease: 10 * time.Second, isEarly: true},
	} {
		if got := mayDump(dumpTime(c.goroutines), c.delay, c.lease, !c.isEarly); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func hangsFirst(end chan struct{})  { <-end }
func hangsSecond(end chan struct{}) { <-end }

func TestOneDumpServesAllHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, end, since := &Gate{yield: func() {}}, make(chan struct{}), time.Now()
		defer close(end)
		g.Protect(func() time.Duration { return 10 * time.Second })
		for range 1500 {
			go hangsFirst(end)
		}
		go hangsSecond(end)
		finds := func(since time.Time, frame string) bool {
			time.Sleep(ms)
			return strings.Contains(g.StackWith(since, frame), frame)
		}
		if g.IsDumpBrief() || !finds(since, "hangsFirst") || !finds(since, "hangsSecond") || g.dumps.takenAt.Sub(since) != ms {
			t.Errorf("the dump for two hangs was taken after %v", g.dumps.takenAt.Sub(since))
		}
		if finds(time.Now(), "hangsSecond") {
			t.Error("a later hang has got the old dump, or a new one without a pause")
		}
		time.Sleep(time.Second)
		if !finds(time.Now(), "hangsSecond") {
			t.Error("a later hang has got no dump after the pause")
		}
		time.Sleep(2 * dumpServes)
		g.dumps.mu.Lock()
		defer g.dumps.mu.Unlock()
		if g.dumps.text != "" {
			t.Error("the dump is kept")
		}
	})
}
