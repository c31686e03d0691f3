package protocol

import (
	"encoding/binary"
	"errors"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/gendac/gendac/behaviours/plumbing/quota"
)

// A LeanCarrier is a Carrier that takes a frame without a copy, and shares a link among flows.
type LeanCarrier interface {
	Carrier
	// CarryLean is Carry for the frame that consists of head and body, and keeps neither. Frames of both methods share one order. It
	// returns errors.ErrUnsupported itself if the frame would have to wait for a link, and quota.ErrLinkFull if the flow has used up its share.
	CarryLean(address string, flow quota.Flow, head, body []byte) error
}

// A lean frame carries a call or its reply. It begins with one of these bytes, with which no protobuf message begins. Then follow:
//
//	both:        the incarnation of the caller (8 bytes, little-endian), the number of the call (varint)
//	a call only: the nanoseconds that the caller waits (varint), the id of the target (string)
//	both:        the name of the envelope (string), the type of the message (string), the message (the rest)
//
// Varints and strings are those of protobuf. An answer that is an error travels as a wire.Frame. Released members depend on all this.
const (
	leanCall  = 1
	leanReply = 2
)

// A leanFrame is a decoded one. Its slices point into the frame.
type leanFrame struct {
	kind    byte
	ref     Ref
	within  time.Duration
	to      []byte
	payload Payload
}

func isLean(frame []byte) bool {
	return len(frame) > 0 && (frame[0] == leanCall || frame[0] == leanReply)
}

// appendCallHead appends all of a call but the message.
func appendCallHead(b []byte, ref Ref, within time.Duration, to string, p Payload) []byte {
	b = appendRef(append(b, leanCall), ref)
	b = protowire.AppendVarint(b, uint64(max(within, 0)))
	b = protowire.AppendString(b, to)
	return appendNames(b, p)
}

// appendReplyHead appends all of a reply but the message.
func appendReplyHead(b []byte, ref Ref, p Payload) []byte {
	return appendNames(appendRef(append(b, leanReply), ref), p)
}

func appendRef(b []byte, ref Ref) []byte {
	return protowire.AppendVarint(binary.LittleEndian.AppendUint64(b, ref.Incarnation), ref.Seq)
}

func appendNames(b []byte, p Payload) []byte {
	return protowire.AppendString(protowire.AppendString(b, p.As), p.Body.Type)
}

var errTruncated = errors.New("a lean frame ends within its head")

// parseLean decodes a frame for which isLean is true.
func parseLean(frame []byte) (leanFrame, error) {
	f := leanFrame{kind: frame[0]}
	r := headReader{rest: frame[1:]}
	f.ref.Incarnation = r.fixed64()
	f.ref.Seq = r.varint()
	if f.kind == leanCall {
		f.within = time.Duration(r.varint())
		f.to = r.bytes()
	}
	f.payload.As = string(r.bytes())
	f.payload.Body.Type = TypeName(r.bytes())
	f.payload.Body.Data = r.rest
	if r.failed {
		return leanFrame{}, errTruncated
	}
	return f, nil
}

// A headReader reads fields one after another. After a failure all fields are zero.
type headReader struct {
	rest   []byte
	failed bool
}

func (r *headReader) skip(n int) {
	if n < 0 {
		r.rest, r.failed = nil, true
		return
	}
	r.rest = r.rest[n:]
}

func (r *headReader) fixed64() uint64 {
	v, n := protowire.ConsumeFixed64(r.rest)
	r.skip(n)
	return v
}

func (r *headReader) varint() uint64 {
	v, n := protowire.ConsumeVarint(r.rest)
	r.skip(n)
	return v
}

func (r *headReader) bytes() []byte {
	v, n := protowire.ConsumeBytes(r.rest)
	r.skip(n)
	return v
}
