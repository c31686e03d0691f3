package statecodec

import (
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
	"iter"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"
)

// A shape is what JSON does to the values of a type, and of the types within it.
type shape struct {
	hidden   string // a field that JSON leaves out unasked; empty if there is none
	doubtful bool   // whether a value comes back depends on the value
	masked   bool   // a field may change without a change of the JSON
	skips    bool   // the type has a field with the tag `json:"-"`
	oneof    bool   // it has a oneof of protobuf, which encoding/json writes but cannot read
}

var shapes sync.Map // reflect.Type to shape

func shapeOf(t reflect.Type) shape {
	if known, is := shapes.Load(t); is {
		return known.(shape)
	}
	var s shape
	s.add(t, map[reflect.Type]bool{})
	shapes.Store(t, s)
	return s
}

func (s *shape) add(t reflect.Type, seen map[reflect.Type]bool) {
	if seen[t] || t == reflect.TypeFor[time.Time]() {
		return
	}
	seen[t] = true
	if encodesItself(t) {
		s.doubtful = true
		s.masked = s.masked || embedsEncoder(t)
		return
	}
	switch t.Kind() {
	case reflect.Pointer:
		s.doubtful = s.doubtful || isNillable(t.Elem()) // a pointer to nil comes back as nil
		s.add(t.Elem(), seen)
	case reflect.Map:
		s.add(t.Key(), seen)
		s.add(t.Elem(), seen)
	case reflect.Slice, reflect.Array:
		s.add(t.Elem(), seen)
	case reflect.Struct:
		s.addFields(t, seen)
	case reflect.Interface:
		s.doubtful = true
	default:
	}
}

func (s *shape) addFields(t reflect.Type, seen map[reflect.Type]bool) {
	message := isMessage(t)
	if namesCollide(t, map[string]bool{}, map[reflect.Type]bool{}) {
		s.doubtful, s.masked = true, true
	}
	for f := range t.Fields() {
		if isSkipped(f) {
			s.skips = true
			continue
		}
		if isHidden(f) {
			if !message {
				s.hidden = cmp.Or(s.hidden, t.String()+"."+f.Name)
			}
			continue
		}
		s.doubtful = s.doubtful || message || (f.Anonymous && f.Type.Kind() == reflect.Pointer)
		s.oneof = s.oneof || isOneof(f)
		s.add(f.Type, seen)
	}
}

// namesCollide reports whether two fields of a struct have one name in JSON, which then drops at least one of them.
func namesCollide(t reflect.Type, names map[string]bool, seen map[reflect.Type]bool) bool {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if seen[t] {
		return true
	}
	seen[t] = true
	for f := range storedFields(t) {
		if isInlined(f) {
			if namesCollide(f.Type, names, seen) {
				return true
			}
			continue
		}
		if names[nameOf(f)] {
			return true
		}
		names[nameOf(f)] = true
	}
	return false
}

// embedsEncoder reports whether the MarshalJSON of a type may be that of an embedded type, which knows no other field.
func embedsEncoder(t reflect.Type) bool {
	if t.Kind() != reflect.Struct {
		return false
	}
	for f := range storedFields(t) {
		if f.Anonymous && encodesItself(f.Type) {
			return true
		}
	}
	return false
}

// Check refuses a variable of which no value would come back as it was.
func Check(state any) error {
	v := reflect.ValueOf(state)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		return fmt.Errorf("entity: Keep(%T): give a pointer to the variable", state)
	}
	if _, is := state.(proto.Message); is {
		return nil
	}
	return asLossy(shapeOf(v.Type().Elem()).checkHidden())
}

func (s shape) checkHidden() error {
	if s.hidden != "" {
		return fmt.Errorf("JSON would lose the field %s: export it, or tag it `json:\"-\"`", s.hidden)
	}
	return nil
}

func encodesItself(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	return p.Implements(reflect.TypeFor[json.Marshaler]()) || p.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

func isMessage(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[proto.Message]())
}

func isNillable(t reflect.Type) bool {
	return slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Map, reflect.Slice, reflect.Interface}, t.Kind())
}

func isSkipped(f reflect.StructField) bool { return f.Tag.Get("json") == "-" }

func isHidden(f reflect.StructField) bool {
	return !f.IsExported() && (!f.Anonymous || f.Type.Kind() != reflect.Struct)
}

func isOneof(f reflect.StructField) bool { return f.Tag.Get("protobuf_oneof") != "" }

// isInlined reports whether JSON writes the fields of f among those of the struct that embeds it.
func isInlined(f reflect.StructField) bool {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	t := f.Type
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return f.Anonymous && name == "" && t.Kind() == reflect.Struct
}

func mayBeOmitted(f reflect.StructField) bool {
	options := strings.Split(f.Tag.Get("json"), ",")[1:]
	return slices.Contains(options, "omitempty") || slices.Contains(options, "omitzero")
}

func nameOf(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return cmp.Or(name, f.Name)
}

// storedFields yields the fields of a struct that JSON writes.
func storedFields(t reflect.Type) iter.Seq[reflect.StructField] {
	return func(yield func(reflect.StructField) bool) {
		for f := range t.Fields() {
			if !isSkipped(f) && !isHidden(f) && !yield(f) {
				return
			}
		}
	}
}

// isEmpty reports whether v is zero, but for empty maps and slices and for fields that are not stored.
func isEmpty(v reflect.Value) bool {
	switch {
	case v.IsZero():
		return true
	case v.Kind() == reflect.Map || v.Kind() == reflect.Slice:
		return v.Len() == 0
	case v.Kind() != reflect.Struct || encodesItself(v.Type()):
		return false
	}
	for f := range storedFields(v.Type()) {
		if !isEmpty(v.FieldByIndex(f.Index)) {
			return false
		}
	}
	return true
}
