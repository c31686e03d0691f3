package wire

import (
	"errors"

	"google.golang.org/protobuf/encoding/protowire"
)

// Every call encodes and decodes a Request and a Reply. The types of this file do that in the caller's buffer, without an allocation.

// The full names of the two messages.
const (
	RequestType = "gendac.entity.v1.Request"
	ReplyType   = "gendac.entity.v1.Reply"
)

// A LeanRequest has the fields of a Request. T is string for encoding, and []byte for decoding.
type LeanRequest[T string | []byte] struct {
	Key, Type, ID, Tag T
	Body, Trace        []byte
	Cast               bool
	Within, Age        int64
}

// Append appends the request to b.
func (r *LeanRequest[T]) Append(b []byte) []byte {
	b = appendBytes(b, 1, r.Key)
	b = appendBytes(b, 2, r.Type)
	b = appendBytes(b, 3, r.Body)
	b = appendNumber(b, 4, int64(protowire.EncodeBool(r.Cast)))
	b = appendBytes(b, 5, r.ID)
	b = appendNumber(b, 6, r.Within)
	b = appendNumber(b, 7, r.Age)
	b = appendBytes(b, 8, r.Trace)
	return appendBytes(b, 9, r.Tag)
}

// ParseRequest decodes a request. The result shares memory with data.
func ParseRequest(data []byte) (r LeanRequest[[]byte], err error) {
	var f fields
	err = f.parse(data)
	r.Key, r.Type, r.Body, r.ID, r.Trace = f.bytes[1], f.bytes[2], f.bytes[3], f.bytes[5], f.bytes[8]
	r.Tag = f.bytes[9]
	r.Cast, r.Within, r.Age = f.numbers[4] != 0, f.numbers[6], f.numbers[7]
	return r, err
}

// A LeanReply has the fields of a Reply that are sent. T is as in LeanRequest.
type LeanReply[T string | []byte] struct {
	Outcome     Outcome
	Type, Code  T
	Body, Error []byte
	Took        int64
}

// Append appends the reply to b.
func (r *LeanReply[T]) Append(b []byte) []byte {
	b = appendNumber(b, 1, int64(r.Outcome))
	b = appendBytes(b, 2, r.Type)
	b = appendBytes(b, 3, r.Body)
	b = appendBytes(b, 4, r.Error)
	b = appendNumber(b, 7, r.Took)
	return appendBytes(b, 8, r.Code)
}

// ParseReply decodes a reply. The result shares memory with data.
func ParseReply(data []byte) (r LeanReply[[]byte], err error) {
	var f fields
	err = f.parse(data)
	r.Outcome, r.Type, r.Body, r.Error = Outcome(f.numbers[1]), f.bytes[2], f.bytes[3], f.bytes[4]
	r.Took, r.Code = f.numbers[7], f.bytes[8]
	return r, err
}

// AppendRemembered adds to an encoded reply the fields that only a remembered one has.
func AppendRemembered(reply, request []byte, at int64) []byte {
	return appendNumber(appendBytes(reply, 5, request), 6, at)
}

// StoredAt returns the field At of a remembered reply; 0 if it has none or is damaged.
func StoredAt(reply []byte) int64 {
	var f fields
	if f.parse(reply) != nil {
		return 0
	}
	return f.numbers[6]
}

func appendBytes[T string | []byte](b []byte, field protowire.Number, value T) []byte {
	if len(value) == 0 {
		return b
	}
	b = protowire.AppendTag(b, field, protowire.BytesType)
	b = protowire.AppendVarint(b, uint64(len(value)))
	return append(b, value...)
}

func appendNumber(b []byte, field protowire.Number, value int64) []byte {
	if value == 0 {
		return b
	}
	b = protowire.AppendTag(b, field, protowire.VarintType)
	return protowire.AppendVarint(b, uint64(value))
}

const maxField = 9

// fields holds the fields of a message by their numbers. Higher numbers and other wire types are skipped.
type fields struct {
	bytes   [maxField + 1][]byte
	numbers [maxField + 1]int64
}

var errMalformed = errors.New("malformed protobuf")

func (f *fields) parse(data []byte) error {
	for len(data) > 0 {
		field, kind, n := protowire.ConsumeTag(data)
		if n < 0 {
			return errMalformed
		}
		data = data[n:]
		switch {
		case field <= maxField && kind == protowire.BytesType:
			f.bytes[field], n = protowire.ConsumeBytes(data)
		case field <= maxField && kind == protowire.VarintType:
			var value uint64
			value, n = protowire.ConsumeVarint(data)
			f.numbers[field] = int64(value)
		default:
			n = protowire.ConsumeFieldValue(field, kind, data)
		}
		if n < 0 {
			return errMalformed
		}
		data = data[n:]
	}
	return nil
}
