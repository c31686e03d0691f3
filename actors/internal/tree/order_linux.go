package tree

import (
	"hash/fnv"
	"os"

	"golang.org/x/sys/unix"
)

// Guards tell each other what they are doing by shared locks on bytes of the ledger, far beyond its slots. The kernel drops the locks of
// a guard that ends, and they need no living member.
const (
	releasingByte = 1 << 61 // locked by each guard that is cleaning up
	ranksFrom     = 1 << 62 // each ordered unit has one byte for each rank
	rankBits      = 16
)

// A Rank is the place of one guard among those of an ordered unit.
type Rank int64

// RankOf returns the rank of the application at that place, from 1, of a unit.
func RankOf(unit string, place int) Rank {
	sum := fnv.New64a()
	_, _ = sum.Write([]byte(unit)) // it never fails
	return Rank(ranksFrom + int64(sum.Sum64()>>(rankBits+3))<<rankBits + int64(place))
}

func (s *Slot) share(at int64, how int16) error {
	return unix.FcntlFlock(s.file.Fd(), unix.F_SETLK, &unix.Flock_t{Type: how, Start: at, Len: 1})
}

func locked(file *os.File, from, length int64) bool {
	lock := &unix.Flock_t{Type: unix.F_WRLCK, Start: from, Len: length}
	return file != nil && unix.FcntlFlock(file.Fd(), unix.F_GETLK, lock) == nil && lock.Type != unix.F_UNLCK
}

// Occupy makes the guards of lower ranks wait for this one, until Vacate or the end of this process.
func (t *Tree) Occupy(rank Rank) error {
	t.rank = rank
	return t.slot.share(int64(rank), unix.F_RDLCK)
}

// Vacate undoes Occupy.
func (t *Tree) Vacate() {
	if t.rank != 0 {
		_ = t.slot.share(int64(t.rank), unix.F_UNLCK) // or the others wait for as long as they may
		t.rank = 0
	}
}

// LaterOccupied says whether a guard of the same unit occupies a higher rank.
func (t *Tree) LaterOccupied(rank Rank) bool {
	const last = 1<<rankBits - 1
	return locked(t.slot.file, int64(rank)+1, last-int64(rank)&last)
}

// Release shows, until this process ends, that it is cleaning up and will end by itself.
func (t *Tree) Release() {
	_ = t.slot.share(releasingByte, unix.F_RDLCK) // without it, the end of the member may not be proven
}

// Releasing says whether any guard of a ledger has called Release and still lives.
func Releasing(ledger *os.File) bool { return locked(ledger, releasingByte, 1) }
