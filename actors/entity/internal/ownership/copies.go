package ownership

import (
	"strconv"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/plumbing/entitylayout"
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
	return entitylayout.CopyOfHash(h, copies)
}

// CopyOf returns the number of the copy that has a key among so many copies.
func CopyOf(key string, copies int) int { return CopyOfHash(dictstore.Hash(key), copies) }
