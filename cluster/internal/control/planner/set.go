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

// in returns the first unit of a group that is in the set; -1 if there is none.
func (s set) in(group span) int {
	if i := s.from(group.first); i < group.end {
		return i
	}
	return -1
}

// count returns how many units of a group are in the set.
func (s set) count(of span) (n int) {
	for i := s.from(of.first); i >= 0 && i < of.end; i = s.from((i | 63) + 1) {
		word := s[i/64] >> (i % 64)
		if left := of.end - i; left < 64 {
			word &= 1<<left - 1
		}
		n += bits.OnesCount64(word)
	}
	return n
}
