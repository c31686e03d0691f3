// Package statecodec is not for users, and may change in any release. It turns the state variable of an entity into its record, and back.
// Packages replicated and typed share its check of values.
//
// It promises:
//
//  1. While the variable is unchanged, its record is unchanged, byte for byte.
//  2. A changed record keeps the fields that the variable's type does not have. A change of a list that does not show which element
//     keeps such a field gets no record.
//  3. A value that would not come back equal gets no record. Nil and empty maps and slices count as equal.
//  4. A record of an older version is migrated in memory. A record of a newer version is refused.
//
// A record is protobuf if the variable is a protobuf message, and JSON otherwise. From version 2 on it begins with a header,
// "\x00v2\n". Neither format begins with a zero byte, so a release that knows no versions refuses such a record.
package statecodec

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"
	"strconv"

	"google.golang.org/protobuf/proto"
)

var (
	// ErrTooNew says that a record has a higher version than the program knows.
	ErrTooNew = errors.New("entity: the stored state is too new for this program")
	// ErrLossy says that a value would not come back as it is.
	ErrLossy = errors.New("the value would not come back equal")
)

// A Kept is a variable together with its record. It is for one goroutine at a time.
type Kept struct {
	state   any // points to the variable
	version int
	record  []byte // the latest result of Record
	payload []byte // record without its header, after the migrations
	encoded []byte // the variable alone, as it was when record was made

	migrations   []Migration
	initial      []byte // the variable as its constructor made it
	initialEmpty bool
	masked       bool // of the variable's shape
}

// Load sets the variable that state points to from a record. The version of the variable is 1 plus the number of migrations.
//
// Without a record the variable stays as its constructor made it. With one, the constructor's values remain in fields that the record's
// writer did not have or that JSON leaves out, and a map that the constructor made is not nil. After an error the variable is unchanged.
func Load(state any, record []byte, migrations []Migration) (*Kept, error) {
	if err := Check(state); err != nil {
		return nil, err
	}
	variable := reflect.ValueOf(state).Elem()
	if err := checkChain(migrations, variable.Type()); err != nil {
		return nil, err
	}
	initial, err := marshal(state)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrLossy, err)
	}
	k := &Kept{state: state, version: 1 + len(migrations), record: record, encoded: initial, initial: initial, migrations: migrations}
	k.initialEmpty = len(initial) == 0 || isEmpty(variable)
	k.masked = shapeOf(variable.Type()).masked
	if len(record) == 0 {
		return k, nil
	}
	if k.payload, err = upgrade(record, migrations); err != nil {
		return nil, err
	}
	if err := restore(k.payload, state); err != nil {
		return nil, fmt.Errorf("it is no %v: %w", variable.Type(), err)
	}
	if k.encoded, err = marshal(state); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrLossy, err)
	}
	if bytes.Equal(k.encoded, k.payload) {
		k.encoded = k.payload // one copy for each live entity
	}
	return k, nil
}

// Record returns the record of the variable as it is now. No bytes mean that there is to be no record. The caller must not change them.
func (k *Kept) Record() ([]byte, error) {
	encoded, err := marshal(k.state)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrLossy, err)
	}
	if bytes.Equal(encoded, k.encoded) {
		if k.masked {
			err = verify(encoded, k.state)
		}
		return k.record, err
	}
	if err := verify(encoded, k.state); err != nil {
		return nil, err
	}
	payload, err := k.withUnknown(encoded)
	if err != nil {
		return nil, fmt.Errorf("%w: %v%w", ErrLossy, reflect.TypeOf(k.state).Elem(), err)
	}
	if k.isBlank(encoded) && unknownField(payload, encoded) == "" {
		k.encoded, k.record, k.payload = encoded, nil, nil
		return nil, nil
	}
	k.encoded, k.record, k.payload = encoded, withHeader(k.version, payload), payload
	return k.record, nil
}

// A Reading is a stored value together with the variable into which it was decoded.
type Reading struct {
	Version  int
	Payload  []byte
	Variable any // a pointer; for an older version, to the type that its migration reads
}

// UnknownFields returns how Load has read the record, and whether a field that the variable lacks has a value.
func (k *Kept) UnknownFields() (r Reading, has bool) {
	r.Version, r.Payload, _ = Split(k.record) // Load has split and decoded it before
	if len(r.Payload) == 0 {
		return r, false
	}
	r.Variable = k.state
	known := k.encoded
	if r.Version < k.version {
		r.Variable = reflect.New(k.migrations[r.Version-1].from).Interface()
		_ = Unmarshal(r.Payload, r.Variable)
		known, _ = marshal(r.Variable) // after an error, no field counts as known
	}
	return r, !bytes.Equal(r.Payload, known) && unknownField(r.Payload, known) != ""
}

// Variable returns the pointer that Load was given.
func (k *Kept) Variable() any { return k.state }

// Revert sets the variable to what it was at the latest Record, or else at Load. Fields that are not stored become zero.
func (k *Kept) Revert() error {
	reflect.ValueOf(k.state).Elem().SetZero()
	return Unmarshal(k.encoded, k.state)
}

// isBlank reports whether the next Load gives the present value without a record.
func (k *Kept) isBlank(encoded []byte) bool {
	return k.initialEmpty && (bytes.Equal(encoded, k.initial) || k.isZero())
}

func (k *Kept) isZero() bool { return reflect.ValueOf(k.state).Elem().IsZero() }

// withUnknown adds to the encoded variable the fields that only the record has. A protobuf message carries those itself.
func (k *Kept) withUnknown(encoded []byte) (payload []byte, err error) {
	_, isProto := k.state.(proto.Message)
	if isProto || len(k.payload) == 0 || bytes.Equal(k.payload, k.encoded) {
		return encoded, nil
	}
	merged, hasUnknown, err := merge(k.payload, k.encoded, encoded)
	if err != nil {
		return nil, fmt.Errorf("%w: give the elements a field ID, or drop the field with a migration", err)
	}
	// An UnmarshalJSON method may read a field under a former name. That field is not unknown, and would undo the change.
	if !hasUnknown || roundTrip(merged, k.state) != nil {
		return encoded, nil
	}
	return merged, nil
}

// Marshal encodes the value that p points to as Record would, and refuses it likewise.
func Marshal(p any) ([]byte, error) {
	if err := Check(p); err != nil {
		return nil, err
	}
	data, err := marshal(p)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrLossy, err)
	}
	return data, verify(data, p)
}

const headerStart = "\x00v"

func withHeader(version int, payload []byte) []byte {
	if version == 1 && len(payload) > 0 {
		return payload
	}
	return append(fmt.Appendf(nil, "%s%d\n", headerStart, version), payload...)
}

// Split returns the version of a record, and its JSON or protobuf.
func Split(record []byte) (version int, payload []byte, err error) {
	rest, has := bytes.CutPrefix(record, []byte(headerStart))
	if !has {
		return 1, record, nil
	}
	number, payload, has := bytes.Cut(rest, []byte("\n"))
	version, err = strconv.Atoi(string(number))
	if err != nil || !has || version < 1 {
		return 0, nil, fmt.Errorf("its header %.20q has no version", record)
	}
	return version, payload, nil
}
