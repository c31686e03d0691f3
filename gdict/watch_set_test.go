package gdict

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestASetFindsEachWatchOfAStepOnce(t *testing.T) {
	text := rapid.StringOfN(rapid.SampledFrom([]rune("ab")), 0, 4, -1)
	rapid.Check(t, func(t *rapid.T) {
		var set watchSet
		open := map[*Watch]bool{}
		for range rapid.IntRange(1, 8).Draw(t, "steps") {
			for _, prefix := range rapid.SliceOfN(text, 0, 4).Draw(t, "prefixes") {
				w := &Watch{prefix: prefix}
				set.add(w)
				open[w] = true
			}
			keys, ending := rapid.SliceOfN(text, 0, 3).Draw(t, "keys"), text.Draw(t, "the prefix whose watches end")
			var step []waiting
			for _, key := range keys {
				step = append(step, waiting{event: Event{Entry: Entry{Key: key}}})
			}
			want, got := map[*Watch]int{}, map[*Watch]int{}
			for w := range open {
				if slices.ContainsFunc(keys, func(key string) bool { return strings.HasPrefix(key, w.prefix) }) {
					want[w] = 1
				}
			}
			set.concerned(step, func(w *Watch) {
				if got[w]++; w.prefix == ending {
					set.remove(w)
					delete(open, w)
				}
			})
			if !maps.Equal(got, want) || len(slices.Collect(set.all)) != len(open) {
				t.Fatalf("found %v, want %v", got, want)
			}
		}
		for w := range open {
			set.remove(w)
			set.remove(w)
		}
		if !set.isEmpty() || len(set.lengths) != 0 {
			t.Fatalf("%+v is left", set)
		}
	})
}
