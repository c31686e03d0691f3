package spec

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
)

// A Config is an application's configuration, by key. Its values are anything that JSON can hold. Validate converts values made in
// Go, such as a []string, to the form that decoding gives them.
type Config map[string]any

// maxConfig is how many bytes the configuration of an application may have as JSON. A process gets it as one variable, which the
// kernel lets have 128 KiB.
const maxConfig = 64 << 10

// UnmarshalJSON reads whole numbers exactly.
func (c *Config) UnmarshalJSON(text []byte) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	var read map[string]any
	if err := d.Decode(&read); err != nil {
		return err
	}
	for key, value := range read {
		read[key] = plain(value)
	}
	*c = read
	return nil
}

// plain replaces the numbers of a decoded value by the Go values that they are.
func plain(value any) any {
	switch v := value.(type) {
	case json.Number:
		if n, err := strconv.ParseInt(v.String(), 10, 64); err == nil {
			return n
		}
		if n, err := strconv.ParseUint(v.String(), 10, 64); err == nil {
			return n
		}
		f, err := v.Float64()
		if n := int64(f); err == nil && float64(n) == f && max(n, -n) < 1<<53 {
			return n // 1.0 is written as 1
		}
		return f
	case []any:
		for i := range v {
			v[i] = plain(v[i])
		}
	case map[string]any:
		for key := range v {
			v[key] = plain(v[key])
		}
	}
	return value
}

// check brings a configuration into the form that is read back, and refuses what an application could not be told.
func (c *Config) check(field string) error {
	if len(*c) == 0 {
		*c = nil
		return nil
	}
	text, err := json.Marshal(*c)
	if err == nil {
		err = c.UnmarshalJSON(text)
	}
	if err != nil {
		return &Error{Field: field, Problem: "cannot be written as JSON: " + strings.TrimPrefix(err.Error(), "json: ")}
	}
	if len(text) > maxConfig {
		return &Error{Field: field, Problem: fmt.Sprintf("has %d bytes as JSON, and may have %d: store what is large where the application can read it", len(text), maxConfig)}
	}
	if _, unknown := substitute(string(text), map[string]string{"unit": "", "copy": "", "member": ""}); unknown != "" {
		return &Error{Field: field, Value: unknown, Problem: "is none of ${unit}, ${copy} and ${member}: write $$ for a dollar"}
	}
	return nil
}

// over returns the text of a configuration whose keys another one has changed; empty if there is none.
func (c Config) over(own Config) string {
	if len(c)+len(own) == 0 {
		return ""
	}
	all := make(Config, len(c)+len(own))
	maps.Copy(all, c)
	maps.Copy(all, own)
	text, err := json.Marshal(all)
	if err != nil {
		panic(fmt.Sprintf("spec: a configuration does not encode: %v", err)) // check has done it before
	}
	return string(text)
}

// ConfigOf returns the configuration of one of a unit's applications on a member, as a JSON object. It is empty if there is none.
func (u Unit) ConfigOf(application, member string) string {
	text, _ := substitute(u.Config[application], map[string]string{"unit": u.Name.String(), "copy": u.Name.Copy, "member": member})
	return text
}

// substitute replaces each ${name}, and $$ by a dollar. Names need no quoting in JSON. It returns the first that is unknown.
func substitute(text string, values map[string]string) (told, unknown string) {
	if !strings.Contains(text, "$") {
		return text, ""
	}
	var b strings.Builder
	for {
		before, after, found := strings.Cut(text, "$")
		b.WriteString(before)
		if !found {
			return b.String(), unknown
		}
		text = after
		name, rest, closed := strings.Cut(strings.TrimPrefix(after, "{"), "}")
		value, known := values[name]
		switch {
		case strings.HasPrefix(after, "$"):
			text = after[1:]
			b.WriteByte('$')
		case !strings.HasPrefix(after, "{"):
			b.WriteByte('$')
		case closed && known:
			text = rest
			b.WriteString(value)
		case unknown == "":
			unknown, _, _ = strings.Cut("${"+name, `"`)
			if closed && unknown == "${"+name {
				unknown += "}"
			}
		}
	}
}

// configs checks what the group tells applications, each of which it has to run.
func (c *groupCheck) configs(g *Group) error {
	if len(g.Config) == 0 {
		g.Config = nil
		return nil
	}
	run := c.resolve(g.Run)
	checked := make(map[string]Config, len(g.Config)) // the group may be another's that is not to change
	for _, name := range slices.Sorted(maps.Keys(g.Config)) {
		if !slices.Contains(run, name) {
			return &Error{Field: join("config", name), Problem: "the group runs no application of this name: name the application, and under it its keys"}
		}
		own := g.Config[name]
		if err := own.check(join("config", name)); err != nil {
			return err
		}
		if err := c.Applications[name].checkParameters(join("config", name), own); err != nil {
			return err
		}
		if text := c.Applications[name].Config.over(own); len(text) > maxConfig {
			return &Error{Field: join("config", name), Problem: fmt.Sprintf("has %d bytes as JSON with that of the application, and may have %d", len(text), maxConfig)}
		}
		checked[name] = own
	}
	g.Config = checked
	return nil
}

// configsOf are the texts of what the applications of a validated group are told, without those that are told nothing.
func (s *Spec) configsOf(g Group, run []string) map[string]string {
	var texts map[string]string
	for _, name := range run {
		if text := s.Applications[name].Config.over(g.Config[name]); text != "" {
			if texts == nil {
				texts = map[string]string{}
			}
			texts[name] = text
		}
	}
	return texts
}

// value reads what may be anything: a part of a configuration.
func (d *decoder) value(n *yaml.Node, field string, at *any) error {
	if n.Kind == yaml.MappingNode {
		inner := map[string]any{}
		*at = inner
		return d.entries(n, field, func(key, value *yaml.Node) error {
			d.lintEntry(key, value, field)
			var item any
			err := d.decode(value, join(field, key.Value), reflect.ValueOf(&item).Elem())
			inner[key.Value] = item
			return err
		})
	}
	if n.Kind == yaml.SequenceNode {
		list := []any{}
		err := d.list(n, field, reflect.ValueOf(&list).Elem())
		*at = list
		return err
	}
	switch n.ShortTag() {
	case "!!bool", "!!int", "!!float":
		if err := n.Decode(at); err != nil {
			return d.fail(n, field, n.Value, "not a number")
		}
		read, err := json.Marshal(*at)
		if err != nil {
			return d.fail(n, field, n.Value, "no number that JSON can say")
		}
		d.lintNumber(n, field, string(read))
	default:
		*at = n.Value
	}
	return nil
}
