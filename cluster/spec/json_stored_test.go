package spec

import "testing"

// Release 0969cec accepted and stored these. Rules added since must not make them unreadable.
func TestStoredSpecificationsSurviveStricterRules(t *testing.T) {
	for _, part := range []string{
		`"electorate":{"expect":1}`,
		`"applications":{"x":{"vip":{"address":"192.0.2.1/24"}}},"groups":[{"name":"g","run":["x"]}]`,
	} {
		if _, err := ParseJSON([]byte(`{"cluster":"c","members":{"a":{"addr":"192.0.2.1:1"},"b":{},"c":{}},` + part + "}")); err != nil {
			t.Errorf("%s: %v", part, err)
		}
	}
}
