package spec

import (
	"fmt"
	"regexp"

	"go.yaml.in/yaml/v4"
)

// LintYAML warns of values that YAML reads differently from how they look, one line each. It returns nil for text that cannot be decoded.
func LintYAML(text []byte) []string {
	_, d, err := decodeYAML(text)
	if err != nil {
		return nil
	}
	return d.warnings
}

// textLike matches numbers that are often meant as text: a postal code, a phone number, a version, a long identifier.
var textLike = regexp.MustCompile(`^(-?0\d+|\+\d+|[1-9]\d*\.\d+0|-?\d{19,})$`)

// lintNumber warns if an application would get other digits than the file has.
func (d *decoder) lintNumber(n *yaml.Node, field, read string) {
	if read != n.Value && textLike.MatchString(n.Value) {
		d.warnings = append(d.warnings, fmt.Sprintf("%s: %s is read as the number %s: quote it to keep it as text (line %d)", field, n.Value, read, n.Line))
	}
}
