package busiest

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"
)

// The judge counts every key, and the list must have those with more messages than the twentieth.
func TestTheListHasTheBusiestKeys(t *testing.T) {
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		zipf := rand.NewZipf(random, 1.1, 1, 1_000_000)
		var l List
		counters, recent, all := map[string]*Counter{}, map[string]int{}, 0
		const end = 4*Period - time.Millisecond
		for now := time.Millisecond; now <= end; now += time.Millisecond {
			key := strconv.FormatUint(zipf.Uint64(), 10)
			if now < 2*Period { // other keys were busy earlier
				key = "early " + key
			} else {
				recent[key]++
				all++
			}
			if counters[key] == nil {
				c := l.CounterOf(key)
				counters[key] = &c
			}
			l.Add(key, counters[key], now)
		}
		var counts []int
		for _, n := range recent {
			counts = append(counts, n)
		}
		slices.Sort(counts)
		rates, covered := l.Rates(end), (end - 2*Period).Seconds()
		for key, n := range recent {
			if want := float64(n) / covered; n > counts[len(counts)-Size] && rates[key] != want {
				t.Errorf("seed %d: %s has the rate %v, want %v", seed, key, rates[key], want)
			}
		}
		if len(l.entries) > Size || l.Rate(end) != float64(all)/covered {
			t.Errorf("seed %d: %d entries, and the rate %v", seed, len(l.entries), l.Rate(end))
		}
		if later := end + 2*Period; len(l.Rates(later)) > 0 || l.Rate(later) != 0 {
			t.Errorf("seed %d: idle keys are busy: %v", seed, l.Rates(later))
		}
	}
}

func TestAListedKeyKeepsItsCountFromOneActorToTheNext(t *testing.T) {
	var l List
	for range 30 {
		c := l.CounterOf("brief")
		l.Add("brief", &c, time.Second)
	}
	if rates := l.Rates(time.Second); rates["brief"] != 30 || len(l.entries) != 1 {
		t.Errorf("%v in %d entries", rates, len(l.entries))
	}
}

// BenchmarkAdd is what one message costs.
func BenchmarkAdd(b *testing.B) {
	for _, keys := range []int{1, 1000, 1_000_000} {
		b.Run(strconv.Itoa(keys), func(b *testing.B) {
			var l List
			counters := make([]Counter, keys)
			for i := 0; b.Loop(); i++ {
				l.Add("key", &counters[i%keys], time.Duration(i)*time.Microsecond)
			}
		})
	}
}
