package wire

import (
	"strings"

	"google.golang.org/protobuf/encoding/protojson"

	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/process"
)

// GoPrefix begins the type name of a registered Go type.
const GoPrefix = gotypes.Prefix

// IsGo reports whether a type name is that of a registered Go type, whose body is JSON.
func IsGo(name string) bool { return strings.HasPrefix(name, GoPrefix) }

// ShortName returns the part of a type name after its last dot.
func ShortName(name string) string { return name[strings.LastIndexByte(name, '.')+1:] }

// JSONOf returns a packed message as JSON.
func JSONOf(name string, body []byte) ([]byte, error) {
	switch {
	case name == "":
		return []byte("null"), nil
	case IsGo(name):
		return body, nil
	}
	msg, err := process.Encoded{Type: name, Data: body}.Decode()
	if err != nil {
		return nil, err
	}
	return protojson.Marshal(msg)
}
