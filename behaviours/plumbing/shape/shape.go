// Package shape is not for users, and may change in any release. It compares the types that releases of a program store, and finds values
// that change their meaning when they are decoded.
package shape

import (
	"cmp"
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Shape has the kind of each part of a type, by its path: "" for the whole, ".Items[].Cents" for a field, ".#3" for a field of a
// protobuf message. Names of Go types and pointers leave no trace, because they are not stored. It is a stored format.
type Shape map[string]string

// custom is the kind of a type that decodes itself, and so may read whatever its predecessors have written.
const custom = "custom"

// These kinds read only some strings or lists.
const (
	text  = "text"  // a type with UnmarshalText
	array = "array" // the array's length follows this word
)

// coarse returns a kind as releases up to 0.6 have recorded it.
func coarse(kind string) string {
	if strings.HasPrefix(kind, array) {
		return "list"
	}
	return strings.Replace(kind, text, "string", 1)
}

// Types that refer to each other have very many paths. Their deepest parts are left out.
const (
	maxDepth = 12
	maxParts = 1000
)

// Of returns the shape of a type that is stored as JSON, or as protobuf if it is such a message.
func Of(t reflect.Type) Shape {
	_, isProto := reflect.PointerTo(pointee(t)).MethodByName("ProtoReflect")
	for depth := maxDepth; ; depth-- {
		d := describer{shape: Shape{}, isProto: isProto, depth: depth}
		d.add("", t, nil)
		if len(d.shape) <= maxParts {
			return d.shape
		}
	}
}

type describer struct {
	shape   Shape
	isProto bool
	depth   int
}

// add describes the part at a path. Within has the types on the way to it.
func (d describer) add(path string, t reflect.Type, within []reflect.Type) {
	t = pointee(t)
	kind := kindOf(t)
	if d.isProto && t.Kind() == reflect.Struct {
		kind = "message"
	}
	d.shape[path] = kind
	if len(within) >= d.depth || len(d.shape) > maxParts || slices.Contains(within, t) {
		return
	}
	within = append(within, t)
	switch coarse(kind) {
	case "map":
		d.shape[path+"[key]"] = kindOf(t.Key())
		d.add(path+"[]", t.Elem(), within)
	case "list":
		d.add(path+"[]", t.Elem(), within)
	case "struct":
		for _, f := range fieldsOf(t, nil) {
			d.add(path+"."+f.name, f.Type, within)
			if f.has("string") {
				d.shape[path+"."+f.name] += ",string"
			}
		}
	case "message":
		for f := range t.Fields() {
			if tag := strings.Split(f.Tag.Get("protobuf"), ","); len(tag) > 1 {
				d.add(path+".#"+tag[1], f.Type, within)
			}
		}
	}
}

func pointee(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t
}

func implements[I any](t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[I]())
}

func encodesItself(t reflect.Type) bool {
	return implements[json.Marshaler](t) || implements[encoding.TextMarshaler](t)
}

var timeType = reflect.TypeFor[time.Time]()

func kindOf(t reflect.Type) string {
	switch kind := t.Kind(); {
	case t == timeType:
		return "time"
	case kind == reflect.Interface || implements[json.Unmarshaler](t):
		return custom
	case implements[encoding.TextUnmarshaler](t):
		return text
	case kind == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		return "bytes"
	case kind == reflect.Array:
		return array + strconv.Itoa(t.Len())
	case kind == reflect.Slice:
		return "list"
	case kind == reflect.Int || kind == reflect.Uint:
		return kind.String() + "64"
	default:
		return kind.String()
	}
}

// A field is one that JSON writes. Its Index begins at the outermost struct.
type field struct {
	reflect.StructField
	name    string // in JSON
	options []string
}

func (f field) has(option string) bool { return slices.Contains(f.options, option) }

// fieldsOf returns the fields of a struct, with those of the structs that it embeds. Within has the structs that embed it.
func fieldsOf(t reflect.Type, within []reflect.Type) []field {
	var own, inlined []field
	for f := range t.Fields() {
		tag, of := strings.Split(f.Tag.Get("json"), ","), pointee(f.Type)
		switch isEmbedded := f.Anonymous && of.Kind() == reflect.Struct; {
		case f.Tag.Get("json") == "-" || (!f.IsExported() && !isEmbedded):
		case !isEmbedded || tag[0] != "":
			own = append(own, field{f, cmp.Or(tag[0], f.Name), tag[1:]})
		case !slices.Contains(within, of):
			for _, inner := range fieldsOf(of, append(within, t)) {
				inner.Index = slices.Concat(f.Index, inner.Index)
				inlined = append(inlined, inner)
			}
		}
	}
	slices.SortStableFunc(inlined, func(a, b field) int { return len(a.Index) - len(b.Index) })
	for _, f := range inlined {
		if !slices.ContainsFunc(own, func(outer field) bool { return outer.name == f.name }) {
			own = append(own, f)
		}
	}
	return own
}
