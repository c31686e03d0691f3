package protocol

import (
	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// noteTag begins a wire.Frame that is a note. Notes are wrapped and unwrapped by hand, because protobuf handles a oneof by slow reflection.
const noteTag = 7<<3 | byte(protowire.BytesType)

// SendNote sends a message that nobody waits for.
func (t *Port) SendNote(address string, note *wire.Note) error {
	size := proto.Size(note)
	head := protowire.AppendVarint(append(make([]byte, 0, 1+protowire.SizeBytes(size)), noteTag), uint64(size))
	frame, err := proto.MarshalOptions{UseCachedSize: true}.MarshalAppend(head, note)
	return t.carry(address, frame, err)
}

// noteIn returns the encoded note of a frame that has nothing else.
func noteIn(frame []byte) (note []byte, isNote bool) {
	if len(frame) == 0 || frame[0] != noteTag {
		return nil, false
	}
	note, n := protowire.ConsumeBytes(frame[1:])
	return note, n == len(frame)-1
}

func (t *Port) readNote(address string, data []byte) error {
	var all struct { // one allocation instead of three
		note  wire.Note
		body  wire.Payload
		value anypb.Any
	}
	all.note.Body, all.body.Value = &all.body, &all.value
	if err := (proto.UnmarshalOptions{Merge: true}).Unmarshal(data, &all.note); err != nil {
		return err
	}
	if all.value.GetTypeUrl() == "" && len(all.value.GetValue()) == 0 {
		all.body.Value = nil
	}
	t.local.Noted(address, &all.note)
	return nil
}

// SendStop stops an actor of another member.
func (t *Port) SendStop(pid *actor.PID) error {
	return t.send(pid.GetAddress(), &wire.Frame{What: &wire.Frame_Stop{Stop: pid.GetId()}})
}
