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
	c.Hear(noon, "b", true, Reading{Wall: noon.UnixNano(), Group: hourLate})
	c.Hear(noon, "c", true, Reading{})
	c.Lead(noon, pollAt(noon), time.Time{})
	if got := c.Time(noon); !got.Equal(noon) {
		t.Error(got)
	}
}

func TestOldSamplesSteerNothing(t *testing.T) {
	var c Clock
	c.Lead(noon, pollAt(noon), time.Time{})
	c.Hear(noon, "b", false, Reading{Wall: hourLate})
	c.Hear(noon, "c", false, Reading{Wall: hourLate})
	later := noon.Add(time.Minute)
	c.Steer(noon, pollAt(noon), true)
	c.Steer(later, pollAt(later), true)
	if got := c.Time(later); !got.Equal(later) {
		t.Error(got)
	}
}
