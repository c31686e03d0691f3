package entity

import (
	"fmt"
	"strconv"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
)

// Everything in this file is a stored format, and members of all releases have to agree on it.

const (
	maxKey = 512
	maxID  = 128
)

// Unit returns the name of the unit that has a key when its group has so many copies: GROUP/COPY, or GROUP if there is one copy. The mapping
// never changes. COPY is 1 plus the jump consistent hash (Lamping and Veach, 2014) of the 64-bit FNV-1a hash of the key. So from m to n copies,
// only the share |m-n|/max(m,n) of the keys moves.
func Unit(group, key string, copies int) string {
	return unitName(group, copyOf(dictstore.Hash(key), copies))
}

// The copies of a group are numbered from 1.
const (
	onlyCopy = 0  // that of a group with one: its unit is another one than GROUP/1
	noCopy   = -1 // that of a group which the specification does not have
)

func unitName(group string, number int) string {
	if number == onlyCopy {
		return group
	}
	return group + "/" + strconv.Itoa(number)
}

func copyOf(h uint64, copies int) int {
	switch {
	case copies < 1:
		return noCopy
	case copies == 1:
		return onlyCopy
	}
	var bucket int64
	for next := int64(0); next < int64(copies); {
		bucket = next
		h = h*2862933555777941757 + 1
		next = int64(float64(bucket+1) * (float64(1<<31) / float64(h>>33+1)))
	}
	return int(bucket) + 1
}

func checkKey(key, id string) error {
	switch {
	case len(key) > maxKey:
		return fmt.Errorf("%w: the key %.32q... has %d bytes, and may have %d", ErrTooLarge, key, len(key), maxKey)
	case len(id) > maxID:
		return fmt.Errorf("%w: the request id %.32q... has %d bytes, and may have %d", ErrTooLarge, id, len(id), maxID)
	}
	return nil
}
