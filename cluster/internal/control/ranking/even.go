package ranking

import (
	"math"
	"slices"
)

// A Shift is one unit that moves its active place from a member to another.
type Shift struct{ From, To int }

// Even returns the next shifts that make members more equal in the number of their actives, or none if nothing does. Counts are by
// member, and one below zero takes no part. Can says whether some unit may go from one member to another.
//
// Each call takes one active from the member with the most that can give one to a member that has at least two less, and gives it to
// the one with the fewest that it can reach. Where no unit may go there at once, others make room on the way, over as few members as
// there can be. Called until it returns none, it leaves members as equal as Can allows. If every unit may go everywhere, no unit moves
// twice, and no way there has fewer moves.
func Even(counts []int, can func(from, to int) bool) []Shift { return Weights(nil).Even(counts, can) }

// Equal says whether no member has at least two more than another.
func Equal(counts []int) bool { return Weights(nil).Equal(counts) }

// Weights say, by member, which share of all units each should have. They are positive, and nil means equal shares.
type Weights []int

// costScale keeps the rounding of a cost far below the cost of one unit.
const costScale = 1 << 24

// Cost is how much it burdens a member that has n units to get one more. Giving each unit to the member with the lowest cost shares
// them in proportion to the weights: it is the method of Sainte-Laguë.
func (w Weights) Cost(member, n int) int {
	if w == nil {
		return n
	}
	return int(min((2*int64(n)+1)*costScale/int64(w[member]), math.MaxInt))
}

// Even is the function of that name for members with these weights.
func (w Weights) Even(counts []int, can func(from, to int) bool) []Shift {
	last, next := w.costs(counts)
	least := lowest(next)
	for _, from := range byCount(last) {
		if last[from] <= least {
			break // the others have no more
		}
		if way := shortest(next, from, last[from], can); way != nil {
			return way
		}
	}
	return nil
}

// Equal says whether no shift would bring members closer to their shares.
func (w Weights) Equal(counts []int) bool {
	last, next := w.costs(counts)
	return len(counts) == 0 || slices.Max(last) <= lowest(next)
}

// costs returns, by member, the cost of its last unit and of its next one; -1 if there is none.
func (w Weights) costs(counts []int) (last, next []int) {
	last, next = slices.Repeat([]int{-1}, len(counts)), slices.Repeat([]int{-1}, len(counts))
	for member, n := range counts {
		if n > 0 {
			last[member] = w.Cost(member, n-1)
		}
		if n >= 0 {
			next[member] = w.Cost(member, n)
		}
	}
	return last, next
}

// byCount orders members by their counts, the most first, and equals as they come.
func byCount(counts []int) []int {
	order := make([]int, len(counts))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return counts[b] - counts[a] })
	return order
}

// shortest returns the way from a member to the one with the lowest cost that it can reach, over as few others as there can be; nil if
// none costs less than is saved.
func shortest(costs []int, from, saved int, can func(from, to int) bool) []Shift {
	least := lowest(costs)
	by := make([]int, len(costs)) // the member before it on the way; -1: not reached
	for i := range by {
		by[i] = -1
	}
	by[from] = from
	best, cheapest := -1, saved
	upwards := byCount(costs)
	slices.Reverse(upwards)
	for reached := []int{from}; len(reached) > 0; reached = reached[1:] {
		for _, to := range upwards {
			if costs[to] < 0 || by[to] >= 0 || !can(reached[0], to) {
				continue
			}
			by[to] = reached[0]
			reached = append(reached, to)
			if costs[to] < cheapest {
				best, cheapest = to, costs[to]
			}
			if cheapest == least {
				return way(by, from, best)
			}
		}
	}
	if best < 0 {
		return nil
	}
	return way(by, from, best)
}

// way lists the shifts from one member to another.
func way(by []int, from, to int) (shifts []Shift) {
	for ; to != from; to = by[to] {
		shifts = append(shifts, Shift{by[to], to})
	}
	slices.Reverse(shifts)
	return shifts
}

// lowest is the lowest count that takes part.
func lowest(counts []int) int {
	least := math.MaxInt
	for _, n := range counts {
		if n >= 0 {
			least = min(least, n)
		}
	}
	return least
}
