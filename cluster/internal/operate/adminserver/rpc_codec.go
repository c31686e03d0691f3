package adminserver

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connectproto"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// maxEntries is how many entries a batch may have; the dictionary's own limit is lower.
const maxEntries = 1024

// codecs are those of the server.
func codecs() []connect.Codec {
	strict := connectproto.NewJSONCodec()
	strict.UnmarshalOptions.DiscardUnknown = false // a newer client may mean something by it that matters
	strict.MarshalOptions.UseProtoNames, strict.MarshalOptions.EmitDefaultValues = true, true
	return []connect.Codec{countedBinary{connectproto.NewBinaryCodec()}, countedJSON{strict}}
}

// countedBinary and countedJSON count the entries of a batch before they decode it: an empty one costs two bytes here and many more in memory.
type (
	countedBinary struct{ *connectproto.BinaryCodec }
	countedJSON   struct{ *connectproto.JSONCodec }
)

// UnmarshalRead implements connect.Codec.
func (c countedBinary) UnmarshalRead(_ context.Context, src io.Reader, msg any) error {
	return decodeCounted(src, msg, c.UnmarshalOptions.Unmarshal, func(data []byte) (n int) {
		for len(data) > 0 {
			_, _, size := protowire.ConsumeField(data)
			if size < 0 {
				return n // the decoder says what is wrong
			}
			data, n = data[size:], n+1
		}
		return n
	})
}

// UnmarshalRead implements connect.Codec.
func (c countedJSON) UnmarshalRead(_ context.Context, src io.Reader, msg any) error {
	decode := c.UnmarshalOptions.Unmarshal
	if _, is := msg.(*adminv1.EntityRequest); is {
		decode = func(data []byte, m proto.Message) error { return c.UnmarshalOptions.Unmarshal(withKeyAsText(data), m) }
	}
	return decodeCounted(src, msg, decode, func(data []byte) int {
		return bytes.Count(data, []byte("{")) - 1 // keys and values are in base64, which has none
	})
}

// withKeyAsText gives the keys in the JSON of an EntityRequest the names of their fields. It leaves JSON that is wrong to the decoder.
func withKeyAsText(data []byte) []byte {
	var fields map[string]json.RawMessage
	if json.Unmarshal(data, &fields) != nil {
		return data
	}
	for _, rename := range [][2]string{{"key", "key_text"}, {"key_base64", "key"}} {
		if value, has := fields[rename[0]]; has {
			delete(fields, rename[0])
			fields[rename[1]] = value
		}
	}
	renamed, err := json.Marshal(fields)
	if err != nil {
		return data
	}
	return renamed
}

func decodeCounted(src io.Reader, msg any, decode func([]byte, proto.Message) error, count func([]byte) int) error {
	data, err := unread(src)
	if err != nil {
		return err
	}
	if _, batch := msg.(*adminv1.StoreManyRequest); batch && count(data) > maxEntries {
		return fmt.Errorf("%w: more than %d entries", admin.ErrTooBig, maxEntries)
	}
	message, is := msg.(proto.Message)
	if !is {
		return fmt.Errorf("%w: %T", connectproto.ErrNotProtoMessage, msg)
	}
	return decode(data, message)
}

// unread reads src to its end. It does not copy what is in memory already, as a body is: it may be large.
func unread(src io.Reader) ([]byte, error) {
	if b, is := src.(*bytes.Buffer); is {
		return b.Next(b.Len()), nil
	}
	return io.ReadAll(src)
}
