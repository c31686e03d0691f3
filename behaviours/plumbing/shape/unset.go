package shape

import (
	"encoding/json"
	"fmt"
	"reflect"
)

// WithoutUnset takes the fields that are zero out of the JSON of a value. A release that lacks those fields can then read it strictly.
func WithoutUnset(data []byte, value any) []byte { return withoutUnset(data, reflect.ValueOf(value)) }

func withoutUnset(data json.RawMessage, v reflect.Value) json.RawMessage {
	for v.Kind() == reflect.Pointer {
		v = v.Elem()
	}
	if !v.IsValid() || encodesItself(v.Type()) {
		return data
	}
	switch coarse(kindOf(v.Type())) {
	case "struct":
		return rewritten(data, func(object map[string]json.RawMessage) {
			for _, f := range fieldsOf(v.Type(), nil) {
				value, err := v.FieldByIndexErr(f.Index)
				switch {
				case err != nil || object[f.name] == nil:
				case value.IsZero() && !isBehindPointer(v.Type(), f.Index):
					delete(object, f.name)
				default:
					object[f.name] = withoutUnset(object[f.name], value)
				}
			}
		})
	case "list":
		return rewritten(data, func(list []json.RawMessage) {
			for i := range list {
				list[i] = withoutUnset(list[i], v.Index(i))
			}
		})
	case "map":
		return rewritten(data, func(object map[string]json.RawMessage) {
			for key, value := range v.Seq2() {
				if name := fmt.Sprint(key); key.Type().NumMethod() == 0 && object[name] != nil {
					object[name] = withoutUnset(object[name], value)
				}
			}
		})
	}
	return data
}

// isBehindPointer reports whether a field is that of an embedded pointer, which would be decoded as nil without its fields.
func isBehindPointer(t reflect.Type, index []int) bool {
	for n := 1; n < len(index); n++ {
		if t.FieldByIndex(index[:n]).Type.Kind() == reflect.Pointer {
			return true
		}
	}
	return false
}

func rewritten[T any](data []byte, change func(T)) []byte {
	var parts T
	if json.Unmarshal(data, &parts) != nil {
		return data
	}
	change(parts)
	data, _ = json.Marshal(parts) // each part is valid JSON
	return data
}
