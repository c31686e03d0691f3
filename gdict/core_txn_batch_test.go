package gdict

import (
	"bytes"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// A batch edits one tree in place. It must come to the entries and replies of commands that each work on a copy, also if transactions
// fail halfway, and must leave the tree alone that readers have.
func TestABatchEqualsItsCommandsOneByOne(t *testing.T) {
	key := rapid.SampledFrom([][]byte{[]byte("a"), []byte("ab"), []byte("b"), []byte("c")})
	part := rapid.Custom(func(t *rapid.T) op {
		k := key.Draw(t, "key")
		return rapid.SampledFrom([]op{
			store{key: k, value: []byte("text")},
			store{key: k, value: []byte("1")},
			erase{key: k},
			erasePrefix{prefix: k},
			updateCounter{key: k, delta: 1},
			compareAndStore{key: k, value: []byte("new")},
			appendBytes{key: k, data: []byte("0")},
		}).Draw(t, "op")
	})
	rapid.Check(t, func(t *rapid.T) {
		d, copied := New(), replica{state: emptyState()}
		index := uint64(0)
		for _, batch := range rapid.SliceOfN(rapid.SliceOfN(rapid.SliceOfN(part, 1, 6), 1, 5), 1, 4).Draw(t, "batches") {
			before := d.View()
			had := before.ToList("")
			d.batch(func() {
				for _, parts := range batch {
					index++
					cmd := encodeCommand(encodeOp(txn{then: parts}), d.limits)
					want, changes := copied.apply(index, cmd, nil)
					if got := d.step(index, 0, cmd); !bytes.Equal(got, want) {
						t.Fatalf("%v: replied %x, want %x", parts, got, want)
					}
					if n := len(changes); len(lastOfEach(changes)) != n {
						t.Fatalf("%v changes a key twice", parts)
					}
				}
			})
			if got, want := d.View().ToList(""), slices.Collect(copied.state.tree.scan("")); len(got)+len(want) > 0 && !reflect.DeepEqual(got, want) {
				t.Fatalf("has %v, want %v", got, want)
			}
			if has := before.ToList(""); !reflect.DeepEqual(has, had) {
				t.Fatalf("a reader's %v became %v", had, has)
			}
		}
	})
}
