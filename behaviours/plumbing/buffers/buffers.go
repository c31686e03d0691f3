// Package buffers is not for users: it lends the byte slices in which messages cross members.
//
// It has a pool for each power of two, so a small message never holds on to a large buffer. Unlike gRPC's pools, it clears nothing.
package buffers

import (
	"math/bits"
	"sync"
)

// The capacities that are kept, as powers of two.
const (
	leastClass = 8
	mostClass  = 23
)

var pools [mostClass + 1]sync.Pool

// Get returns an empty buffer with room for so many bytes.
func Get(room int) *[]byte {
	class := max(bits.Len(uint(max(room, 1)-1)), leastClass)
	if class > mostClass {
		return new(make([]byte, 0, room))
	}
	if buf, has := pools[class].Get().(*[]byte); has {
		return buf
	}
	return new(make([]byte, 0, 1<<class))
}

// Put takes a buffer back. It may have grown by append.
func Put(buf *[]byte) {
	if class := bits.Len(uint(cap(*buf))) - 1; class >= leastClass && class <= mostClass {
		*buf = (*buf)[:0]
		pools[class].Put(buf)
	}
}

// Grow returns a buffer with the same contents and with room for so many further bytes. It takes buf back if that is too small.
func Grow(buf *[]byte, room int) *[]byte {
	if cap(*buf)-len(*buf) >= room {
		return buf
	}
	larger := Get(len(*buf) + room)
	*larger = append(*larger, *buf...)
	Put(buf)
	return larger
}
