package statecodec

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strconv"

	"google.golang.org/protobuf/proto"
)

type (
	// An Encoder appends what Marshal makes of a message to buf.
	Encoder = func(buf []byte, msg any) ([]byte, error)
	// A Decoder returns what Unmarshal makes of data.
	Decoder = func(data []byte) (any, error)
)

// CodecOf returns Marshal and Unmarshal for the values of a type that has passed Check. It examines the type once, and not for each message.
func CodecOf[T any]() (Encoder, Decoder) {
	_, isProto := any(new(T)).(proto.Message)
	s := shapeOf(reflect.TypeFor[T]())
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
		value := msg.(T)
		data, err := Marshal(&value)
		return append(buf, data...), err
	}
	decode := func(data []byte) (any, error) {
		var value T
		err := unmarshal(data, &value)
		return value, err
	}
	switch any(new(T)).(type) {
	case *int:
		return integerCodec[int](decode)
	case *int64:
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
