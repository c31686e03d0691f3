// Package fields is not for users: it writes and reads the fields of a protobuf message by hand, where a message between members must not be
// copied for each one that is wrapped around it.
package fields

import "google.golang.org/protobuf/encoding/protowire"

// OpenBytes is what Open appends for a field number below 16: a tag, and a length that is padded to four bytes, as protobuf allows.
const OpenBytes = 5

// Open begins a field whose length is not known yet, and returns where its contents start.
func Open(data []byte, field protowire.Number) (_ []byte, start int) {
	data = append(protowire.AppendTag(data, field, protowire.BytesType), 0, 0, 0, 0)
	return data, len(data)
}

// Close makes the fields whose contents begin at starts reach to the end of data, and so many bytes further.
func Close(data []byte, further int, starts ...int) {
	for _, start := range starts {
		n := len(data) + further - start
		data[start-4], data[start-3], data[start-2], data[start-1] = byte(n)|0x80, byte(n>>7)|0x80, byte(n>>14)|0x80, byte(n>>21)
	}
}

// A Field is one of an encoded message. It has the value of a varint or of bytes, and no other.
type Field struct {
	number protowire.Number
	kind   protowire.Type
	Varint uint64
	Bytes  []byte // points into the message
}

// IsBytes reports whether the field has that number, and is a string, bytes or a message.
func (f *Field) IsBytes(n protowire.Number) bool {
	return f.number == n && f.kind == protowire.BytesType
}

// IsVarint reports whether the field has that number, and is a varint.
func (f *Field) IsVarint(n protowire.Number) bool {
	return f.number == n && f.kind == protowire.VarintType
}

// Read replaces f with the first field of data, and returns what follows that.
func (f *Field) Read(data []byte) (rest []byte, err error) {
	var n int
	if f.number, f.kind, n = protowire.ConsumeTag(data); n < 0 {
		return nil, protowire.ParseError(n)
	}
	data = data[n:]
	switch f.kind {
	case protowire.VarintType:
		f.Varint, n = protowire.ConsumeVarint(data)
	case protowire.BytesType:
		f.Bytes, n = protowire.ConsumeBytes(data)
	default:
		n = protowire.ConsumeFieldValue(f.number, f.kind, data)
	}
	if n < 0 {
		return nil, protowire.ParseError(n)
	}
	return data[n:], nil
}
