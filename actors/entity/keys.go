package entity

import (
	"fmt"

	"github.com/gendac/gendac/actors/entity/internal/ownership"
)

const (
	maxKey = 512
	maxID  = 128

	// maxRequest is what a link between members carries, less room for the key, the id, the trace and the header.
	maxRequest = 32<<20 - 64<<10
)

// Unit returns the name of the unit that has a key when its group has so many copies: GROUP/COPY, or GROUP if there is one copy. The mapping
// never changes. COPY is 1 plus the jump consistent hash (Lamping and Veach, 2014) of the 64-bit FNV-1a hash of the key. So from m to n copies,
// only the share |m-n|/max(m,n) of the keys moves.
func Unit(group, key string, copies int) string {
	return ownership.UnitName(group, ownership.CopyOf(key, copies))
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
