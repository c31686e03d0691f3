package statecodec

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// This file checks JSON from outside of the cluster before it is decoded.

// CheckText refuses JSON in which package json would silently replace a character with U+FFFD.
func CheckText(data []byte) error {
	if !utf8.Valid(data) {
		return errors.New("the body is not UTF-8")
	}
	const escapeSize = len(`\u0000`)
	escaped := func(at int) rune {
		if at+escapeSize > len(data) || data[at] != '\\' || data[at+1] != 'u' {
			return 0
		}
		r, _ := strconv.ParseUint(string(data[at+2:at+escapeSize]), 16, 16) // the decoder refuses a malformed escape
		return rune(r)
	}
	for at := 0; at < len(data); at++ {
		switch {
		case data[at] != '\\':
		case !utf16.IsSurrogate(escaped(at)):
			at++
		case utf16.DecodeRune(escaped(at), escaped(at+escapeSize)) == utf8.RuneError:
			return fmt.Errorf("%s is half of a surrogate pair", data[at:at+escapeSize])
		default:
			at += escapeSize
		}
	}
	return nil
}

const (
	fewValues      = 512 // JSON with no more commas is not weighed
	objectOverhead = 48  // the bytes of an empty map
)

// FitsIn estimates whether JSON takes at most so many bytes as a value of a type. Each "{}" in a list becomes a whole struct, so the
// length of the JSON says little. Invalid JSON fits, and must not be decoded.
func FitsIn(data []byte, t reflect.Type, limit int) bool {
	if bytes.Count(data, []byte(",")) <= fewValues || !json.Valid(data) { // Valid also bounds the depth
		return true
	}
	s := scale{tokens: json.NewDecoder(bytes.NewReader(data)), left: limit, fields: map[reflect.Type]map[string]reflect.Type{}}
	s.tokens.UseNumber()
	s.weigh(t)
	return s.left >= 0
}

// A scale reads valid JSON until that has used up the bytes that are left.
type scale struct {
	tokens *json.Decoder
	left   int
	fields map[reflect.Type]map[string]reflect.Type // the fields of each struct, by foldName
}

var anyType = reflect.TypeFor[any]()

// weigh reads one value, and subtracts the memory to which a variable of the type then points.
func (s *scale) weigh(t reflect.Type) {
	if t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8 { // such as json.RawMessage
		_ = s.tokens.Decode(new(json.RawMessage))
		return
	}
	first, _ := s.tokens.Token()
	for first != nil && t.Kind() == reflect.Pointer && s.left >= 0 {
		t = t.Elem()
		s.left -= int(t.Size())
	}
	isObject := first == json.Delim('{')
	if !isObject && first != json.Delim('[') {
		return
	}
	if isObject {
		s.left -= objectOverhead
	}
	for s.left >= 0 && s.tokens.More() {
		var name string
		if isObject {
			key, _ := s.tokens.Token()
			name, _ = key.(string)
		}
		part, size := s.partOf(t, name)
		s.left -= int(size)
		s.weigh(part)
	}
	_, _ = s.tokens.Token()
}

// partOf returns the type of an element or a field, and the bytes that it adds to its container.
func (s *scale) partOf(t reflect.Type, name string) (part reflect.Type, size uintptr) {
	switch t.Kind() {
	case reflect.Slice, reflect.Map:
		return t.Elem(), t.Elem().Size()
	case reflect.Array:
		return t.Elem(), 0
	case reflect.Struct:
		if s.fields[t] == nil {
			s.fields[t] = map[string]reflect.Type{}
			for _, f := range reflect.VisibleFields(t) {
				s.fields[t][foldName(nameOf(f))] = f.Type
			}
		}
		if field := s.fields[t][foldName(name)]; field != nil {
			return field, 0
		}
	default:
	}
	return anyType, anyType.Size()
}

// foldName is the same for all spellings of a field that package json or protojson accepts.
func foldName(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }
