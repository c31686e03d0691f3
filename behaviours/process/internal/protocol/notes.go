package protocol

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/plumbing/buffers"
	"github.com/gendac/gendac/behaviours/plumbing/fields"
	"github.com/gendac/gendac/behaviours/plumbing/quota"
	"github.com/gendac/gendac/behaviours/plumbing/reasons"
	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// A Note is a message that nobody waits for. It travels as a wire.Note, whose usual fields are encoded and decoded by hand: the generated
// code would allocate ten times, and copy the message twice.
type Note struct {
	To            *actor.PID
	Body          Payload
	Sender        string // the id of an actor of the sending member, or empty
	SenderRequest uint32
	Routed        uint64     // the number that a router of the sending member has given the message, or zero
	Rare          *wire.Note // has the header and the stranger; nil without both
}

// noteTag begins a wire.Frame that is a note.
const noteTag = frameNote<<3 | byte(protowire.BytesType)

// The field numbers of wire.Frame, wire.Note, wire.Payload and protobuf's Any.
const (
	frameNote = 7

	noteTo, noteBody, noteSender, noteSenderRequest     = 1, 2, 3, 4
	noteToRequest, noteHeader, noteStranger, noteRouted = 5, 6, 7, 8

	payloadValue, payloadAs = 1, 2
	anyTypeURL, anyValue    = 1, 2
)

// futurePrefix begins the id of each future of Proto.Actor.
const futurePrefix = "future$"

// SendNote sends a note, as one of quota.Messages or of quota.Returns.
func (t *Port) SendNote(note Note, kind quota.Kind) error {
	flow := quota.Flow{Kind: kind, To: note.To.GetId()}
	if strings.HasPrefix(flow.To, futurePrefix) {
		flow = quota.Flow{Kind: quota.Replies}
	}
	head := buffers.Get(0)
	defer buffers.Put(head)
	var err error
	if *head, err = appendNoteHead(*head, &note); err != nil {
		return fmt.Errorf("%w: %w", reasons.ErrUnsupported, err)
	}
	return t.carry(note.To.GetAddress(), flow, *head, note.Body.Body.Data)
}

// appendNoteHead appends all of a frame but the message, which ends it.
func appendNoteHead(b []byte, n *Note) (_ []byte, err error) {
	if !utf8.ValidString(n.To.GetId()) || !utf8.ValidString(n.Sender) {
		return b, fmt.Errorf("the id %.64q or %.64q is not UTF-8", n.To.GetId(), n.Sender)
	}
	b, note := fields.Open(b, frameNote)
	if n.Rare != nil {
		if b, err = (proto.MarshalOptions{}).MarshalAppend(b, n.Rare); err != nil {
			return b, err
		}
	}
	b = appendText(b, noteTo, n.To.GetId())
	b = appendNumber(b, noteToRequest, uint64(n.To.GetRequestId()))
	b = appendText(b, noteSender, n.Sender)
	b = appendNumber(b, noteSenderRequest, uint64(n.SenderRequest))
	b = appendNumber(b, noteRouted, n.Routed)
	b, payload := fields.Open(b, noteBody)
	b = appendText(b, payloadAs, n.Body.As)
	message := n.Body.Body
	if message.Type == "" {
		fields.Close(b, 0, note, payload)
		return b, nil
	}
	b, value := fields.Open(b, payloadValue)
	b = protowire.AppendVarint(protowire.AppendTag(b, anyTypeURL, protowire.BytesType), uint64(len(typeURLPrefix)+len(message.Type)))
	b = append(append(b, typeURLPrefix...), message.Type...)
	b = protowire.AppendVarint(protowire.AppendTag(b, anyValue, protowire.BytesType), uint64(len(message.Data)))
	fields.Close(b, len(message.Data), note, payload, value)
	return b, nil
}

func appendText(b []byte, field protowire.Number, text string) []byte {
	if text == "" {
		return b
	}
	return protowire.AppendString(protowire.AppendTag(b, field, protowire.BytesType), text)
}

func appendNumber(b []byte, field protowire.Number, number uint64) []byte {
	if number == 0 {
		return b
	}
	return protowire.AppendVarint(protowire.AppendTag(b, field, protowire.VarintType), number)
}

// readNote takes a frame that begins with noteTag.
func (t *Port) readNote(address string, frame []byte) error {
	note, to, request, err := parseNote(frame)
	if err != nil {
		return err
	}
	if request != 0 || bytes.HasPrefix(to, []byte(futurePrefix)) { // such a PID is used once
		note.To = &actor.PID{Address: t.system.Address(), Id: string(to), RequestId: request}
	} else {
		note.To = t.anyPeerAt(address).Target(to)
	}
	t.local.Noted(address, note)
	return nil
}

// parseNote returns the id and the request of the target in place of Note.To. The id and the message point into the frame.
func parseNote(frame []byte) (n Note, to []byte, request uint32, err error) {
	var f fields.Field
	if _, err = f.Read(frame); err != nil {
		return Note{}, nil, 0, err
	}
	for data := f.Bytes; len(data) > 0 && err == nil; {
		field := data
		switch data, err = f.Read(data); {
		case err != nil:
		case f.IsBytes(noteTo):
			to = f.Bytes
		case f.IsVarint(noteToRequest):
			request = uint32(f.Varint)
		case f.IsBytes(noteSender):
			n.Sender = string(f.Bytes)
		case f.IsVarint(noteSenderRequest):
			n.SenderRequest = uint32(f.Varint)
		case f.IsVarint(noteRouted):
			n.Routed = f.Varint
		case f.IsBytes(noteBody):
			err = n.Body.parse(f.Bytes)
		case f.IsBytes(noteHeader), f.IsBytes(noteStranger):
			if n.Rare == nil {
				n.Rare = &wire.Note{}
			}
			err = proto.UnmarshalOptions{Merge: true}.Unmarshal(field[:len(field)-len(data)], n.Rare)
		}
	}
	return n, to, request, err
}

// parse reads a wire.Payload.
func (p *Payload) parse(data []byte) (err error) {
	var f fields.Field
	for len(data) > 0 && err == nil {
		switch data, err = f.Read(data); {
		case err != nil:
		case f.IsBytes(payloadAs):
			p.As = string(f.Bytes)
		case f.IsBytes(payloadValue):
			err = p.Body.parse(f.Bytes)
		}
	}
	return err
}

// parse reads an Any.
func (e *Encoded) parse(data []byte) (err error) {
	var f fields.Field
	for len(data) > 0 && err == nil {
		switch data, err = f.Read(data); {
		case err != nil:
		case f.IsBytes(anyTypeURL):
			e.Type = TypeName(f.Bytes[bytes.LastIndexByte(f.Bytes, '/')+1:])
		case f.IsBytes(anyValue):
			e.Data = f.Bytes
		}
	}
	return err
}

// SendStop stops an actor of another member.
func (t *Port) SendStop(pid *actor.PID) error {
	return t.send(pid.GetAddress(), &wire.Frame{What: &wire.Frame_Stop{Stop: pid.GetId()}})
}
