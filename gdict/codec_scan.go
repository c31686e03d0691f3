package gdict

import "google.golang.org/protobuf/encoding/protowire"

// A scan reads a message whose fields are in ascending order. Ask for them in that order; a field that is not next has
// its zero value. Malformed, repeated, unknown or misplaced fields stay in rest.
type scan struct{ rest []byte }

func (s *scan) done() bool { return len(s.rest) == 0 }

// next is the number of the field that is next, if it is less than 16; else something else.
func (s *scan) next() protowire.Number {
	if len(s.rest) == 0 {
		return 0
	}
	return protowire.Number(s.rest[0] >> 3)
}

// at tells whether a field is next; none has the number zero.
func (s *scan) at(number protowire.Number, kind protowire.Type) bool {
	tag := protowire.EncodeTag(number, kind)
	if tag < 0x80 {
		return len(s.rest) > 0 && uint64(s.rest[0]) == tag && number != 0
	}
	return len(s.rest) > 1 && uint64(s.rest[0]) == tag&0x7f|0x80 && uint64(s.rest[1]) == tag>>7
}

func (s *scan) varint(number protowire.Number) uint64 {
	if !s.at(number, protowire.VarintType) {
		return 0
	}
	tag := protowire.SizeTag(number)
	v, n := protowire.ConsumeVarint(s.rest[tag:])
	if n < 0 {
		return 0
	}
	s.rest = s.rest[tag+n:]
	return v
}

func (s *scan) fixed64(number protowire.Number) uint64 {
	if !s.at(number, protowire.Fixed64Type) {
		return 0
	}
	tag := protowire.SizeTag(number)
	v, n := protowire.ConsumeFixed64(s.rest[tag:])
	if n < 0 {
		return 0
	}
	s.rest = s.rest[tag+n:]
	return v
}

// bytes returns a part of the message, nil for an empty one.
func (s *scan) bytes(number protowire.Number) []byte {
	if !s.at(number, protowire.BytesType) {
		return nil
	}
	tag := protowire.SizeTag(number)
	v, n := protowire.ConsumeBytes(s.rest[tag:])
	if n < 0 {
		return nil
	}
	s.rest = s.rest[tag+n:]
	if len(v) == 0 {
		return nil
	}
	return v[:len(v):len(v)]
}

// message reads a field that is a message, and says whether it was next.
func (s *scan) message(number protowire.Number) (fields scan, found bool) {
	before := len(s.rest)
	fields.rest = s.bytes(number)
	return fields, len(s.rest) < before
}

// maxCount bounds count, so that little memory is reserved for parts that may turn out to be malformed.
const maxCount = 1024

// count says how many messages with a number are next, up to maxCount. It reads nothing.
func (s *scan) count(number protowire.Number) (n int) {
	ahead := *s
	for ; n < maxCount; n++ {
		if _, found := ahead.message(number); !found {
			break
		}
	}
	return n
}

func sizeMessage(number protowire.Number, size int) int {
	return protowire.SizeTag(number) + protowire.SizeBytes(size)
}

// appendHead appends what precedes a message of so many bytes.
func appendHead(b []byte, number protowire.Number, size int) []byte {
	return protowire.AppendVarint(protowire.AppendTag(b, number, protowire.BytesType), uint64(size))
}

// A field that has its zero value is not written.

func sizeVarint(number protowire.Number, v uint64) int {
	if v == 0 {
		return 0
	}
	return protowire.SizeTag(number) + protowire.SizeVarint(v)
}

func appendVarint(b []byte, number protowire.Number, v uint64) []byte {
	if v == 0 {
		return b
	}
	return protowire.AppendVarint(protowire.AppendTag(b, number, protowire.VarintType), v)
}

func sizeBytes(number protowire.Number, v []byte) int {
	if len(v) == 0 {
		return 0
	}
	return sizeMessage(number, len(v))
}

func appendBytesField(b []byte, number protowire.Number, v []byte) []byte {
	if len(v) == 0 {
		return b
	}
	return append(appendHead(b, number, len(v)), v...)
}
