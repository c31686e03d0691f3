package statecodec

import (
	"bytes"
	"reflect"

	"google.golang.org/protobuf/proto"
)

// Undo is Revert that decodes nothing if the encoding of the variable shows that it is unchanged.
func (k *Kept) Undo() error {
	variable := reflect.ValueOf(k.state).Elem()
	_, isProto := k.state.(proto.Message)
	if isProto || (!shapeOf(variable.Type()).doubtful && clearSkipped(variable)) {
		if encoded, err := marshal(k.state); err == nil && bytes.Equal(encoded, k.encoded) {
			return nil
		}
	}
	return k.Revert()
}

// clearSkipped sets the fields that are not stored to zero. It returns false if there may be some behind a pointer or in a collection.
func clearSkipped(v reflect.Value) bool {
	if !shapeOf(v.Type()).skips {
		return true
	}
	if v.Kind() != reflect.Struct {
		return false
	}
	for f := range v.Type().Fields() {
		if field := exposed(v.FieldByIndex(f.Index)); isSkipped(f) {
			field.SetZero()
		} else if !clearSkipped(field) {
			return false
		}
	}
	return true
}
