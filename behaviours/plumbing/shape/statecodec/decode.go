package statecodec

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

func marshal(p any) ([]byte, error) {
	if msg, is := p.(proto.Message); is {
		return proto.MarshalOptions{Deterministic: true}.Marshal(msg)
	}
	return json.Marshal(p)
}

// Unmarshal decodes the result of Marshal into the zero variable that p points to.
func Unmarshal(payload []byte, p any) error {
	if msg, is := p.(proto.Message); is {
		return proto.Unmarshal(payload, msg)
	}
	return decode(payload, reflect.ValueOf(p).Elem())
}

// An object is a JSON object whose values are still encoded.
type object map[string]json.RawMessage

// objectOf returns nil if data is no object.
func objectOf(data []byte) (o object) {
	if !bytes.HasPrefix(bytes.TrimSpace(data), []byte("{")) || json.Unmarshal(data, &o) != nil {
		return nil
	}
	return o
}

// find matches a name as encoding/json does: exactly, or else whatever its case.
func (o object) find(name string) (key string, has bool) {
	if _, has := o[name]; has {
		return name, true
	}
	for key := range o {
		if strings.EqualFold(key, name) {
			return key, true
		}
	}
	return "", false
}

func isNull(data []byte) bool { return string(bytes.TrimSpace(data)) == "null" }

// decode is json.Unmarshal that also reads the oneofs of protobuf messages.
func decode(data []byte, v reflect.Value) error {
	if !shapeOf(v.Type()).oneof || isNull(data) {
		return json.Unmarshal(data, v.Addr().Interface())
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return decode(data, v.Elem())
	case reflect.Slice, reflect.Array:
		return decodeList(data, v)
	case reflect.Map:
		return decodeMap(data, v)
	default:
		return decodeStruct(data, v)
	}
}

func decodeList(data []byte, v reflect.Value) error {
	var elements []json.RawMessage
	if err := json.Unmarshal(data, &elements); err != nil {
		return err
	}
	if v.Kind() == reflect.Slice {
		v.Set(reflect.MakeSlice(v.Type(), len(elements), len(elements)))
	}
	for i := range min(v.Len(), len(elements)) {
		if err := decode(elements[i], v.Index(i)); err != nil {
			return err
		}
	}
	return nil
}

func decodeMap(data []byte, v reflect.Value) error {
	encoded := reflect.New(reflect.MapOf(v.Type().Key(), reflect.TypeFor[json.RawMessage]()))
	if err := json.Unmarshal(data, encoded.Interface()); err != nil {
		return err
	}
	v.Set(reflect.MakeMap(v.Type()))
	for key, value := range encoded.Elem().Seq2() {
		element := reflect.New(v.Type().Elem()).Elem()
		if err := decode(value.Bytes(), element); err != nil {
			return err
		}
		v.SetMapIndex(key, element)
	}
	return nil
}

func decodeStruct(data []byte, v reflect.Value) error {
	var fields object
	if err := json.Unmarshal(data, &fields); err != nil {
		return err
	}
	if err := takeOneofs(fields, v); err != nil {
		return err
	}
	rest, err := json.Marshal(fields)
	if err != nil {
		return err
	}
	return json.Unmarshal(rest, v.Addr().Interface())
}

// takeOneofs decodes those fields of a struct that have a oneof within, and removes them from the object.
func takeOneofs(fields object, v reflect.Value) error {
	for f := range storedFields(v.Type()) {
		if !isOneof(f) && !shapeOf(f.Type).oneof {
			continue
		}
		field := v.FieldByIndex(f.Index)
		key, has := fields.find(nameOf(f))
		var err error
		switch {
		case isInlined(f):
			if field.Kind() == reflect.Pointer {
				field.Set(reflect.New(f.Type.Elem()))
			}
			err = takeOneofs(fields, reflect.Indirect(field))
		case has && isOneof(f):
			err = decodeOneof(fields[key], v.Addr().Interface().(proto.Message).ProtoReflect(), f, field)
			delete(fields, key)
		case has:
			err = decode(fields[key], field)
			delete(fields, key)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// decodeOneof sets each case in turn, because only that shows its Go name. An unknown case leaves the oneof unset.
func decodeOneof(data []byte, msg protoreflect.Message, f reflect.StructField, field reflect.Value) error {
	var stored object
	if err := json.Unmarshal(data, &stored); err != nil {
		return err
	}
	cases := msg.Descriptor().Oneofs().ByName(protoreflect.Name(f.Tag.Get("protobuf_oneof"))).Fields()
	for i := range cases.Len() {
		msg.Set(cases.Get(i), msg.NewField(cases.Get(i)))
		wrapper := field.Elem().Elem()
		if value, has := stored[nameOf(wrapper.Type().Field(0))]; has {
			return decode(value, wrapper.Field(0))
		}
	}
	field.SetZero()
	return nil
}

// restore sets the variable that state points to from a payload, and keeps of its former value what Load promises.
func restore(payload []byte, state any) error {
	variable := reflect.ValueOf(state).Elem()
	loaded := reflect.New(variable.Type())
	if err := Unmarshal(payload, loaded.Interface()); err != nil {
		return err
	}
	msg, is := state.(proto.Message)
	if !is {
		inherit(loaded.Elem(), variable, payload)
		variable.Set(loaded.Elem())
		return nil
	}
	// The message is decoded again in place, because a copy of one must not be used. Only the fields of made are read.
	made := reflect.New(variable.Type()).Elem()
	if variable.Kind() == reflect.Struct {
		made.Set(variable)
	}
	if err := proto.Unmarshal(payload, msg); err != nil {
		return err
	}
	inherit(variable, made, nil)
	return nil
}

// inherit copies from made, the constructor's value, to loaded what the JSON in data says nothing about.
func inherit(loaded, made reflect.Value, data []byte) {
	if made.IsZero() {
		return
	}
	switch loaded.Kind() {
	case reflect.Map:
		if loaded.IsNil() {
			loaded.Set(reflect.MakeMap(loaded.Type()))
		}
	case reflect.Pointer:
		if !loaded.IsNil() {
			inherit(loaded.Elem(), made.Elem(), data)
		}
	case reflect.Struct:
		if encodesItself(loaded.Type()) {
			data = nil // its names need not be those of its fields
		}
		inheritFields(loaded, made, data)
	default:
	}
}

func inheritFields(loaded, made reflect.Value, data []byte) {
	stored := objectOf(data)
	for f := range loaded.Type().Fields() {
		if isHidden(f) {
			if isSkipped(f) {
				exposed(loaded.FieldByIndex(f.Index)).Set(exposed(made.FieldByIndex(f.Index)))
			}
			continue
		}
		to, from := exposed(loaded.FieldByIndex(f.Index)), exposed(made.FieldByIndex(f.Index))
		key, has := stored.find(nameOf(f))
		unknownToWriter := stored != nil && !has && !mayBeOmitted(f)
		switch {
		case isInlined(f) && !isSkipped(f):
			inherit(to, from, data)
		case isSkipped(f) || unknownToWriter:
			to.Set(from)
		case has:
			inherit(to, from, stored[key])
		default:
			inherit(to, from, nil)
		}
	}
}

// exposed lets an addressable field be read and set although it is not exported.
func exposed(field reflect.Value) reflect.Value {
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
}
