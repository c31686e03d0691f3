package statecodec_test

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/gendac/gendac/behaviours/plumbing/shape/statecodec"
)

func TestTextThatWouldBeReplacedIsRefused(t *testing.T) {
	for text, isValid := range map[string]bool{
		"Jörg": true, `\ud83d\ude00\n`: true, `\\ud83d`: true, `\ufffd`: true, `\u12`: true,
		"J\xf6rg": false, `\ud83d`: false, `\ude00\ud83d`: false, `\\\ud83dx`: false,
	} {
		if err := statecodec.CheckText([]byte(text)); (err == nil) != isValid {
			t.Errorf("%q: %v", text, err)
		}
	}
}

type ownEncoding struct{ Lines [][8]string }

func (o ownEncoding) MarshalJSON() ([]byte, error) { return json.Marshal(o.Lines) }

func TestJSONIsWeighedByItsType(t *testing.T) {
	type (
		wide    struct{ A, B, C, D, E, F, G, H string }
		inner   struct{ Embedded []wide }
		request struct {
			inner
			Lines    []wide `json:"order_lines"`
			Pointers []*wide
			ByName   map[string][]wide
			Any      any
			Own      ownEncoding
			Numbers  []int
			Raw      json.RawMessage
		}
	)
	list := func(element string) string { return "[" + strings.Repeat(element+",", 1000) + element + "]" }
	for body, fits := range map[string]bool{
		`{"order_lines":` + list(`{"A":"tea","B":"green"}`) + `}`: true,
		`{"Numbers":` + list("0") + `}`:                           true,
		`{"Raw":` + list("{}") + `}`:                              true,
		`{"order_lines":` + list("{}") + `}`:                      false,
		`{"orderLines":` + list("null") + `}`:                     false,
		`{"embedded":` + list("0") + `}`:                          false,
		`{"Pointers":` + list("{}") + `}`:                         false,
		`{"ByName":{"a":` + list("{}") + `}}`:                     false,
		`{"Own":{"Lines":` + list("[]") + `}}`:                    false,
		`{"Any":` + list("{}") + `}`:                              false,
	} {
		if statecodec.FitsIn([]byte(body), reflect.TypeFor[request](), 12*len(body)) != fits {
			t.Errorf("%.40s: wanted %v", body, fits)
		}
	}
}
