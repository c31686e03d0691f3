package statecodec

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"

	"google.golang.org/protobuf/proto"
)

// replaced is what JSON writes for a byte that is no UTF-8.
var replaced = []byte(`\ufffd`)

// Verify returns why the value that p points to would not come back equal from its encoding.
func Verify(encoded []byte, p any) error {
	if _, is := p.(proto.Message); is {
		return nil
	}
	s := shapeOf(reflect.TypeOf(p).Elem())
	if err := s.checkHidden(); err != nil {
		return err
	}
	if !s.doubtful && !bytes.Contains(encoded, replaced) { // most types need no trial
		return nil
	}
	return roundTrip(encoded, p)
}

// verify is Verify for an entity.
func verify(encoded []byte, p any) error { return asLossy(Verify(encoded, p)) }

func asLossy(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: %w", ErrLossy, err)
}

func roundTrip(encoded []byte, p any) error {
	variable := reflect.ValueOf(p).Elem()
	back := reflect.New(variable.Type()).Elem()
	if err := decode(encoded, back); err != nil {
		return fmt.Errorf("%w; use a concrete type, or give it MarshalJSON and UnmarshalJSON", err)
	}
	if where := difference(variable, back); where != "" {
		return fmt.Errorf("%v%s", variable.Type(), where)
	}
	return nil
}

// difference says where and how back differs from was: ".Items[2] is ..."; empty if it does not.
func difference(was, back reflect.Value) string {
	t := was.Type()
	if t.Kind() != reflect.Pointer && t.Kind() != reflect.Interface && encodesItself(t) && !embedsEncoder(t) {
		return encodedDifference(was, back)
	}
	switch t.Kind() {
	case reflect.Pointer, reflect.Interface:
		switch {
		case was.IsNil() && back.IsNil():
			return ""
		case was.IsNil() || back.IsNil():
			return " is nil on one side only"
		case was.Elem().Type() != back.Elem().Type():
			return fmt.Sprintf(" holds a %v, and would come back as a %v: use a concrete type", was.Elem().Type(), back.Elem().Type())
		}
		return difference(was.Elem(), back.Elem())
	case reflect.Slice, reflect.Array, reflect.Map:
		return elementDifference(was, back)
	case reflect.Struct:
		return fieldDifference(was, back)
	case reflect.String:
		if was.String() != back.String() {
			return fmt.Sprintf(" is %.40q, and would come back as %.40q: use []byte for what is no UTF-8", was.String(), back.String())
		}
	default:
		if t.Comparable() && !was.Equal(back) {
			return fmt.Sprintf(" is %v, and would come back as %v", was, back)
		}
	}
	return ""
}

func elementDifference(was, back reflect.Value) string {
	if was.Len() != back.Len() {
		return fmt.Sprintf(" has the length %d, and would come back with %d", was.Len(), back.Len())
	}
	if was.Kind() == reflect.Map && encodesItself(was.Type().Key()) { // equal keys, such as times, need not be ==
		return encodedDifference(was, back)
	}
	for key, element := range was.Seq2() {
		var other reflect.Value
		if was.Kind() == reflect.Map {
			other = back.MapIndex(key)
		} else {
			other = back.Index(int(key.Int()))
		}
		if !other.IsValid() {
			return fmt.Sprintf(" would lose the key %.40q", fmt.Sprint(key))
		}
		if where := difference(element, other); where != "" {
			return fmt.Sprintf("[%.40s]%s", fmt.Sprint(key), where)
		}
	}
	return ""
}

func fieldDifference(was, back reflect.Value) string {
	for f := range storedFields(was.Type()) {
		if where := difference(was.FieldByIndex(f.Index), back.FieldByIndex(f.Index)); where != "" {
			return "." + f.Name + where
		}
	}
	if isMessage(was.Type()) && was.CanAddr() && was.CanInterface() {
		if !proto.Equal(was.Addr().Interface().(proto.Message), back.Addr().Interface().(proto.Message)) {
			return " has fields that JSON cannot hold, perhaps of a newer schema: keep the message itself, not a variable that contains it"
		}
	}
	return ""
}

// encodedDifference compares values of a type that encodes itself, and so decides which of its fields count.
func encodedDifference(was, back reflect.Value) string {
	if !was.CanInterface() || reflect.DeepEqual(was.Interface(), back.Interface()) { // a set may encode itself in any order
		return ""
	}
	first, err1 := json.Marshal(pointerTo(was))
	second, err2 := json.Marshal(pointerTo(back))
	if err1 != nil || err2 != nil || !bytes.Equal(first, second) {
		return fmt.Sprintf(" is %.40s, and would come back as %.40s", first, second)
	}
	return ""
}

// pointerTo lets JSON find methods with a pointer receiver, which it overlooks in the elements of a map.
func pointerTo(v reflect.Value) any {
	if v.CanAddr() {
		return v.Addr().Interface()
	}
	p := reflect.New(v.Type())
	p.Elem().Set(v)
	return p.Interface()
}
