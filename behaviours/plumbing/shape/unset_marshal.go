package shape

import (
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// MarshalSet is json.Marshal and WithoutUnset for the value that p points to. For most types it takes one pass.
func MarshalSet(p any) ([]byte, error) {
	return appendSet(make([]byte, 0, 64), reflect.ValueOf(p).Elem(), maxDepth)
}

// A layout says how appendSet writes the values of a type.
type layout struct {
	hasFields bool    // at any depth
	isOwn     bool    // the type may have an encoding of its own
	fields    []field // set only for a struct whose fields can be written one by one
}

var layouts sync.Map // *layout by reflect.Type

func layoutOf(t reflect.Type) *layout {
	if known, is := layouts.Load(t); is {
		return known.(*layout)
	}
	l := &layout{hasFields: Of(t).HasFields(), isOwn: reflect.PointerTo(t).NumMethod() > 0}
	if l.hasFields {
		l.isOwn = encodesItself(t)
	}
	if l.hasFields && t.Kind() == reflect.Struct {
		isSpecial := func(f field) bool {
			return f.has("string") || !f.IsExported() || !isVerbatim(f.name) || isBehindPointer(t, f.Index)
		}
		if fields := fieldsOf(t, nil); !slices.ContainsFunc(fields, isSpecial) {
			l.fields = fields
		}
	}
	layouts.Store(t, l)
	return l
}

// isVerbatim reports whether a text needs no escapes in JSON.
func isVerbatim(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' || r == '"' || r == '\\' })
}

// appendSet takes a value that has an address. Beyond depth it relies on package json, which finds cycles.
func appendSet(data []byte, v reflect.Value, depth int) (_ []byte, err error) {
	l := layoutOf(v.Type())
	switch kind := v.Kind(); {
	case l.isOwn || depth == 0:
	case v.CanInt():
		return strconv.AppendInt(data, v.Int(), 10), nil
	case v.CanUint():
		return strconv.AppendUint(data, v.Uint(), 10), nil
	case kind == reflect.String && isVerbatim(v.String()):
		return append(append(append(data, '"'), v.String()...), '"'), nil
	case l.fields != nil:
		data = append(data, '{')
		for i := 0; i < len(l.fields) && err == nil; i++ {
			if value := v.FieldByIndex(l.fields[i].Index); !value.IsZero() {
				data = append(append(append(separated(data), '"'), l.fields[i].name...), `":`...)
				data, err = appendSet(data, value, depth-1)
			}
		}
		return append(data, '}'), err
	case kind == reflect.Pointer && !v.IsNil():
		return appendSet(data, v.Elem(), depth-1)
	case kind == reflect.Slice && l.hasFields && !v.IsNil():
		data = append(data, '[')
		for i := 0; i < v.Len() && err == nil; i++ {
			data, err = appendSet(separated(data), v.Index(i), depth-1)
		}
		return append(data, ']'), err
	}
	whole, err := json.Marshal(v.Addr().Interface())
	if err == nil && l.hasFields {
		whole = withoutUnset(whole, v)
	}
	return append(data, whole...), err
}

// separated adds a comma, unless an object or a list has just begun.
func separated(data []byte) []byte {
	if last := data[len(data)-1]; last != '{' && last != '[' {
		return append(data, ',')
	}
	return data
}
