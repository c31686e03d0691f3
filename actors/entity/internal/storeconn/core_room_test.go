package storeconn

import (
	"testing"
	"time"
)

func TestGroupsShareTheQuarter(t *testing.T) {
	for name, c := range map[string]struct {
		used, own int64
		others    []int64
		want      int64
	}{
		"alone, within the quarter":           {1000, 1000, nil, 0},
		"alone, beyond it":                    {1100, 1100, nil, 100},
		"a busy group beside a quiet one":     {1300, 1200, []int64{100}, 300},
		"a quiet group beside a busy one":     {1700, 500, []int64{1200}, 0},
		"a cramped dictionary, in proportion": {3200, 200, []int64{600}, 50},
		"a cramped dictionary, few replies":   {3900, 30, nil, 0},
	} {
		if got := max(0, Space{Used: c.used, Limit: 4000, Others: c.others}.excess(c.own)); got != c.want {
			t.Errorf("%s: %d bytes have to go, want %d", name, got, c.want)
		}
	}
}

func TestHoursReleaseAReplyAfterADayOfTicks(t *testing.T) {
	const ticksInDay = int(Day / tickLasts)
	for name, gap := range map[string]time.Duration{"steady": 0, "an outage, or a clock that jumps": 30 * Day, "a clock that is set back": -2 * time.Hour} {
		var (
			ticks Ticks
			hours Hours
			times []time.Time
		)
		now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
		for i := range 3 * ticksInDay {
			if now = now.Add(tickLasts); i == ticksInDay+7 {
				now = now.Add(gap)
			}
			ticks = ticks.Add(now)
			record := hours.Add(ticks.Latest()).Append(ticks.Encode())
			hours, times = ParseHours(record), append(times, ticks.Latest())
			if ParseTicks(record) != ticks {
				t.Fatalf("%s: the hours have changed the ticks", name)
			}
			if horizon := hours.Horizon(now); horizon.After(times[max(0, i-ticksInDay)]) {
				t.Fatalf("%s: tick %d releases the replies before %v", name, i, horizon)
			}
		}
		if age := now.Sub(hours.Horizon(now)); age > Day+time.Hour {
			t.Errorf("%s: in the end, replies are kept for %v", name, age)
		}
	}
}
