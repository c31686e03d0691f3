package protocol

import (
	"reflect"
	"testing"
)

// The bytes are those of released members. They must never change.
func TestLeanFramesAreThoseOfReleasedMembers(t *testing.T) {
	p := Payload{As: "as", Body: Encoded{Type: "a.B", Data: []byte("body")}}
	ref := Ref{Incarnation: 0x0102030405060708, Seq: 300}
	for data, want := range map[string]leanFrame{
		"\x01\x08\x07\x06\x05\x04\x03\x02\x01\xac\x02\x09\x02to\x02as\x03a.Bbody": {leanCall, ref, 9, []byte("to"), p},
		"\x02\x08\x07\x06\x05\x04\x03\x02\x01\xac\x02\x02as\x03a.Bbody":           {leanReply, ref, 0, nil, p},
	} {
		if got, err := parseLean([]byte(data)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q decodes to %+v, %v", data, got, err)
		}
		if got := encodeLean(want); string(got) != data {
			t.Errorf("%+v encodes to %q", want, got)
		}
		for n := 1; n < len(data)-len("body"); n++ {
			if _, err := parseLean([]byte(data[:n])); err == nil {
				t.Errorf("%q is accepted", data[:n])
			}
		}
	}
}

func encodeLean(f leanFrame) []byte {
	if f.kind == leanCall {
		return append(appendCallHead(nil, f.ref, f.within, string(f.to), f.payload), f.payload.Body.Data...)
	}
	return append(appendReplyHead(nil, f.ref, f.payload), f.payload.Body.Data...)
}

// FuzzParseLean: nothing panics, and what is accepted means the same when it is encoded again.
func FuzzParseLean(f *testing.F) {
	f.Add(appendCallHead(nil, Ref{1, 2}, 3, "to", Payload{As: "as", Body: Encoded{Type: "a.B"}}))
	f.Add(appendReplyHead(nil, Ref{1, 2}, Payload{}))
	f.Fuzz(func(t *testing.T, data []byte) {
		if !isLean(data) {
			return
		}
		frame, err := parseLean(data)
		if err != nil {
			return
		}
		frame.within = max(frame.within, 0)
		if again, err := parseLean(encodeLean(frame)); err != nil || !reflect.DeepEqual(again, frame) {
			t.Fatalf("%+v became %+v, %v", frame, again, err)
		}
	})
}
