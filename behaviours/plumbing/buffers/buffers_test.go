package buffers

import (
	"bytes"
	"testing"

	"pgregory.net/rapid"

	_ "github.com/gendac/gendac/bench/seeded"
)

func TestABufferIsEmptyHasItsRoomAndKeepsItsContents(t *testing.T) {
	sizes := rapid.SampledFrom([]int{0, 1, 255, 256, 257, 4096, 100_000, 1<<mostClass + 1})
	rapid.Check(t, func(t *rapid.T) {
		room, more := sizes.Draw(t, "room"), sizes.Draw(t, "more")
		buf := Get(room)
		if len(*buf) != 0 || cap(*buf) < room || cap(*buf) > max(4*room, 1<<(leastClass+1)) {
			t.Fatalf("%d bytes of %d", len(*buf), cap(*buf))
		}
		contents := rapid.SliceOfN(rapid.Byte(), 0, 600).Draw(t, "contents")
		*buf = append(*buf, contents...)
		if buf = Grow(buf, more); !bytes.Equal(*buf, contents) || cap(*buf)-len(*buf) < more {
			t.Fatalf("grown to %d bytes of %d", len(*buf), cap(*buf))
		}
		Put(buf)
	})
}
