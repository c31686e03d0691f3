package protocol

import (
	"bytes"
	"slices"
	"testing"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// FuzzNote holds the notes that are written and read by hand to the generated code, which members of 0.8 use.
func FuzzNote(f *testing.F) {
	value := &anypb.Any{TypeUrl: "type.googleapis.com/a.B", Value: bytes.Repeat([]byte{7}, 300)}
	for _, note := range []*wire.Note{
		{To: "a", Body: &wire.Payload{}},
		{To: "a", Body: &wire.Payload{Value: &anypb.Any{TypeUrl: "type.googleapis.com/a.Empty"}}},
		{To: "future$1", ToRequest: 3, Body: &wire.Payload{As: "cast", Value: value}, Sender: "b", SenderRequest: 4, Routed: 1 << 40},
		{Header: map[string]string{"k": "v", "": ""}, Stranger: &wire.Stranger{Address: "h:1", Id: "c", Request: 5}, Body: &wire.Payload{Value: value}},
	} {
		frame, _ := proto.Marshal(&wire.Frame{What: &wire.Frame_Note{Note: note}})
		f.Add(frame)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		_, _, _, _ = parseNote(data)
		var sent wire.Frame
		if (proto.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(data, &sent) != nil || sent.GetNote() == nil {
			return
		}
		canonical, _ := proto.Marshal(&sent)
		note, to, request, err := parseNote(canonical)
		if err != nil {
			t.Fatal(err)
		}
		note.To = &actor.PID{Id: string(to), RequestId: request}
		head, err := appendNoteHead(nil, &note)
		if note.Body.Body.Type == "" { // the message is nil, and has no bytes
			note.Body.Body.Data = nil
		}
		var again wire.Frame
		if err != nil || proto.Unmarshal(slices.Concat(head, note.Body.Body.Data), &again) != nil {
			t.Fatalf("%v is not encoded: %v", &sent, err)
		}
		got, want := again.GetNote(), sent.GetNote()
		gotBody, wantBody := PayloadOf(got.GetBody()), PayloadOf(want.GetBody())
		got.Body, want.Body = nil, nil
		isSameMessage := gotBody.Body.Type == wantBody.Body.Type && (wantBody.Body.Type == "" || bytes.Equal(gotBody.Body.Data, wantBody.Body.Data))
		if !proto.Equal(got, want) || gotBody.As != wantBody.As || !isSameMessage {
			t.Fatalf("%v with %v has become %v with %v", want, wantBody, got, gotBody)
		}
	})
}
