package entity

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
)

// A call in JSON travels to its unit as it came, under jsonPrefix and the name that the caller gave. The unit decodes the request and
// encodes the reply. So the program that runs a group decides what is exposed, and any member can pass a call on without knowing its types.
const (
	jsonPrefix    = "json:"
	jsonReply     = jsonPrefix + "reply"
	jsonRejection = jsonPrefix + "rejection" // the body is the text of an error of the entity's own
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

// TypeName returns the name under which the type of a message was given to Register, or the full name of a protobuf message.
func TypeName(msg any) (string, error) {
	if m, is := msg.(proto.Message); is {
		return string(proto.MessageName(m)), nil
	}
	known, err := registry.find(reflect.TypeOf(msg))
	if err != nil {
		return "", err
	}
	return known.name[len(wire.GoPrefix):], nil
}

// CallJSON is Call for an exposed request in JSON, or CallOnce if id is not empty. The admin API makes its calls with it. An empty body
// is the request's zero value. The reply is JSON too.
//
// An error of the entity's own matches ErrRejected. After active.ErrUncertain the call may have taken effect, and after ErrDeleted it has.
// After any other error it has changed no state.
func (g *Group) CallJSON(ctx context.Context, key, id, typeName string, body []byte) ([]byte, error) {
	switch {
	case len(typeName) > maxTypeName:
		return nil, fmt.Errorf("%w: %.40q... has more than %d bytes", ErrNotExposed, typeName, maxTypeName)
	case len(body) > MaxJSON:
		return nil, fmt.Errorf("%w: the JSON has more than %d bytes", ErrTooLarge, MaxJSON)
	}
	answer, err := call[jsonMessage](ctx, g, key, id, jsonMessage{name: jsonPrefix + typeName, body: body})
	switch {
	case err != nil:
		return nil, err
	case answer.name == jsonRejection:
		return nil, fmt.Errorf("%w: %s", ErrRejected, answer.body)
	}
	return answer.body, nil
}

// A jsonMessage is a request or a reply of CallJSON, which pack and unpack leave as it is.
type jsonMessage struct {
	name string // with jsonPrefix
	body []byte
}

func isJSON(name string) bool { return strings.HasPrefix(name, jsonPrefix) }

// decode returns the message that an entity of the application gets for a request.
func (a *application) decode(name string, body []byte) (any, error) {
	if isJSON(name) {
		return a.config.Exposed.decode(name[len(jsonPrefix):], body)
	}
	msg, err := unpackAs(a.handled[name], name, body, a.release)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", process.ErrUnsupported, err)
	}
	return msg, nil
}

func (e *Exposure) decode(name string, body []byte) (any, error) {
	if e == nil || len(e.names) == 0 {
		return nil, fmt.Errorf("%w: %q; the group's entity.Config exposes nothing", ErrNotExposed, name)
	}
	t, isExposed := e.types[name]
	if !isExposed {
		return nil, fmt.Errorf("%w: %q; the group exposes %s", ErrNotExposed, name, strings.Join(e.names, ", "))
	}
	msg, err := decodeStrictly(t, bytes.TrimSpace(body))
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
	var err error
	switch {
	case len(body) == 0:
	case isProto:
		err = protojson.Unmarshal(body, message)
	default:
		err = decodeOneValue(body, into.Interface())
	}
	if isPointer {
		return into.Interface(), err
	}
	return into.Elem().Interface(), err
}

func decodeOneValue(body []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(body))
	d.DisallowUnknownFields()
	if err := d.Decode(into); err != nil {
		return err
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return errors.New("unexpected data after the first JSON value")
	}
	return nil
}

// replyInJSON turns what an entity has answered, now or as it was remembered, into the reply to a call in JSON.
func replyInJSON(r reply) reply {
	if r.Outcome != wire.Outcome_OUTCOME_ANSWERED {
		return r
	}
	if len(r.Error) > 0 {
		return errorInJSON(process.UnmarshalError(r.Error))
	}
	body, err := wire.JSONOf(r.Type, r.Body)
	if err != nil {
		return errorInJSON(fmt.Errorf("%w: the request was handled, and its reply cannot be JSON: %v", process.ErrBadReply, err)) //nolint:errorlint // one sentinel
	}
	return reply{Type: jsonReply, Body: body}
}

// errorInJSON tells the entity's own errors from those that it passes on, which mean to its caller what they meant to it.
func errorInJSON(err error) reply {
	is := func(sentinel error) bool { return errors.Is(err, sentinel) }
	switch {
	case voids(err, false), is(ErrDeleted) && err.Error() == ErrDeleted.Error():
		return reply{Error: process.MarshalError(err)}
	case slices.ContainsFunc(doubtfulErrors, is):
		return reply{Error: process.MarshalError(fmt.Errorf("%w: %v", active.ErrUncertain, err))} //nolint:errorlint // one sentinel
	}
	return reply{Type: jsonRejection, Body: []byte(err.Error())}
}
