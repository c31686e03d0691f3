package selection

import (
	"maps"
	"math"
	"slices"
)

// meanWeight is the weight of a member of average capacity, and of one that states none.
const meanWeight = 1000

// Weigh gives the candidates of groups on an open type their shares of units, by their capacity. A member's share follows from the
// dimension of which it has least, compared with the average: of those that the groups use, or else of all that it states.
func (r *Roster) Weigh(pools []*Pool) {
	open, used := make([]bool, len(r.Seats)), map[string]bool{}
	for _, p := range pools {
		if !p.Open {
			continue
		}
		for _, tier := range p.ForActive.Seats {
			for _, seat := range tier {
				open[seat] = true
			}
		}
		for _, dimension := range p.dimensions {
			used[dimension] = true
		}
	}
	stated := func(s *Seat) map[string]int {
		capacity := maps.Clone(s.Spec.Capacity)
		maps.DeleteFunc(capacity, func(dimension string, n int) bool {
			return !open[s.Index] || n <= 0 || (len(used) > 0 && !used[dimension])
		})
		return capacity
	}
	total, members := map[string]float64{}, map[string]float64{}
	for i := range r.Seats {
		for dimension, n := range stated(&r.Seats[i]) {
			total[dimension] += float64(n)
			members[dimension]++
		}
	}
	r.Weights = slices.Repeat([]int{meanWeight}, len(r.Seats))
	for i := range r.Seats {
		var shares []float64
		for dimension, n := range stated(&r.Seats[i]) {
			shares = append(shares, float64(n)*members[dimension]/total[dimension])
		}
		if len(shares) > 0 {
			r.Weights[i] = max(1, int(math.Round(meanWeight*slices.Min(shares))))
		}
	}
	if !slices.ContainsFunc(r.Weights, func(w int) bool { return w != meanWeight }) {
		r.Weights = nil
	}
}

func (r *Roster) weight(s *Seat) int {
	if r.Weights == nil {
		return meanWeight
	}
	return r.Weights[s.Index]
}
