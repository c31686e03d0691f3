package gdict

import (
	"slices"
	"sync/atomic"
)

// Reserve keeps n bytes of MaxTotal for the keys that begin with prefix, so that a dictionary full of other keys still
// takes these. Other keys can make the whole dictionary grow up to MaxTotal less n, keys under prefix up to MaxTotal.
// If MaxTotal was lowered below what the dictionary holds, keys under prefix still get n more bytes.
// There is at most one reserve, and none by default; a second Reserve replaces the first. Reserve panics if prefix is
// empty or n is not positive, and New if n is not less than MaxTotal.
func Reserve(prefix string, n int) Option {
	if prefix == "" {
		panic("gdict: a reserve for all keys is none: name a prefix")
	}
	set := limitTo(whatReserve, n, func(l *limits) *uint64 { return &l.reserve })
	return func(s *settings) {
		s.prefix = prefix
		set(s)
	}
}

// UsingReserve is a condition that lets its transaction fill half of the Reserve with any keys. It is for the few small writes that are
// needed to make room in a full dictionary. It holds unless somebody stores the key "\x00reserve".
func UsingReserve() Cond { return Missing(reserveKey) }

const reserveKey = "\x00reserve"

// lentTo returns the limits for an operation with UsingReserve, if a dictionary of that size is nearly full.
func (l limits) lentTo(o op, size, excess uint64) (_ limits, isLent bool) {
	t, isTxn := o.(txn)
	if !isTxn || size+l.reserve < l.room(nil) {
		return l, false
	}
	l.total += excess
	l.reserve -= l.reserve / 2
	return l, slices.ContainsFunc(t.ifs, func(c cond) bool {
		key, _ := c.about()
		return string(key) == reserveKey
	})
}

// excessOf returns by how much the total must rise so that a dictionary that was filled under higher limits has its whole reserve.
// It is zero for one that these limits could have made.
func (l limits) excessOf(s *state) uint64 {
	room := l.room(nil)
	if l.reserve == 0 || s.size <= room {
		return 0
	}
	others := s.size
	for e := range s.tree.scan(l.prefix) {
		others -= cost(len(e.Key), len(e.Value))
	}
	if others <= room && s.size <= l.total {
		return 0
	}
	return s.size - room
}

// widened adds an excess to the reserve. The room of other keys stays.
func (l limits) widened(excess uint64) limits {
	l.total += excess
	l.reserve += excess
	return l
}

// An excess is what a leader adds to its reserve: see limits.excessOf.
type excess struct{ bytes atomic.Uint64 }

// measure is called when the member is elected.
func (e *excess) measure(l limits, s *state) { e.bytes.Store(l.excessOf(s)) }

// review returns the excess. It ends the excess for good once the dictionary has shrunk to its limit.
func (e *excess) review(l limits, s *state) uint64 {
	if e.bytes.Load() != 0 && s.size <= l.room(nil) {
		e.bytes.Store(0)
	}
	return e.bytes.Load()
}
