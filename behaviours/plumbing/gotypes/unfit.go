package gotypes

import (
	"encoding"
	"encoding/json"
	"reflect"

	"google.golang.org/protobuf/proto"
)

// unfit returns the first part of a type that JSON cannot bring back, whatever its value is; "" if there is none. An empty interface can hold
// some values that come back, so each of those is checked as it is sent.
func unfit(t reflect.Type, path string, seen map[reflect.Type]bool) string {
	pointer := reflect.PointerTo(t)
	decodesItself := pointer.Implements(reflect.TypeFor[json.Unmarshaler]()) || pointer.Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
	if seen[t] || decodesItself || pointer.Implements(reflect.TypeFor[proto.Message]()) {
		return ""
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Chan, reflect.Func, reflect.Complex64, reflect.Complex128, reflect.UnsafePointer:
		return path + ", a " + t.String()
	case reflect.Interface:
		if t.NumMethod() > 0 {
			return path + ", the interface " + t.String()
		}
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return unfit(t.Elem(), path, seen)
	case reflect.Struct:
		for f := range t.Fields() {
			if f.Tag.Get("json") == "-" {
				continue
			}
			if found := unfit(f.Type, path+"."+f.Name, seen); found != "" {
				return found
			}
		}
	default:
	}
	return ""
}
