package remoting

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/links/remoting/internal/wire"
)

// sift is what an arrival has to find, by way of the generated decoder.
func sift(m *wire.RemoteMessage) (kept []*process.Envelope, foreign int) {
	b := m.GetMessageBatch()
	if b == nil {
		return nil, 1
	}
	for _, e := range b.GetEnvelopes() {
		typ, target := int(e.GetTypeId()), int(e.GetTarget())
		env := &process.Envelope{}
		switch {
		case typ < 0 || typ >= len(b.GetTypeNames()) || b.GetTypeNames()[typ] != envelopeType,
			target < 0 || target >= len(b.GetTargets()) || b.GetTargets()[target].GetId() != ShellName,
			e.GetSerializerId() != 0,
			proto.Unmarshal(e.GetMessageData(), env) != nil,
			env.GetFrom() == "" || len(env.GetFrom()) > maxName || env.GetFromIncarnation() == 0,
			env.GetKind() == "" || len(env.GetKind()) > maxName:
			foreign++
		default:
			kept = append(kept, env)
		}
	}
	return kept, foreign
}

// FuzzArrival: whatever a peer sends, nothing panics. What protobuf would have encoded is read as protobuf reads it.
func FuzzArrival(f *testing.F) {
	good, _ := proto.Marshal(envelopeFrom("x", nil))
	nameless, _ := proto.Marshal(envelopeFrom("", nil))
	for _, m := range []*wire.RemoteMessage{
		batchOf(envelopeType, ShellName, good, nil), batchOf(envelopeType, ShellName, nameless, nil), connectRequest("h:1"),
		batchOf("actor.Stop", ShellName, good, nil), batchOf(envelopeType, "another", good, nil),
		batchOf(envelopeType, ShellName, good, func(b *wire.MessageBatch) { b.Envelopes[0].TypeId = -1 }),
		batchOf(envelopeType, ShellName, good, func(b *wire.MessageBatch) { b.Envelopes[0].Target = 1 }),
		batchOf(envelopeType, ShellName, good, func(b *wire.MessageBatch) { b.Envelopes[0].SerializerId = 1 }),
	} {
		b, _ := proto.Marshal(m)
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		var got arrival
		_ = got.decode(data)
		m := &wire.RemoteMessage{}
		if len(data) >= maxFields || proto.Unmarshal(data, m) != nil {
			return
		}
		canonical, _ := proto.Marshal(m)
		if err := got.decode(canonical); err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(got.envelopes, func(e *process.Envelope) bool { return e.GetKind() == kindFrames }) {
			clear(canonical)
		}
		want, foreign := sift(m)
		same := slices.EqualFunc(got.envelopes, want, func(a, b *process.Envelope) bool { return proto.Equal(a, b) })
		if !same || got.foreign != foreign {
			t.Fatalf("got %v and %d foreign, want %v and %d", got.envelopes, got.foreign, want, foreign)
		}
	})
}

func TestAnArrivalRefusesWhatIsCutOffOrHasTooManyFields(t *testing.T) {
	good, _ := proto.Marshal(batchOf(envelopeType, ShellName, []byte("x"), nil))
	var a arrival
	if err := a.decode(good[:len(good)-1]); err == nil {
		t.Error("a message without its last byte is taken")
	}
	empties := bytes.Repeat([]byte{0x1a, 0}, maxFields)
	if err := a.decode(protowire.AppendBytes(protowire.AppendTag(nil, 1, protowire.BytesType), empties)); !errors.Is(err, errFields) {
		t.Errorf("%d empty envelopes: %v", maxFields, err)
	}
}
