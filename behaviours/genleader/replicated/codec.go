package replicated

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
)

// encode refuses a string that JSON would change.
func encode(v any) ([]byte, error) {
	data, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	replaced := []byte(`\ufffd`) // encoding/json writes this escape only for bytes that are not UTF-8
	if bytes.Contains(data, replaced) && bytes.Contains(bytes.ReplaceAll(data, []byte(`\\`), nil), replaced) {
		return nil, errors.New("a string is not UTF-8: use []byte")
	}
	return data, nil
}

// decode refuses a field that this program does not know, since other members act on it.
func decode(data []byte, into any) error {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	return decoder.Decode(into)
}

func checkTypes[S, Req, Reply any]() error {
	seen := map[reflect.Type]bool{}
	return cmp.Or(check(reflect.TypeFor[S](), "the state", seen), check(reflect.TypeFor[Req](), "the request", seen), check(reflect.TypeFor[Reply](), "the reply", seen))
}

// check returns an error if a value of the type would not come back from JSON.
func check(t reflect.Type, path string, seen map[reflect.Type]bool) error {
	if seen[t] || both[json.Marshaler, json.Unmarshaler](t) || isText(t) {
		return nil
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Interface, reflect.Chan, reflect.Func, reflect.Complex64, reflect.Complex128, reflect.UnsafePointer:
		return fmt.Errorf("%s has the type %v, which JSON does not keep: use a concrete type of data", path, t)
	case reflect.Map:
		key := reflect.Zero(t.Key())
		isPlain := key.Kind() == reflect.String || key.CanInt() || key.CanUint()
		if !isPlain && !isText(t.Key()) {
			return fmt.Errorf("%s has keys of type %v: JSON needs strings or integers", path, t.Key())
		}
		return check(t.Elem(), path, seen)
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return check(t.Elem(), path, seen)
	case reflect.Struct:
		return checkFields(t, path, seen)
	default:
		return nil
	}
}

func checkFields(t reflect.Type, path string, seen map[reflect.Type]bool) error {
	names := map[string]bool{}
	for _, field := range reflect.VisibleFields(t) {
		tag, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		name, at := cmp.Or(tag, field.Name), path+"'s field "+field.Name
		isEmbedded := field.Anonymous && field.Type.Kind() == reflect.Struct
		switch {
		case !field.IsExported() && !isEmbedded:
			return fmt.Errorf("%s is not exported, so JSON would lose it", at)
		case tag == "-" || names[name]:
			return fmt.Errorf("%s has the JSON name %q, so JSON would lose it", at, name)
		}
		names[name] = true
		if err := check(field.Type, at, seen); err != nil {
			return err
		}
	}
	return nil
}

func isText(t reflect.Type) bool { return both[encoding.TextMarshaler, encoding.TextUnmarshaler](t) }

// both says whether a pointer to the type implements two interfaces.
func both[A, B any](t reflect.Type) bool {
	pointer := reflect.PointerTo(t)
	return pointer.Implements(reflect.TypeFor[A]()) && pointer.Implements(reflect.TypeFor[B]())
}
