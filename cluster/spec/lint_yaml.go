package spec

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// LintYAML warns of values that mean something else than they seem to, one line each, with its line number. It returns nil for text
// that cannot be decoded.
func LintYAML(text []byte) []string {
	s, d, err := decodeYAML(text)
	if err != nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(s.Applications)) {
		if vip := s.Applications[name].VIP; vip != nil {
			d.lintVIP(*vip, join("applications", name)+".vip.address")
		}
	}
	return d.warnings
}

func (d *decoder) warn(line int, field, format string, args ...any) {
	d.warnings = append(d.warnings, fmt.Sprintf("%s: %s (line %d)", field, fmt.Sprintf(format, args...), line))
}

var (
	// candidatesField matches the fields that name a group's candidates. Without them, all members are candidates.
	candidatesField = regexp.MustCompile(`^groups\[\d+\]\.(members|on)$`)
	// commandField matches the fields that hold a path and its arguments.
	commandField = regexp.MustCompile(`\.(command|on_start|on_stop|on_lost|promote|demote|follow|fence)$`)
)

// lintValue warns of a list that is empty where that means the opposite, and of a command line that is written as one word.
func (d *decoder) lintValue(n *yaml.Node, field string, t reflect.Type) {
	if t.Kind() != reflect.Slice {
		return
	}
	blank := n.Value == "" && len(n.Content) == 0 // an explicit null removes a merged field
	switch {
	case blank && candidatesField.MatchString(field):
		d.warn(n.Line, field, "is empty, which means all members: name the candidates, or leave the field out")
	case blank && commandField.MatchString(field):
		d.warn(n.Line, field, "is empty, so no program runs: write [PATH, ARGUMENT], or leave the field out")
	case len(n.Content) == 1 && commandField.MatchString(field):
		if words := strings.Fields(n.Content[0].Value); len(words) > 1 {
			d.warn(n.Line, field, "%q is taken for the name of one program: you probably mean [%s]", n.Content[0].Value, strings.Join(words, ", "))
		}
	}
}

// lintEntry warns of {PORT:8080} and {PORT=8080}, which YAML reads as a key without a value.
func (d *decoder) lintEntry(key, value *yaml.Node, field string) {
	at := strings.IndexAny(key.Value, ":=")
	if at > 0 && isNull(value) && value.Value == "" {
		d.warn(key.Line, field, "%q is a key without a value: you probably mean %q", key.Value, key.Value[:at]+": "+key.Value[at+1:])
	}
}

// lintVIP warns of the two addresses of an IPv4 network that no host can have.
func (d *decoder) lintVIP(vip VIP, field string) {
	prefix, err := vip.Prefix()
	if err != nil || !prefix.Addr().Is4() || prefix.Bits() > 30 { // a /31 and a /32 have neither
		return
	}
	network := prefix.Masked()
	switch {
	case !network.Contains(prefix.Addr().Next()):
		d.warn(d.line(field), field, "%s is the broadcast address of %s: choose the address of a host", prefix.Addr(), network)
	case prefix.Addr() == network.Addr():
		d.warn(d.line(field), field, "%s is the address of the network itself: choose the address of a host", prefix.Addr())
	}
}

// textLike matches numbers that are often meant as text: a postal code, a phone number, a version, a long identifier.
var textLike = regexp.MustCompile(`^(-?0\d+|\+\d+|[1-9]\d*\.\d+0|-?\d{19,})$`)

// lintNumber warns if an application would get other digits than the file has.
func (d *decoder) lintNumber(n *yaml.Node, field, read string) {
	if read != n.Value && textLike.MatchString(n.Value) {
		d.warn(n.Line, field, "%s is read as the number %s: quote it to keep it as text", n.Value, read)
	}
}
