package ranking_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	_ "github.com/gendac/gendac/bench/seeded"
	"github.com/gendac/gendac/cluster/internal/control/ranking"
)

// units are the members that they are on, by number.
type units []int

func (u units) counts(members int) []int {
	counts := make([]int, members)
	for _, at := range u {
		counts[at]++
	}
	return counts
}

// evened moves units until nothing makes members more equal, and says how many moves it took. Free says where each may go.
func evened(on units, members int, free func(unit, member int) bool) (units, int) {
	on = slices.Clone(on)
	for moves := 0; ; {
		who := func(from, to int) int {
			for unit, at := range on {
				if at == from && free(unit, to) {
					return unit
				}
			}
			return -1
		}
		shifts := ranking.Even(on.counts(members), func(from, to int) bool { return who(from, to) >= 0 })
		if len(shifts) == 0 {
			return on, moves
		}
		for _, s := range slices.Backward(shifts) { // the last one makes room
			on[who(s.From, s.To)] = s.To
			moves++
		}
	}
}

// TestAFifthMemberGetsTwelveOfSixty, and the others keep what they have.
func TestAFifthMemberGetsTwelveOfSixty(t *testing.T) {
	var on units
	for i := range 60 {
		on = append(on, i%4)
	}
	after, moves := evened(on, 5, func(int, int) bool { return true })
	if moves != 12 || !slices.Equal(after.counts(5), []int{12, 12, 12, 12, 12}) {
		t.Errorf("%d moves to %v", moves, after.counts(5))
	}
}

// TestMembersAreAsEqualAsTheyCanBe: no other placement has a lower sum of squares. If units may go everywhere, none has so low a one with
// fewer moves.
func TestMembersAreAsEqualAsTheyCanBe(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const members = 3
		anywhere := rapid.Bool().Draw(t, "anywhere")
		n := rapid.IntRange(0, 6).Draw(t, "units")
		on, free := make(units, n), make([][]bool, n)
		for i := range on {
			on[i] = rapid.IntRange(0, members-1).Draw(t, "on")
			free[i] = make([]bool, members)
			for m := range free[i] {
				free[i][m] = anywhere || m == on[i] || rapid.Bool().Draw(t, "free")
			}
		}
		after, moves := evened(on, members, func(unit, member int) bool { return free[unit][member] })
		least, fewest := cheapest(on, free, make(units, 0, n), members)
		if got := squares(after.counts(members)); got != least || anywhere && moves != fewest {
			t.Fatalf("%v with %v became %v: %d by %d moves, and %d by %d would do", on, free, after, got, moves, least, fewest)
		}
	})
}

func squares(counts []int) (sum int) {
	for _, n := range counts {
		sum += n * n
	}
	return sum
}

// cheapest tries every placement that begins like this one, and returns the lowest sum of squares and the fewest moves to it.
func cheapest(on units, free [][]bool, begun units, members int) (least, fewest int) {
	if len(begun) == len(on) {
		for i, at := range begun {
			if at != on[i] {
				fewest++
			}
		}
		return squares(begun.counts(members)), fewest
	}
	least = len(on)*len(on) + 1
	for m, may := range free[len(begun)] {
		if !may {
			continue
		}
		if sum, moves := cheapest(on, free, append(begun, m), members); sum < least || sum == least && moves < fewest {
			least, fewest = sum, moves
		}
	}
	return least, fewest
}
