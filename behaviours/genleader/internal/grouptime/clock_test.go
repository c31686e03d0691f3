package grouptime

import (
	"testing"
	"time"
)

var (
	noon     = time.Date(2027, 1, 2, 12, 0, 0, 0, time.UTC)
	hourLate = noon.Add(time.Hour).UnixNano()
)

func pollAt(wall time.Time) Poll { return Poll{Wall: wall, Others: []string{"b", "c"}} }

func TestALeaderWithoutAGroupTimeEndsTheFormerOne(t *testing.T) {
	var c Clock
	c.Hear(noon, "b", 1, Reading{Wall: noon.UnixNano(), Group: hourLate})
	c.Hear(noon, "c", 2, Reading{})
	c.Lead(noon, pollAt(noon), time.Time{})
	if got := c.Time(noon); !got.Equal(noon) {
		t.Error(got)
	}
}

func TestOldSamplesSteerNothing(t *testing.T) {
	var c Clock
	c.Lead(noon, pollAt(noon), time.Time{})
	c.Hear(noon, "b", 0, Reading{Wall: hourLate})
	c.Hear(noon, "c", 0, Reading{Wall: hourLate})
	later := noon.Add(time.Minute)
	c.Steer(noon, pollAt(noon), true)
	c.Steer(later, pollAt(later), true)
	if got := c.Time(later); !got.Equal(later) {
		t.Error(got)
	}
}

func TestOnlyANewLeaderSetsTheTimeFarBack(t *testing.T) {
	const stall = 20 * time.Second
	at := func(d time.Duration) Reading { return Reading{Wall: noon.UnixNano(), Group: noon.Add(d).UnixNano()} }
	for name, c := range map[string]struct {
		term        uint64
		heard, want time.Duration
	}{
		"frames have waited in a socket": {1, time.Second, stall - stall/50},
		"the leader has slewed back":     {1, stall - stall/100, stall - stall/100},
		"the leader has jumped":          {1, time.Hour, time.Hour},
		"another term has another time":  {2, time.Second, time.Second},
	} {
		var clock Clock
		clock.Hear(noon, "b", 1, at(0))
		for range 1000 {
			clock.Hear(noon.Add(stall), "b", c.term, at(c.heard))
		}
		if got := clock.Time(noon.Add(stall)).Sub(noon); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
