package store

import (
	"bytes"
	"cmp"
	"compress/flate"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

const (
	// MaxFormer is how many versions of the specification are kept besides the latest.
	MaxFormer = 10
	// maxSpecification is how many bytes a specification may have compressed: as text they take a third more, and the record has to
	// stay below gdict.DefaultMaxValue.
	maxSpecification = 700 << 10
	// maxUnpacked bounds what a damaged record can take of a member's memory.
	maxUnpacked = 256 << 20
)

// ErrSpecificationTooLarge means that a specification does not fit into a record of the dictionary.
var ErrSpecificationTooLarge = errors.New("store: the specification is too large")

// A Specification is a specification with its version and its units. Nobody may change it.
type Specification struct {
	spec.Version
	Spec  *spec.Spec // with the admitted members: see spec.Spec.With
	Units *spec.Units
	Rev   uint64 // of its record

	Admissions Admissions // also those that Spec leaves out

	packed          []byte
	admissionsTaken uint64 // counts the changes of admissions that this member's cache has seen
}

// specificationRecord is how a version is stored.
type specificationRecord struct {
	spec.Version
	Packed []byte `json:"spec"` // its JSON, compressed
}

// NewSpecification makes a version zero of a validated specification, without admitted members. It costs time in the number of its units.
func NewSpecification(s *spec.Spec) (*Specification, error) {
	s = s.Declared()
	var packed bytes.Buffer
	w, err := flate.NewWriter(&packed, flate.DefaultCompression)
	if err == nil {
		_, err = w.Write(s.JSON())
	}
	if err = cmp.Or(err, w.Close()); err != nil {
		return nil, fmt.Errorf("store: packing a specification: %w", err)
	}
	if packed.Len() > maxSpecification {
		return nil, fmt.Errorf("%w: it has %d bytes compressed, and may have %d: write groups that are alike as copies of one",
			ErrSpecificationTooLarge, packed.Len(), maxSpecification)
	}
	return &Specification{Version: spec.Version{Digest: s.Digest()}, Spec: s, Units: s.Units(), packed: packed.Bytes()}, nil
}

// Next returns the records that make s the version after was, and keep was. They are stored only if was is still the latest.
// Without a was, s is the first version.
func (s *Specification) Next(was *Specification, by, why string, at time.Time) []Record {
	v := spec.Version{Number: 1, Digest: s.Digest, By: by, Caller: s.Caller, Why: why, At: at.Round(0).UTC()}
	latest := Record{Key: specificationKey, Guarded: true}
	var former []Record
	if was != nil {
		v.Number, latest.Rev = was.Number+1, was.Rev
		former = []Record{{Key: formerKey(was.Number), Value: encode(specificationRecord{was.Version, was.packed})}}
	}
	latest.Value = encode(specificationRecord{v, s.packed})
	return append([]Record{latest}, former...)
}

// Store makes s the version after was, and returns it. If another one is the latest by now it fails with a *gdict.ConflictError, and
// nothing is stored.
func (s *Specification) Store(ctx context.Context, w Writer, was *Specification, by, why string, at time.Time) (spec.Version, error) {
	records := s.Next(was, by, why, at)
	if _, err := w.Txn(ctx, gdict.Then(operations(records, indexes(len(records)))...)); err != nil {
		return spec.Version{}, fmt.Errorf("store: storing the version after %d: %w", was.Number, err)
	}
	return spec.Version{Number: was.Number + 1, Digest: s.Digest, By: by, Caller: s.Caller, Why: why, At: at.Round(0).UTC()}, nil
}

// Encode writes s with its version as the dictionary has it.
func (s *Specification) Encode() []byte {
	return []byte(encode(specificationRecord{s.Version, s.packed}))
}

// DecodeSpecification reads what Encode has written, here or on another member. It costs time in the number of units.
func DecodeSpecification(data []byte) (*Specification, error) {
	var record specificationRecord
	if err := unmarshal(data, &record); err != nil {
		return nil, fmt.Errorf("store: a specification is not readable: %w", err)
	}
	text, err := io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(record.Packed)), maxUnpacked))
	if err != nil {
		return nil, fmt.Errorf("store: a specification is not readable: %w", err)
	}
	s, err := spec.ParseJSON(text)
	if err != nil {
		return nil, fmt.Errorf("store: a specification is not readable: %w", err)
	}
	return &Specification{Version: record.Version, Spec: s, Units: s.Units(), packed: record.Packed}, nil
}

// readSpecification decodes the record of a version.
func readSpecification(ev gdict.Event) (*Specification, error) {
	s, err := DecodeSpecification(ev.Value)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", ev.Key, err)
	}
	s.Rev = ev.Rev
	return s, nil
}

// Versions returns the versions of the specification that the dictionary has on this member, the latest first. One that is not readable is
// left out. What they say costs much to read: see OpenVersion.
func Versions(dict *gdict.Dict) (all []spec.Version) {
	for _, e := range versionEntries(dict.View()) {
		var v spec.Version
		if json.Unmarshal(e.Value, &v) == nil && v.Number > 0 {
			all = append(all, v)
		}
	}
	slices.SortFunc(all, func(a, b spec.Version) int { return cmp.Compare(b.Number, a.Number) })
	return all
}

// OpenVersion returns one of the Versions with what it says, and whether there is such a one. It costs time in its units.
func OpenVersion(dict *gdict.Dict, number uint64) (s *Specification, known bool, err error) {
	for _, e := range versionEntries(dict.View()) {
		var v spec.Version
		if json.Unmarshal(e.Value, &v) == nil && v.Number > 0 && v.Number == number {
			s, err = readSpecification(gdict.Event{Entry: e})
			return s, true, err
		}
	}
	return nil, false, nil
}

// versionEntries also returns records without a version number: rollouts store the releases that they replace under formerKeys too.
func versionEntries(view gdict.View) []gdict.Entry {
	return slices.Concat(view.ToList(specificationKey), view.ToList(formerKeys))
}
