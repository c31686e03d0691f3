package main

import "encoding/binary"

// A kind says what a record tells.
type kind uint8

const (
	began  kind = iota + 1 // the unit is active from at on, under the epoch in value
	ended                  // the unit was active until at, under the epoch in value
	swept                  // whatever had begun and not ended was active at at; unit is how many instances run here, standbys too
	ready                  // the member does its part: another one may be lost now
	heaped                 // value is the size of the heap in bytes, after a collection
	looked                 // unit is the leader's place in the list of members, from 1; value is how long the log is
	lapsed                 // as ended, because the lease ran out
	wrote                  // value is how many writes of a burst succeeded
	leased                 // value is how many leases the member has begun; it has lost all but the last
)

// recordBytes is the length of every record, far below what a pipe takes in one piece.
const recordBytes = 1 + 4 + 8 + 8

// A record is what a member tells its parent.
type record struct {
	kind  kind
	unit  uint32
	value uint64
	at    int64 // nanoseconds of the clock that all processes of the machine share
}

func (r record) encode() [recordBytes]byte {
	var b [recordBytes]byte
	b[0] = byte(r.kind)
	binary.BigEndian.PutUint32(b[1:], r.unit)
	binary.BigEndian.PutUint64(b[5:], r.value)
	binary.BigEndian.PutUint64(b[13:], uint64(r.at))
	return b
}

func decode(b [recordBytes]byte) record {
	return record{
		kind: kind(b[0]), unit: binary.BigEndian.Uint32(b[1:]),
		value: binary.BigEndian.Uint64(b[5:]), at: int64(binary.BigEndian.Uint64(b[13:])),
	}
}
