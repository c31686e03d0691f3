package planner

import (
	"math/bits"
	"slices"
)

// A set is a set of units, by their index.
type set []uint64

func newSet(units int) set { return make(set, (units+63)/64) }

func (s set) put(i int, in bool) {
	if in {
		s[i/64] |= 1 << (i % 64)
	} else {
		s[i/64] &^= 1 << (i % 64)
	}
}

func (s set) has(i int) bool { return s[i/64]&(1<<(i%64)) != 0 }

// from returns the first unit of the set that is not before i; -1 if there is none.
func (s set) from(i int) int {
	for i < 64*len(s) {
		if word := s[i/64] >> (i % 64); word != 0 {
			return i + bits.TrailingZeros64(word)
		}
		i = (i | 63) + 1
	}
	return -1
}

func (s set) add(other set) {
	for i, word := range other {
		s[i] |= word
	}
}

func (s set) empty() bool {
	return !slices.ContainsFunc(s, func(word uint64) bool { return word != 0 })
}
