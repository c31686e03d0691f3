package remoting

import (
	"bytes"
	"iter"

	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/plumbing/fields"
	"github.com/gendac/gendac/behaviours/process"
)

// Field numbers that only the reader needs; see also those of the outbox.
const (
	fieldTypeNames    = 1 // wire.MessageBatch.type_names
	fieldTargets      = 2 // wire.MessageBatch.targets
	fieldTargetID     = 2 // wire.Target.id
	fieldTypeID       = 1 // wire.MessageEnvelope.type_id
	fieldTarget       = 3 // wire.MessageEnvelope.target
	fieldSerializerID = 5 // wire.MessageEnvelope.serializer_id
)

// An arrival is what the shell needs of a wire.RemoteMessage. Decoding it directly saves a copy and a dozen allocations. It trusts no
// index, no type and no length. A reader uses one for all its messages.
type arrival struct {
	envelopes []*process.Envelope // those that are well-formed, and for the shell
	foreign   int                 // all other items
	held      mem.Buffer          // has the frames of the envelopes, until reset

	isEnvelope, isShell []bool // for each type name and each target of the batch
	fieldsLeft          int
	err                 error
}

// decode replaces the contents with those of an encoded message. Runs of frames point into data.
func (a *arrival) decode(data []byte) error {
	a.reset()
	hasBatch := false
	for f := range a.fields(data) {
		if f.IsBytes(fieldBatch) {
			hasBatch = true
			a.addBatch(f.Bytes)
		}
	}
	if !hasBatch {
		a.foreign++
	}
	return a.err
}

// reset lets go of the envelopes.
func (a *arrival) reset() {
	if a.held != nil {
		a.held.Free()
		a.held = nil
	}
	clear(a.envelopes)
	a.envelopes, a.foreign = a.envelopes[:0], 0
	a.fieldsLeft, a.err = maxFields, nil
}

func (a *arrival) addBatch(data []byte) {
	a.isEnvelope, a.isShell = a.isEnvelope[:0], a.isShell[:0]
	items := make([][]byte, 0, 8)
	for f := range a.fields(data) {
		switch {
		case f.IsBytes(fieldTypeNames):
			a.isEnvelope = append(a.isEnvelope, string(f.Bytes) == envelopeType)
		case f.IsBytes(fieldTargets):
			a.isShell = append(a.isShell, a.namesShell(f.Bytes))
		case f.IsBytes(fieldEnvelopes):
			items = append(items, f.Bytes)
		}
	}
	for _, item := range items {
		if env := a.envelopeIn(item); env != nil {
			a.envelopes = append(a.envelopes, env)
		} else {
			a.foreign++
		}
	}
}

// namesShell reads a wire.Target.
func (a *arrival) namesShell(target []byte) (is bool) {
	for f := range a.fields(target) {
		if f.IsBytes(fieldTargetID) {
			is = string(f.Bytes) == ShellName
		}
	}
	return is
}

// envelopeIn reads a wire.MessageEnvelope. It returns nil if that is foreign.
func (a *arrival) envelopeIn(item []byte) *process.Envelope {
	var (
		typeID, target, serializer uint64
		data                       []byte
	)
	for f := range a.fields(item) {
		switch {
		case f.IsBytes(fieldMessageData):
			data = f.Bytes
		case f.IsVarint(fieldTypeID):
			typeID = f.Varint
		case f.IsVarint(fieldTarget):
			target = f.Varint
		case f.IsVarint(fieldSerializerID):
			serializer = f.Varint
		}
	}
	isOurs := holdsAt(a.isEnvelope, typeID) && holdsAt(a.isShell, target) && serializer == 0
	if !isOurs || a.err != nil {
		return nil
	}
	env, err := decodeEnvelope(data)
	if err != nil {
		return nil
	}
	hasSender := isName(env.GetFrom()) && env.GetFromIncarnation() != 0
	if !hasSender || !isName(env.GetKind()) {
		return nil
	}
	return env
}

// decodeEnvelope leaves a run of frames where it is, since nobody keeps those. Any other body is copied.
func decodeEnvelope(data []byte) (env *process.Envelope, err error) {
	var last fields.Field
	lastAt := 0
	for rest := data; len(rest) > 0 && err == nil; {
		lastAt = len(data) - len(rest)
		rest, err = last.Read(rest)
	}
	env = &process.Envelope{}
	if err != nil || !last.IsBytes(fieldBody) {
		return env, proto.Unmarshal(data, env)
	}
	err = proto.Unmarshal(data[:lastAt], env)
	if env.Body = last.Bytes; env.GetKind() != kindFrames {
		env.Body = bytes.Clone(last.Bytes)
	}
	return env, err
}

func holdsAt(all []bool, i uint64) bool { return i < uint64(len(all)) && all[i] }

func isName(s string) bool { return s != "" && len(s) <= maxName }

// fields yields the fields of a message, until a.err is set.
func (a *arrival) fields(data []byte) iter.Seq[fields.Field] {
	return func(yield func(fields.Field) bool) {
		for len(data) > 0 && a.err == nil {
			if a.fieldsLeft--; a.fieldsLeft < 0 {
				a.err = errFields
				return
			}
			var f fields.Field
			if data, a.err = f.Read(data); a.err != nil || !yield(f) {
				return
			}
		}
	}
}
