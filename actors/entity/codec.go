package entity

import (
	"bytes"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/process"
)

// Messages are encoded also for an entity on the caller's member, so that nothing depends on where a key is.

// pack appends a message, which may be nil, to buf. Equal messages have equal bytes.
func pack(buf []byte, msg any) (name string, body []byte, err error) {
	switch m := msg.(type) {
	case nil:
		return "", buf, nil
	case jsonMessage:
		return m.name, append(buf, m.body...), nil
	case proto.Message:
		body, err = proto.MarshalOptions{Deterministic: true}.MarshalAppend(buf, m)
		return string(proto.MessageName(m)), body, err
	}
	return packGo(buf, msg)
}

// packFor is pack for a message to the entities of a group.
func packFor(group string, buf []byte, msg any) (name string, body []byte, err error) {
	if name, body, err = pack(buf, msg); err == nil && wire.IsGo(name) {
		err = checkMeant(group, name, msg)
	}
	return name, body, err
}

// unpack returns a message that shares no memory with body. Release is the import path of a package that is to get the message: see Register.
func unpack(name string, body []byte, release string) (any, error) {
	if name == "" {
		return nil, nil
	}
	if wire.IsGo(name) {
		return unpackGo(name, body, release)
	}
	if isJSON(name) {
		return jsonMessage{name: name, body: bytes.Clone(body)}, nil
	}
	return process.Encoded{Type: name, Data: body}.Decode()
}

// unpackAs is unpack for a reader that expects a type, which may be nil. Other packages may have types of the same name.
func unpackAs(expected *gotypes.Type, name string, body []byte, release string) (any, error) {
	if expected != nil && expected.Name == name {
		return expected.Decode(body)
	}
	return unpack(name, body, release)
}

// A call in JSON travels to its unit as it came, under jsonPrefix and the name that the caller gave. The unit decodes the request and
// encodes the reply. So the program that runs a group decides what is exposed, and any member can pass a call on without knowing its types.
const (
	jsonPrefix    = "json:"
	jsonReply     = jsonPrefix + "reply"
	jsonRejection = jsonPrefix + "rejection" // the body is the text of an error of the entity's own
)

// A jsonMessage is a request or a reply of CallJSON, which pack and unpack leave as it is.
type jsonMessage struct {
	name string // with jsonPrefix
	body []byte
}

func isJSON(name string) bool { return strings.HasPrefix(name, jsonPrefix) }
