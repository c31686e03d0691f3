package replicated

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
)

// An extent is the memory that a pointer, slice or map of the state refers to.
type extent struct {
	from, size uintptr
	of         reflect.Type
	field      string // the nearest one on the way to it
}

// checkSharing returns an error if two places of a state refer to the same memory. JSON would make two objects of it, so a change of
// one would reach the other only on members that have read no snapshot. The state must have no cycle, which encode refuses.
func checkSharing(state any) error {
	extents := collect(nil, reflect.ValueOf(state), "the state")
	slices.SortFunc(extents, func(a, b extent) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.field, b.field)) })
	for i := 1; i < len(extents); i++ {
		if a, b := extents[i-1], extents[i]; b.from < a.from+a.size {
			return fmt.Errorf("%s and %s share one %v, and a snapshot would make two of it: keep it in one place and its key in the other, or copy it",
				a.field, b.field, b.of)
		}
	}
	return nil
}

func collect(extents []extent, v reflect.Value, field string) []extent {
	if !v.IsValid() || !mayRefer(v.Type()) {
		return extents
	}
	if size := sizeBehind(v); size > 0 {
		extents = append(extents, extent{from: v.Pointer(), size: size, of: v.Type(), field: field})
	}
	switch kind := v.Kind(); {
	case kind == reflect.Pointer:
		return collect(extents, v.Elem(), field)
	case kind == reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() || f.Anonymous { // a protobuf message has others
				extents = collect(extents, v.Field(i), f.Name)
			}
		}
	case !mayRefer(v.Type().Elem()):
	case kind == reflect.Map:
		for entries := v.MapRange(); entries.Next(); {
			extents = collect(extents, entries.Value(), field)
		}
	default:
		for i := range v.Len() {
			extents = collect(extents, v.Index(i), field)
		}
	}
	return extents
}

// mayRefer is false for plain values, and for types that encode themselves and so answer for their own parts.
func mayRefer(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Array, reflect.Struct:
		return !encodesItself(t)
	default:
		return false
	}
}

func sizeBehind(v reflect.Value) uintptr {
	switch kind := v.Kind(); {
	case kind == reflect.Slice:
		return uintptr(v.Len()) * v.Type().Elem().Size()
	case kind == reflect.Pointer && !v.IsNil():
		return v.Type().Elem().Size()
	case kind == reflect.Map && !v.IsNil():
		return 1 // its address identifies it
	default:
		return 0
	}
}
