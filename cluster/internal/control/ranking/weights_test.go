package ranking_test

import (
	"math"
	"testing"

	"pgregory.net/rapid"

	"github.com/gendac/gendac/cluster/internal/control/ranking"
)

func TestEveningEndsNearTheSharesOfTheWeights(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		weights := ranking.Weights(rapid.SliceOfN(rapid.IntRange(1, 8000), 2, 4).Draw(t, "weights"))
		counts := rapid.SliceOfN(rapid.IntRange(0, 60), len(weights), len(weights)).Draw(t, "counts")
		units, weight := 0, 0
		for i := range counts {
			units, weight = units+counts[i], weight+weights[i]
		}
		for moves := 0; !weights.Equal(counts); moves++ {
			shifts := weights.Even(counts, func(int, int) bool { return true })
			if len(shifts) != 1 || moves >= units {
				t.Fatalf("after %d moves of %d units: %v", moves, units, shifts)
			}
			counts[shifts[0].From]--
			counts[shifts[0].To]++
		}
		for i, n := range counts {
			if share := float64(units*weights[i]) / float64(weight); math.Abs(float64(n)-share) > 2 {
				t.Fatalf("member %d has %d of %v, and its share is %.1f", i, n, counts, share)
			}
		}
	})
}
