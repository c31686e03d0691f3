package gdict

import (
	"iter"
	"maps"
	"slices"
)

// A watchSet has the watches of a dictionary by their prefixes, so that a change costs nothing for those that do not want it. The zero
// value is empty.
type watchSet struct {
	byPrefix map[string]*watchGroup
	lengths  []int       // the lengths of the prefixes, sorted
	ofLength map[int]int // how many prefixes have each length
	searches uint64      // counts the calls of concerned
}

// A watchGroup is the watches of one prefix.
type watchGroup struct {
	watches map[*Watch]struct{}
	foundBy uint64 // the latest search that has found the group
}

func (s *watchSet) isEmpty() bool { return len(s.byPrefix) == 0 }

func (s *watchSet) add(w *Watch) {
	if s.byPrefix == nil {
		s.byPrefix, s.ofLength = map[string]*watchGroup{}, map[int]int{}
	}
	if s.byPrefix[w.prefix] == nil {
		s.byPrefix[w.prefix] = &watchGroup{watches: map[*Watch]struct{}{}}
		s.countLength(len(w.prefix), 1)
	}
	s.byPrefix[w.prefix].watches[w] = struct{}{}
}

// remove may be called while the set is iterated over, and for a watch that it lacks.
func (s *watchSet) remove(w *Watch) {
	if g := s.byPrefix[w.prefix]; g != nil {
		if delete(g.watches, w); len(g.watches) == 0 {
			delete(s.byPrefix, w.prefix)
			s.countLength(len(w.prefix), -1)
		}
	}
}

// countLength replaces lengths and does not change it, since concerned may be reading it.
func (s *watchSet) countLength(length, more int) {
	was := s.ofLength[length]
	if s.ofLength[length] += more; was+more == 0 {
		delete(s.ofLength, length)
	}
	if was == 0 || was+more == 0 {
		s.lengths = slices.Sorted(maps.Keys(s.ofLength))
	}
}

func (s *watchSet) prefixes() iter.Seq[string] { return maps.Keys(s.byPrefix) }

func (s *watchSet) all(yield func(*Watch) bool) {
	for _, g := range s.byPrefix {
		for w := range g.watches {
			if !yield(w) {
				return
			}
		}
	}
}

// concerned calls visit once for each watch that wants a change of a step.
func (s *watchSet) concerned(step []waiting, visit func(*Watch)) {
	s.searches++
	for i := range step {
		key := step[i].event.Key
		for _, length := range s.lengths {
			if length > len(key) {
				break
			}
			if g := s.byPrefix[key[:length]]; g != nil && g.foundBy != s.searches {
				g.foundBy = s.searches
				for w := range g.watches {
					visit(w)
				}
			}
		}
	}
}
