package adminserver

import (
	"context"
	"io"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// MarshalWrite implements connect.Codec.
func (c countedBinary) MarshalWrite(ctx context.Context, dst io.Writer, msg any) error {
	return encodeAnyText(msg, func(msg any) error { return c.BinaryCodec.MarshalWrite(ctx, dst, msg) })
}

// MarshalWrite implements connect.Codec.
func (c countedJSON) MarshalWrite(ctx context.Context, dst io.Writer, msg any) error {
	return encodeAnyText(msg, func(msg any) error { return c.JSONCodec.MarshalWrite(ctx, dst, msg) })
}

// encodeAnyText encodes an answer even if a user's text in it, such as that of a panic, is not UTF-8. Protobuf refuses such a string before
// anything is written.
func encodeAnyText(msg any, encode func(any) error) error {
	err := encode(msg)
	original, is := msg.(proto.Message)
	if err == nil || !is {
		return err
	}
	cleaned := proto.Clone(original)
	cleanMessage(cleaned.ProtoReflect())
	if proto.Equal(original, cleaned) {
		return err
	}
	return encode(cleaned)
}

func cleanMessage(m protoreflect.Message) {
	for field, value := range m.Range {
		switch {
		case field.IsList():
			for list, i := value.List(), 0; i < list.Len(); i++ {
				list.Set(i, cleanValue(list.Get(i)))
			}
		case field.IsMap():
			cleaned := m.NewField(field)
			for key, each := range value.Map().Range {
				cleaned.Map().Set(cleanValue(key.Value()).MapKey(), cleanValue(each))
			}
			m.Set(field, cleaned)
		default:
			m.Set(field, cleanValue(value))
		}
	}
}

func cleanValue(value protoreflect.Value) protoreflect.Value {
	switch inner := value.Interface().(type) {
	case string:
		return protoreflect.ValueOfString(strings.ToValidUTF8(inner, "\ufffd"))
	case protoreflect.Message:
		cleanMessage(inner)
	}
	return value
}
