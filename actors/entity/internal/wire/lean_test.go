package wire

import (
	"bytes"
	"testing"

	"google.golang.org/protobuf/proto"
)

// FuzzLean holds the lean codec to the generated one: it reads whatever that reads, and writes the same bytes.
func FuzzLean(f *testing.F) {
	for _, msg := range []proto.Message{
		&Request{},
		&Request{Key: []byte("\xff"), Type: "a.B", Body: make([]byte, 300), Cast: true, Id: []byte("id"), Within: -1, Age: 7, Trace: []byte("t")},
		&Reply{Outcome: Outcome_OUTCOME_FAILED, Type: "a.B", Body: []byte("b"), Error: []byte("e"), Request: []byte("r"), At: 5},
	} {
		data, _ := proto.Marshal(msg)
		f.Add(data)
		f.Add(data[:len(data)/2])
	}
	known := proto.UnmarshalOptions{DiscardUnknown: true}
	f.Fuzz(func(t *testing.T, data []byte) {
		same := func(msg proto.Message, name string, lean []byte, err error) {
			want, _ := proto.Marshal(msg)
			if err != nil || !bytes.Equal(lean, want) || string(proto.MessageName(msg)) != name {
				t.Errorf("%s: got %x, %v; want %x", name, lean, err, want)
			}
		}
		leanRequest, err := ParseRequest(data)
		if req := (&Request{}); known.Unmarshal(data, req) == nil {
			same(req, RequestType, leanRequest.Append(nil), err)
		}
		leanReply, err := ParseReply(data)
		if reply := (&Reply{}); known.Unmarshal(data, reply) == nil {
			reply.Request, reply.At = nil, 0
			same(reply, ReplyType, leanReply.Append(nil), err)
		}
	})
}
