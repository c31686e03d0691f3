package replicated

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/plumbing/shape/statecodec"
)

// An image is the encoded state on one line. A second line has the JSON of its appendix, unless that is empty. Both are stored formats.
type appendix struct {
	Shared sharing   `json:"shared,omitempty"`
	Empty  emptyMaps `json:"empty,omitempty"`
	agenda
}

// unknownFields keeps the fields of a restored state that this program lacks, for a release that has them again.
type unknownFields struct {
	stored []byte // the encoded state; nil if it has no such field
	known  []byte // the same state, as this program encodes it
}

// addTo returns an encoded state with the fields. It fails if the place of a value is in doubt.
func (u unknownFields) addTo(state []byte) ([]byte, error) {
	stored, wasExact := bytes.CutPrefix(u.stored, []byte(exactMagic))
	known, isKnownExact := bytes.CutPrefix(u.known, []byte(exactMagic))
	now, isExact := bytes.CutPrefix(state, []byte(exactMagic))
	if wasExact != isExact || isKnownExact != isExact {
		return nil, errors.New("the state has gained or lost a value that JSON cannot hold")
	}
	merged, err := statecodec.Carry(stored, known, now)
	if err != nil {
		return nil, fmt.Errorf("state%w", err)
	}
	if isExact {
		return append([]byte(exactMagic), merged...), nil
	}
	return bytes.Clone(merged), nil
}

// withUnknown returns the encoded state with its unknown fields.
func (b *behaviour[S, Req, Reply]) withUnknown(state []byte) ([]byte, error) {
	if b.unknown.stored == nil {
		return state, nil
	}
	merged, err := b.unknown.addTo(state)
	if err != nil {
		return nil, err
	}
	if back := new(S); decode(merged, back) != nil || digest(back) != digest(b.state) {
		return nil, errors.New("a type that decodes itself reads such a field, which would undo a change")
	}
	return merged, nil
}

// Snapshot fails if it would lose the value of an unknown field. Unlike an entity's turn, an applied request cannot be refused for that. But
// without a snapshot the disk keeps the former one and the log, from which a release with the field gets every value.
func (b *behaviour[S, Req, Reply]) Snapshot() (genleader.Image, error) {
	present, err := b.checkpoint()
	if err != nil {
		return nil, err
	}
	whole, err := b.withUnknown(present.state)
	if err != nil {
		return nil, &ledger.DroppedFieldsError{Doubt: err, Without: present.image()}
	}
	return encoded{whole, present.appendix}.image(), nil
}

// encoded is the two lines of an image.
type encoded struct{ state, appendix []byte }

func (e encoded) image() genleader.Image {
	if e.appendix == nil {
		return bytes.NewReader(e.state)
	}
	return bytes.NewReader(slices.Concat(e.state, []byte("\n"), e.appendix))
}

// encode leaves out the unknown fields.
func (b *behaviour[S, Req, Reply]) encode() (e encoded, err error) {
	more := appendix{agenda: b.agenda}
	e.state, err = codecOf[S]().lenient(b.state)
	if err == nil {
		more.Shared, err = sharingOf(b.state)
	}
	if err != nil {
		return e, fmt.Errorf("replicated: the state: %w", err)
	}
	more.Empty = emptyMapsOf(b.state)
	e.appendix, err = json.Marshal(more)
	if string(e.appendix) == "{}" {
		e.appendix = nil
	}
	return e, err
}

// decoded is what an image has.
type decoded[S any] struct {
	state   *S
	agenda  agenda
	unknown unknownFields
}

func decodeImage[S any](e encoded) (decoded[S], error) {
	state, more, unknown := new(S), appendix{}, unknownFields{}
	hasUnknown, err := decodeKnown(e.state, state)
	if err == nil && hasUnknown {
		unknown.stored = e.state
		unknown.known, err = codecOf[S]().lenient(state)
	}
	if err == nil && e.appendix != nil {
		err = json.Unmarshal(e.appendix, &more)
	}
	if err != nil {
		return decoded[S]{}, fmt.Errorf("replicated: this program cannot read the state: %w", err)
	}
	more.Empty.restore(state)
	more.Shared.restore(state)
	more.sortTimers()
	return decoded[S]{state, more.agenda, unknown}, nil
}

func (b *behaviour[S, Req, Reply]) Restore(r io.Reader) (install func(), err error) {
	data, err := io.ReadAll(r)
	if err != nil {
		return nil, err
	}
	var lines encoded
	lines.state, lines.appendix, _ = bytes.Cut(data, []byte("\n"))
	read, err := decodeImage[S](lines)
	if err != nil {
		return nil, err
	}
	return func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.state, b.agenda, b.unknown = read.state, read.agenda, read.unknown
		b.hasAppliedInPart = false
		b.attendance.reset(b.agenda.Waiters)
		b.history.begin(lines)
		b.gauge.measure(lines)
		b.repeats.latest = failedRequest{}
	}, nil
}
