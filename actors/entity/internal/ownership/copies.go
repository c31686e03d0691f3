package ownership

import (
	"strconv"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
)

// Members of all releases have to agree on everything in this file.

// The copies of a group are numbered from 1.
const (
	OnlyCopy = 0  // the number in a group with one copy, whose unit is GROUP and not GROUP/1
	NoCopy   = -1 // the number in a group that the specification does not have
)

// UnitName returns the name of the unit of a group's copy.
func UnitName(group string, number int) string {
	if number == OnlyCopy {
		return group
	}
	return group + "/" + strconv.Itoa(number)
}

// CopyOfHash is CopyOf for the hash of a key: 1 plus its jump consistent hash.
func CopyOfHash(h uint64, copies int) int {
	switch {
	case copies < 1:
		return NoCopy
	case copies == 1:
		return OnlyCopy
	}
	var bucket int64
	for next := int64(0); next < int64(copies); {
		bucket = next
		h = h*2862933555777941757 + 1
		next = int64(float64(bucket+1) * (float64(1<<31) / float64(h>>33+1)))
	}
	return int(bucket) + 1
}

// CopyOf returns the number of the copy that has a key among so many copies.
func CopyOf(key string, copies int) int { return CopyOfHash(dictstore.Hash(key), copies) }
