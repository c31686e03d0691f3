package gdict

import (
	"bytes"
	"math"
	"reflect"
	"slices"
	"testing"

	"github.com/gendac/gendac/gdict/internal/wire"
)

// FuzzHotCommand: what is read by hand is what the general code reads.
func FuzzHotCommand(f *testing.F) {
	for i, o := range samples() {
		f.Add(encodeOp(o))
		f.Add(encodeRequest(o, requestID{session: 7, seq: uint64(i + 2), acknowledged: 2, born: 1}))
		f.Add(encodeCommand(encodeOp(o), settingsOf(nil).limits))
	}
	for _, o := range hotSamples() {
		f.Add(encodeGuarded(o, requestID{}, &guard{key: []byte("g"), rev: 3}))
	}
	f.Add([]byte{})
	for _, unusual := range [][]byte{
		{8, 1, 18, 3, 10, 1, 'k', 18, 3, 10, 1, 'k'},         // two operations
		{18, 3, 10, 1, 'k', 8, 1},                            // not in order
		{8, 1, 18, 6, 10, 1, 'k', 10, 1, 'l'},                // two keys
		{8, 1, 18, 3, 18, 1, 'v'},                            // no key
		{8, 1, 18, 0},                                        // nothing
		{8, 0x81, 0, 18, 3, 10, 1, 'k'},                      // a long way to say 1
		{8, 0x81, 0x80, 0x80, 0x80, 0x10, 18, 3, 10, 1, 'k'}, // 1 in the 32 bits that count
		{8, 1, 168, 1, 0, 18, 3, 10, 1, 'k'},                 // a zero that is written
		{8, 1, 18, 0x83, 0, 10, 1, 'k'},                      // a long way to say 3
		{8, 1, 18, 6, 10, 1, 'k', 0, 1, 'v'},                 // a field with the number 0
		{8, 1, 34, 6, 10, 1, 'k', 16, 1, 16, 2},              // two numbers
		{8, 1, 18, 6, 10, 1, 'k', 26, 1, 'v'},                // an owner
		{8, 1, 50, 5, 10, 3, 10, 1, 'k'},                     // a condition of no kind
		{8, 1, 50, 2, 18, 0},                                 // an operation of no kind
		{8, 1, 50, 6, 18, 4, 8, 1, 26, 0},                    // a version within a transaction
		{8, 1, 50, 4, 18, 2, 50, 0},                          // a transaction within one
		{8, 1, 48, 0},                                        // a number in place of a transaction
		{8, 1, 26, 0, 202, 1, 2, 24, 1},                      // a guard with an unknown field
	} {
		f.Add(unusual)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		c, hot := hotCommand(b)
		if !hot {
			return
		}
		if general := decodeAnyCommand(b); !reflect.DeepEqual(c, general) {
			t.Fatalf("%+v by hand, %+v by the general code", c, general)
		}
	})
}

func hotSamples() []op {
	single := []op{
		store{key: []byte("k"), value: make([]byte, 300)},
		store{},
		erase{key: []byte("k")},
		erase{},
		updateCounter{key: make([]byte, 128), delta: math.MinInt64},
		updateCounter{},
		compareAndStore{key: []byte("k"), rev: math.MaxUint64, value: []byte("v")},
		compareAndStore{},
	}
	ifs := []cond{revIs{}, revIs{key: make([]byte, 200), rev: 1 << 40}}
	return append(slices.Clone(single), txn{}, txn{ifs: ifs}, txn{then: single}, txn{otherwise: single}, txn{ifs, single, single[2:]})
}

// TestHotRequestsAreWrittenAndReadByHand: the bytes and their meaning are those of the general code.
func TestHotRequestsAreWrittenAndReadByHand(t *testing.T) {
	full := requestID{session: math.MaxUint64, seq: math.MaxUint64, acknowledged: math.MaxUint64, born: math.MaxUint64}
	for _, at := range []requestID{{}, {session: 7, seq: 1, acknowledged: 1}, full} {
		for _, by := range []*guard{nil, {}, {key: []byte("g"), rev: 300}} {
			for _, o := range hotSamples() {
				want := encodeAnyRequest(o, at)
				if by != nil {
					want = append(want, marshal(&wire.Op{Guard: &wire.Guard{Key: by.key, Rev: by.rev}})...)
				}
				b, hot := encodeHotRequest(o, at, by.size())
				if b = by.appendTo(b); !hot || !bytes.Equal(b, want) {
					t.Errorf("%v of %+v: written by hand: %v, as %x, want %x", o, at, hot, b, want)
				}
				if c, hot := hotCommand(want); !hot || !reflect.DeepEqual(c, decodeAnyCommand(want)) {
					t.Errorf("%v of %+v: read by hand: %v, as %+v", o, at, hot, c)
				}
			}
		}
	}
	for _, o := range samples() {
		if got, want := encodeRequest(o, full), encodeAnyRequest(o, full); !bytes.Equal(got, want) {
			t.Errorf("%v: %x, want %x", o, got, want)
		}
	}
}

// FuzzHotReply: a reply that is read by hand is what the general code reads, and written by both alike.
func FuzzHotReply(f *testing.F) {
	for _, r := range []result{
		{rev: 1},
		{rev: math.MaxUint64, outcome: outcome{number: math.MinInt64}},
		{rev: 300, outcome: outcome{number: 1}},
		{},
		{rev: 1, outcome: outcome{value: []byte("v")}},
		{rev: 1, unlogged: true},
		{rev: 1, branched: true},
		{rev: 300, branched: true, held: true, parts: []outcome{{}, {number: -70}, {}}},
		{err: &ConflictError{"k", 1, 2}},
	} {
		f.Add(encodeAnyReply(r))
	}
	f.Add([]byte{8, 1, 18, 4, 8, 1, 8, 2})
	f.Add([]byte{8, 1, 18, 2, 8, 1, 18, 2, 8, 2})
	f.Fuzz(func(t *testing.T, b []byte) {
		r, hot := hotReply(b)
		general, err := decodeAnyReply(b)
		if hot && (err != nil || !reflect.DeepEqual(r, general)) {
			t.Fatalf("%+v by hand, %+v by the general code (%v)", r, general, err)
		}
		if again, hot := encodeHotReply(general); err == nil && hot && !bytes.Equal(again, encodeAnyReply(general)) {
			t.Fatalf("%x by hand, %x by the general code", again, encodeAnyReply(general))
		}
	})
}
