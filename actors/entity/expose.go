package entity

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/plumbing/shape/statecodec"
	"github.com/gendac/gendac/behaviours/process"
)

// MaxJSON is how many bytes the request of CallJSON may have.
const MaxJSON = 1 << 20

// Errors of CallJSON.
var (
	// ErrNotExposed says that the group's Config.Exposed has no request of that name. The entity has not got the request.
	ErrNotExposed = errors.New("entity: the request is not exposed")
	// ErrBadJSON says that the JSON does not fit the request's type. The entity has not got the request.
	ErrBadJSON = errors.New("entity: the JSON does not fit the request")
	// ErrRejected says that the entity has handled the request, and answered with an error of its own, whose text follows.
	ErrRejected = errors.New("entity: rejected")
)

// A rejection is an ErrRejected with the entity's own error.
type rejection struct{ text, code string }

func (r *rejection) Error() string { return ErrRejected.Error() + ": " + r.text }
func (r *rejection) Unwrap() error { return ErrRejected }

// RejectionCode returns the process.CodeOf of the entity's error, for the admin API.
func (r *rejection) RejectionCode() string { return r.code }

// maxDecoded is the memory that a request in JSON may take once it is decoded. It grows with the body, whose bytes the admin API bounds.
func maxDecoded(body []byte) int { return 512<<10 + 12*len(body) }

func init() {
	process.RegisterError("gendac/entity/not-exposed", ErrNotExposed)
	process.RegisterError("gendac/entity/bad-json", ErrBadJSON)
}

// An Exposure is the requests that callers outside of the cluster may make of a group.
type Exposure struct {
	types    map[string]reflect.Type // by full and by short name
	names    []string                // the full names, sorted
	requests []any
}

// Expose lists requests for Config.Exposed. Each is a value of a registered type or a protobuf message; its content does not matter.
//
//	entity.Config{Exposed: entity.Expose(Deposit{}, Balance{})}
//
// A caller names a request as Register or protobuf does, such as "wallet.Deposit". The part after the last dot is enough, unless two
// of the requests share it. Expose panics for a value of any other type, so call it after Register.
func Expose(requests ...any) *Exposure {
	e := &Exposure{types: map[string]reflect.Type{}, requests: slices.Clone(requests)}
	for _, request := range requests {
		name, err := TypeName(request)
		if err != nil {
			panic(fmt.Sprintf("entity: Expose: %v", err))
		}
		e.types[name] = reflect.TypeOf(request)
		e.names = append(e.names, name)
	}
	slices.Sort(e.names)
	e.names = slices.Compact(e.names)
	sharing := map[string]int{}
	for _, name := range e.names {
		sharing[wire.ShortName(name)]++
	}
	for _, name := range e.names {
		if short := wire.ShortName(name); sharing[short] == 1 {
			e.types[short] = e.types[name]
		}
	}
	return e
}

// Requests returns the values that were given to Expose. A nil Exposure has none.
func (e *Exposure) Requests() []any {
	if e == nil {
		return nil
	}
	return slices.Clone(e.requests)
}

// TypeName returns the name under which the type of a message was given to Register, or the full name of a protobuf message.
func TypeName(msg any) (string, error) {
	if m, is := msg.(proto.Message); is {
		return string(proto.MessageName(m)), nil
	}
	known, err := findType(reflect.TypeOf(msg))
	if err != nil {
		return "", err
	}
	return known.Name[len(wire.GoPrefix):], nil
}

func (e *Exposure) decode(name string, body []byte) (any, error) {
	if e == nil || len(e.names) == 0 {
		return nil, fmt.Errorf("%w: %q; the group's entity.Config exposes nothing", ErrNotExposed, name)
	}
	t, isExposed := e.types[name]
	if !isExposed {
		return nil, fmt.Errorf("%w: %q; the group exposes %s", ErrNotExposed, name, strings.Join(e.names, ", "))
	}
	body = bytes.TrimSpace(body)
	if limit := maxDecoded(body); !statecodec.FitsIn(body, t, limit) {
		return nil, fmt.Errorf("%w: as a %s, the %d bytes of JSON would take more than %d bytes of memory: send fewer elements", ErrTooLarge, name, len(body), limit)
	}
	msg, err := decodeStrictly(t, body)
	if err == nil {
		_, _, err = pack(nil, msg) // an entity gets only what a Go caller could have sent
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %.300v", ErrBadJSON, name, err) //nolint:errorlint // one sentinel
	}
	return msg, nil
}

// decodeStrictly refuses unknown fields: with a misspelled one, the entity would act on a zero.
func decodeStrictly(t reflect.Type, body []byte) (any, error) {
	isPointer := t.Kind() == reflect.Pointer
	if isPointer {
		t = t.Elem()
	}
	into := reflect.New(t)
	message, isProto := into.Interface().(proto.Message)
	err := statecodec.CheckText(body)
	switch {
	case err != nil, len(body) == 0:
	case !json.Valid(body): // FitsIn has not weighed the body, and the decoders below would build all that precedes the mistake
		err = json.Unmarshal(body, new(json.RawMessage))
	case isProto:
		err = protojson.Unmarshal(body, message)
	default:
		d := json.NewDecoder(bytes.NewReader(body))
		d.DisallowUnknownFields()
		err = d.Decode(into.Interface())
	}
	if isPointer {
		return into.Interface(), err
	}
	return into.Elem().Interface(), err
}
