package replicated

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/plumbing/shape"
	"github.com/gendac/gendac/behaviours/plumbing/shape/statecodec"
)

// encode refuses a value that JSON would change.
func encode(pointer any, marshal func(any) ([]byte, error)) ([]byte, error) {
	data, err := marshal(pointer)
	if err != nil {
		return nil, err
	}
	return data, statecodec.Verify(data, pointer)
}

// A strictDecoder is kept for the next small value, since it costs more to make than to use.
type strictDecoder struct {
	input   bytes.Buffer
	written int64 // bytes of input so far
	*json.Decoder
}

var decoders = sync.Pool{New: func() any {
	d := &strictDecoder{}
	d.Decoder = json.NewDecoder(&d.input)
	d.DisallowUnknownFields()
	return d
}}

// decode reads JSON or the exact form into a zero value, and ignores the fields that this program lacks.
func decode(data []byte, into any) error {
	_, err := decodeKnown(data, into)
	return err
}

// decodeKnown is decode that reports whether it has ignored a field.
func decodeKnown(data []byte, into any) (hasUnknown bool, err error) {
	if tree, isExact := bytes.CutPrefix(data, []byte(exactMagic)); isExact {
		var r exactReader
		err := r.read(tree, reflect.ValueOf(into).Elem())
		return r.hasUnknown, err
	}
	if decodeStrictly(data, into) == nil {
		return false, nil
	}
	reflect.ValueOf(into).Elem().SetZero()
	return true, json.Unmarshal(data, into)
}

func decodeStrictly(data []byte, into any) error {
	const small = 16 << 10
	d := decoders.Get().(*strictDecoder)
	d.input.Write(data)
	d.input.WriteByte(' ') // the space ends a number
	d.written += int64(len(data)) + 1
	err := d.Decode(into)
	if isDrained := d.InputOffset() == d.written-1; err == nil && isDrained && len(data) <= small {
		decoders.Put(d)
	}
	return err
}

// A codec encodes the values of one type.
type codec[T any] struct{ hasMessages bool }

func codecOf[T any]() codec[T] {
	seen := map[reflect.Type]bool{}
	_ = check(reflect.TypeFor[T](), "", seen) // checkTypes reports it
	return codec[T]{hasMessages: slices.ContainsFunc(slices.Collect(maps.Keys(seen)), isMessage)}
}

// request uses JSON, which every release reads, unless the type has protobuf messages. It leaves out the fields that are not set.
func (c codec[T]) request(v *T) ([]byte, error) {
	if c.hasMessages {
		return encodeExact(v)
	}
	return encode(v, shape.MarshalSet)
}

// lenient also encodes the values that JSON refuses.
func (c codec[T]) lenient(v *T) ([]byte, error) {
	if !c.hasMessages {
		if data, err := encode(v, json.Marshal); err == nil {
			return data, nil
		}
	}
	return encodeExact(v)
}

func checkTypes[S, Req, Reply any]() error {
	seen := map[reflect.Type]bool{}
	return cmp.Or(check(reflect.TypeFor[S](), "the state", seen), check(reflect.TypeFor[Req](), "the request", seen), check(reflect.TypeFor[Reply](), "the reply", seen))
}

// check returns an error if a value of the type would not come back from JSON.
func check(t reflect.Type, path string, seen map[reflect.Type]bool) error {
	if seen[t] || encodesItself(t) {
		return nil
	}
	seen[t] = true
	if isMessage(t) {
		return nil
	}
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

// A form says who encodes the values of a type.
type form uint8

const (
	plainForm   form = iota
	ownForm          // the type, as JSON or text
	messageForm      // package proto
)

var forms sync.Map // by reflect.Type

func formOf(t reflect.Type) form {
	if known, has := forms.Load(t); has {
		return known.(form)
	}
	f := plainForm
	if both[json.Marshaler, json.Unmarshaler](t) || isText(t) {
		f = ownForm
	} else if t.Kind() == reflect.Struct && both[proto.Message, proto.Message](t) && !embedsMessage(t) {
		f = messageForm
	}
	forms.Store(t, f)
	return f
}

// embedsMessage reports whether a struct has the methods of a message only from one of its fields.
func embedsMessage(t reflect.Type) bool {
	return slices.ContainsFunc(reflect.VisibleFields(t), func(field reflect.StructField) bool { return field.Anonymous })
}

func encodesItself(t reflect.Type) bool { return formOf(t) == ownForm }
func isMessage(t reflect.Type) bool     { return formOf(t) == messageForm }

// pointerTo returns a pointer to a value, or to its copy.
func pointerTo(v reflect.Value) any {
	if v.CanAddr() {
		return v.Addr().Interface()
	}
	p := reflect.New(v.Type())
	p.Elem().Set(v)
	return p.Interface()
}

// jsonName returns nothing for an embedded struct whose fields JSON takes for those of the outer one.
func jsonName(field reflect.StructField) string {
	tag, _, _ := strings.Cut(field.Tag.Get("json"), ",")
	if field.Anonymous && field.Type.Kind() == reflect.Struct {
		return tag
	}
	return cmp.Or(tag, field.Name)
}

func isText(t reflect.Type) bool { return both[encoding.TextMarshaler, encoding.TextUnmarshaler](t) }

// both says whether a pointer to the type implements two interfaces.
func both[A, B any](t reflect.Type) bool {
	pointer := reflect.PointerTo(t)
	return pointer.Implements(reflect.TypeFor[A]()) && pointer.Implements(reflect.TypeFor[B]())
}
