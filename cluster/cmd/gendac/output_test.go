package main

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"

	"go.yaml.in/yaml/v4"
	"pgregory.net/rapid"

	_ "github.com/gendac/gendac/bench/seeded"
)

// TestYAMLSaysWhatJSONSays: a text that looks like a number or like true stays a text, and the elements of a list make one list.
func TestYAMLSaysWhatJSONSays(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		texts := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{"true", "null", "~", "017", "1e3", "2026-01-02", "on", "- a", "a: b", "x\ny\n", "#", "\x7f"}))
		all := rapid.SliceOfN(rapid.MapOf(texts, texts), 1, 3).Draw(t, "all")
		var asText bytes.Buffer
		for _, one := range all {
			if err := asYAML.item(&asText, map[string]any{"number": uint64(1<<63 + 1), "texts": one, "none": nil, "is": true}); err != nil {
				t.Fatal(err)
			}
		}
		var read []struct {
			Number uint64
			Texts  map[string]string
			None   any
			Is     bool
		}
		if err := yaml.Unmarshal(asText.Bytes(), &read); err != nil || len(read) != len(all) {
			t.Fatalf("%v: %v\n%s", read, err, &asText)
		}
		for i, one := range all {
			want := map[string]string{}
			if text, err := json.Marshal(one); err != nil || json.Unmarshal(text, &want) != nil {
				t.Fatal(err)
			}
			if got := read[i]; !reflect.DeepEqual(got.Texts, want) || got.Number != 1<<63+1 || got.None != nil || !got.Is {
				t.Fatalf("got %+v, want %q\n%s", got, want, &asText)
			}
		}
	})
}
