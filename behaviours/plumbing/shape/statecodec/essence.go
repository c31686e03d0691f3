package statecodec

import (
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
)

// Essence returns the JSON of a value without the empty fields of its structs, and with the others sorted by name. So it stays the same when
// the value's type gains, loses or reorders empty fields. It is for a value that Marshal takes.
func Essence(value any) []byte {
	data, _ := json.Marshal(essenceOf(reflect.ValueOf(value))) // Marshal has taken the same leaves
	return data
}

var (
	jsonMarshaler = reflect.TypeFor[json.Marshaler]()
	textMarshaler = reflect.TypeFor[encoding.TextMarshaler]()
)

func essenceOf(v reflect.Value) any {
	if !v.IsValid() {
		return nil
	}
	if p := reflect.PointerTo(v.Type()); v.CanInterface() && (p.Implements(jsonMarshaler) || p.Implements(textMarshaler)) {
		leaf := reflect.New(v.Type())
		leaf.Elem().Set(v)
		return leaf.Interface()
	}
	switch kind := v.Kind(); {
	case kind == reflect.Pointer || kind == reflect.Interface:
		return essenceOf(v.Elem())
	case kind == reflect.Struct:
		fields := map[string]any{}
		addFields(fields, v)
		return fields
	case kind == reflect.Map:
		entries := map[string]any{}
		for key, value := range v.Seq2() {
			entries[fmt.Sprint(key)] = essenceOf(value)
		}
		return entries
	case (kind == reflect.Slice || kind == reflect.Array) && v.Type().Elem().Kind() != reflect.Uint8:
		elements := make([]any, v.Len())
		for i := range elements {
			elements[i] = essenceOf(v.Index(i))
		}
		return elements
	}
	return v.Interface()
}

func addFields(fields map[string]any, v reflect.Value) {
	for i := range v.NumField() {
		field, value := v.Type().Field(i), v.Field(i)
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		isCollection := value.Kind() == reflect.Map || value.Kind() == reflect.Slice
		switch {
		case value.IsZero() || (isCollection && value.Len() == 0):
		case field.Anonymous && name == "" && reflect.Indirect(value).Kind() == reflect.Struct:
			addFields(fields, reflect.Indirect(value))
		case !field.IsExported():
		case name == "":
			fields[field.Name] = essenceOf(value)
		default:
			fields[name] = essenceOf(value)
		}
	}
}
