package remoting

import (
	"cmp"
	"maps"
	"slices"
	"sync"
)

// formerAddresses is how many addresses of former peers are remembered at least. At most twice as many are.
const formerAddresses = 2048

// An addressSet has the addresses of the present peers, and of the latest former ones.
type addressSet struct {
	mu      sync.RWMutex
	addedIn map[string]uint64 // by address: the latest round that has added it
	round   uint64
	present int // addresses that this round has added
}

func (s *addressSet) has(addr string) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	_, has := s.addedIn[addr]
	return has
}

func (s *addressSet) add(addr string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.addedIn == nil {
		s.addedIn = map[string]uint64{}
	}
	if round, has := s.addedIn[addr]; !has || round != s.round {
		s.addedIn[addr] = s.round
		s.present++
	}
}

// trim ends a round, in which the addresses of all present peers were added, and forgets the oldest of the others.
func (s *addressSet) trim() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if former := len(s.addedIn) - s.present; former > 2*formerAddresses {
		byAge := slices.SortedFunc(maps.Keys(s.addedIn), func(a, b string) int { return cmp.Compare(s.addedIn[a], s.addedIn[b]) })
		for _, addr := range byAge[:former-formerAddresses] {
			delete(s.addedIn, addr)
		}
	}
	s.round++
	s.present = 0
}
