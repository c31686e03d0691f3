package spec

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v4"
)

// YAML writes the specification. Of a validated one it shows the groups in their general form and every default, and Parse
// reads it back as it is.
func (s *Spec) YAML() ([]byte, error) {
	text, err := yaml.Dump(s.Declared())
	if err != nil {
		return nil, fmt.Errorf("spec: cannot be written as YAML: %w", err)
	}
	// The library quotes the field on, which readers of YAML 1.1 take for true. Only fields of groups are indented so.
	if above, groups, found := bytes.Cut(text, []byte("\ngroups:\n")); found {
		text = slices.Concat(above, []byte("\ngroups:\n"), bytes.ReplaceAll(groups, []byte("\n  'on': "), []byte("\n  on: ")))
	}
	return text, nil
}

// MarshalYAML writes a tier of one member as its name.
func (t Tier) MarshalYAML() (any, error) { return t.shortest(), nil }

// MarshalJSON writes a tier of one member as its name.
func (t Tier) MarshalJSON() ([]byte, error) { return json.Marshal(t.shortest()) }

// MarshalYAML writes spares of which there are to be exactly so many as that number.
func (s Spares) MarshalYAML() (any, error) {
	if s.Min == s.Max {
		return s.Min, nil
	}
	return map[string]int{"min": s.Min, "max": s.Max}, nil
}

func (t Tier) shortest() any {
	if len(t) == 1 {
		return t[0]
	}
	return []string(t)
}

// UnmarshalJSON accepts a name or a list of names.
func (t *Tier) UnmarshalJSON(text []byte) error {
	var one string
	if json.Unmarshal(text, &one) == nil {
		*t = Tier{one}
		return nil
	}
	return json.Unmarshal(text, (*[]string)(t))
}
