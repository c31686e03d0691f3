package remoting

import (
	"iter"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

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

	isEnvelope, isShell []bool // for each type name and each target of the batch
	fieldsLeft          int
	err                 error
}

// decode replaces the contents with those of an encoded message. It does not keep data.
func (a *arrival) decode(data []byte) error {
	a.reset()
	hasBatch := false
	for f := range a.fields(data) {
		if f.isBytes(fieldBatch) {
			hasBatch = true
			a.addBatch(f.bytes)
		}
	}
	if !hasBatch {
		a.foreign++
	}
	return a.err
}

// reset lets go of the envelopes.
func (a *arrival) reset() {
	clear(a.envelopes)
	a.envelopes, a.foreign = a.envelopes[:0], 0
	a.fieldsLeft, a.err = maxFields, nil
}

func (a *arrival) addBatch(data []byte) {
	a.isEnvelope, a.isShell = a.isEnvelope[:0], a.isShell[:0]
	items := make([][]byte, 0, 8)
	for f := range a.fields(data) {
		switch {
		case f.isBytes(fieldTypeNames):
			a.isEnvelope = append(a.isEnvelope, string(f.bytes) == envelopeType)
		case f.isBytes(fieldTargets):
			a.isShell = append(a.isShell, a.namesShell(f.bytes))
		case f.isBytes(fieldEnvelopes):
			items = append(items, f.bytes)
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
		if f.isBytes(fieldTargetID) {
			is = string(f.bytes) == ShellName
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
		case f.isBytes(fieldMessageData):
			data = f.bytes
		case f.isVarint(fieldTypeID):
			typeID = f.varint
		case f.isVarint(fieldTarget):
			target = f.varint
		case f.isVarint(fieldSerializerID):
			serializer = f.varint
		}
	}
	isOurs := holdsAt(a.isEnvelope, typeID) && holdsAt(a.isShell, target) && serializer == 0
	if !isOurs || a.err != nil {
		return nil
	}
	env := &process.Envelope{}
	if proto.Unmarshal(data, env) != nil {
		return nil
	}
	hasSender := isName(env.GetFrom()) && env.GetFromIncarnation() != 0
	if !hasSender || !isName(env.GetKind()) {
		return nil
	}
	return env
}

func holdsAt(all []bool, i uint64) bool { return i < uint64(len(all)) && all[i] }

func isName(s string) bool { return s != "" && len(s) <= maxName }

// A field is one of an encoded message. It has the value of a varint or of bytes, and no other.
type field struct {
	number protowire.Number
	kind   protowire.Type
	varint uint64
	bytes  []byte
}

func (f field) isBytes(n protowire.Number) bool {
	return f.number == n && f.kind == protowire.BytesType
}

func (f field) isVarint(n protowire.Number) bool {
	return f.number == n && f.kind == protowire.VarintType
}

// fields yields the fields of a message, until a.err is set.
func (a *arrival) fields(data []byte) iter.Seq[field] {
	return func(yield func(field) bool) {
		for len(data) > 0 && a.err == nil {
			var f field
			if f, data = a.nextField(data); a.err != nil || !yield(f) {
				return
			}
		}
	}
}

func (a *arrival) nextField(data []byte) (f field, rest []byte) {
	if a.fieldsLeft == 0 {
		a.err = errFields
		return f, nil
	}
	a.fieldsLeft--
	var n int
	f.number, f.kind, n = protowire.ConsumeTag(data)
	if n >= 0 {
		data = data[n:]
		switch f.kind {
		case protowire.VarintType:
			f.varint, n = protowire.ConsumeVarint(data)
		case protowire.BytesType:
			f.bytes, n = protowire.ConsumeBytes(data)
		default:
			n = protowire.ConsumeFieldValue(f.number, f.kind, data)
		}
	}
	if n < 0 {
		a.err = protowire.ParseError(n)
		return f, nil
	}
	return f, data[n:]
}
