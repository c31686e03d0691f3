// Package knownids tells, without a request to the store, that a key has no reply under a request id.
//
//  1. A complete Set has a hash of every id in its listing, and of every id that was added since. Equal hashes only cost a read.
//  2. It has at most MaxIDs hashes, of four bytes each. When it has doubled it is listed anew, which drops the ids that have expired.
//  3. A long listing is made only after many calls. So the first calls after a failover do not read all replies of a unit.
package knownids

import (
	"hash/crc32"
	"slices"
)

const (
	// MaxIDs is the most that a Set holds. Each id of a key that has more is looked up in the store.
	MaxIDs = 16 << 10

	firstLimit = 64 // ids in the first listing
	growth     = 4  // the limit grows by this factor after a listing that was cut short
	idsPerRead = 16 // a listing may have so many ids for each single read before it
)

// A Set has the ids of one key. The zero value knows nothing, and wants a listing.
type Set struct {
	hashes     []uint32 // sorted
	isComplete bool
	limit      int // the limit of the next listing, and of hashes
	owedReads  int // single reads before the next listing
}

func hashOf(id string) uint32 { return crc32.ChecksumIEEE([]byte(id)) }

// Wants returns the limit of the listing that is due; zero if none is.
func (s *Set) Wants() (limit int) {
	if s.isComplete || s.owedReads > 0 {
		return 0
	}
	return max(s.limit, firstLimit)
}

// Listed takes the listing that Wants has asked for.
func (s *Set) Listed(ids []string, isAll bool) {
	switch asked := s.Wants(); {
	case isAll && len(ids) <= MaxIDs-MaxIDs/idsPerRead:
		*s = Set{hashes: make([]uint32, len(ids)), isComplete: true, limit: min(2*len(ids)+firstLimit, MaxIDs)}
		for i, id := range ids {
			s.hashes[i] = hashOf(id)
		}
		slices.Sort(s.hashes)
	case asked == MaxIDs: // the next listing will probably be in vain too
		*s = Set{limit: MaxIDs, owedReads: MaxIDs}
	default:
		limit := min(asked*growth, MaxIDs)
		*s = Set{limit: limit, owedReads: limit / idsPerRead}
	}
}

// Add takes an id before its reply is written.
func (s *Set) Add(id string) {
	if !s.isComplete {
		return
	}
	if len(s.hashes) >= s.limit {
		*s = Set{limit: min(2*s.limit, MaxIDs)}
		return
	}
	hash := hashOf(id)
	if at, has := slices.BinarySearch(s.hashes, hash); !has {
		s.hashes = slices.Insert(s.hashes, at, hash)
	}
}

// Lacks reports whether the store is known to have no reply under an id. Otherwise the caller reads the store.
func (s *Set) Lacks(id string) bool {
	s.owedReads = max(0, s.owedReads-1)
	_, has := slices.BinarySearch(s.hashes, hashOf(id))
	return s.isComplete && !has
}
