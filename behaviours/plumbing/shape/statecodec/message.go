package statecodec

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strconv"
)

type (
	// An Encoder appends what Marshal makes of a message to buf.
	Encoder = func(buf []byte, msg any) ([]byte, error)
	// A Decoder returns what Unmarshal makes of data.
	Decoder = func(data []byte) (any, error)
)

// CodecOf returns Marshal and Unmarshal for the values of a type that has passed Check. It examines the type once, and not for each message.
func CodecOf(t reflect.Type) (Encoder, Decoder) {
	isProto, s := isMessage(t), shapeOf(t)
	isPlain := !isProto && !s.doubtful && !s.oneof
	unmarshal := Unmarshal
	if isPlain {
		unmarshal = json.Unmarshal
	}
	encode := func(buf []byte, msg any) ([]byte, error) {
		if isPlain {
			if data, err := json.Marshal(msg); err == nil && !bytes.Contains(data, replaced) {
				return append(buf, data...), nil
			}
		}
		value := reflect.New(t)
		value.Elem().Set(reflect.ValueOf(msg))
		data, err := Marshal(value.Interface())
		return append(buf, data...), err
	}
	decode := func(data []byte) (any, error) {
		value := reflect.New(t)
		err := unmarshal(data, value.Interface())
		return value.Elem().Interface(), err
	}
	switch t {
	case reflect.TypeFor[int]():
		return integerCodec[int](decode)
	case reflect.TypeFor[int64]():
		return integerCodec[int64](decode)
	}
	return encode, decode
}

// integerCodec does without reflection for the commonest replies.
func integerCodec[T int | int64](otherwise Decoder) (Encoder, Decoder) {
	encode := func(buf []byte, msg any) ([]byte, error) { return strconv.AppendInt(buf, int64(msg.(T)), 10), nil }
	return encode, func(data []byte) (any, error) {
		if n, err := strconv.Atoi(string(data)); err == nil {
			return T(n), nil
		}
		return otherwise(data)
	}
}
