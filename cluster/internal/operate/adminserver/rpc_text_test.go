package adminserver

import (
	"bytes"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/structpb"
)

func TestAnAnswerWithLatin1IsEncoded(t *testing.T) {
	const latin1 = "caf\xe9"
	text := structpb.NewStringValue(latin1)
	answer := &structpb.Struct{Fields: map[string]*structpb.Value{
		latin1: text, "list": structpb.NewListValue(&structpb.ListValue{Values: []*structpb.Value{text}}),
	}}
	for _, codec := range codecs() {
		var out bytes.Buffer
		if err := codec.MarshalWrite(t.Context(), &out, answer); err != nil || strings.Count(out.String(), "caf\ufffd") != 3 {
			t.Errorf("%s: %q, %v", codec.Name(), &out, err)
		}
	}
}
