package replicated

import (
	"reflect"
	"strings"
)

// emptyMaps has the places of a state's maps that are empty, but not nil, and that the tag omitempty leaves out. Decoding makes them nil,
// and a later request would panic when it stores in one. It is a stored format.
type emptyMaps map[string]bool

// emptyMapsOf takes a pointer to a state without cycles.
func emptyMapsOf(state any) emptyMaps {
	empty := emptyMaps{}
	if hasOmittedMap(reflect.TypeOf(state), map[reflect.Type]bool{}) {
		referenceWalk{visit: enterAll, mapField: func(at trail, m reflect.Value) {
			if !m.IsNil() && m.Len() == 0 {
				empty[at.String()] = true
			}
		}}.over(state)
	}
	return empty
}

// restore makes those maps in a decoded state.
func (e emptyMaps) restore(state any) {
	if len(e) == 0 {
		return
	}
	referenceWalk{changes: true, visit: enterAll, mapField: func(at trail, m reflect.Value) {
		if m.IsNil() && m.CanSet() && e[at.String()] {
			m.Set(reflect.MakeMap(m.Type()))
		}
	}}.over(state)
}

func enterAll(trail, reflect.Value) bool { return true }

func isOmittedMap(field reflect.StructField) bool {
	return field.Type.Kind() == reflect.Map && strings.Contains(field.Tag.Get("json"), ",omitempty")
}

// hasOmittedMap spares the walk for a type without such a field.
func hasOmittedMap(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return hasOmittedMap(t.Elem(), seen)
	case reflect.Struct:
		for field := range t.Fields() {
			if isOmittedMap(field) || hasOmittedMap(field.Type, seen) {
				return true
			}
		}
		return false
	default:
		return false
	}
}
