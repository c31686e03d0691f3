package spec

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// A Change is one difference between two specifications.
type Change struct {
	Kind  string `json:"kind"`            // cluster, timing, electorate, member, application, role, group; or trust_refusals
	Name  string `json:"name,omitempty"`  // of the member, application, role or group
	Field string `json:"field,omitempty"` // as it is written in YAML; empty: the whole was added or removed
	From  string `json:"from,omitempty"`
	To    string `json:"to,omitempty"`   // both as JSON; empty: it was not there, or is there no more
	Like  string `json:"like,omitempty"` // for an added group: a removed one with the same content, which suggests a rename
}

// Added reports whether the whole member, application, role or group is new.
func (c Change) Added() bool { return c.Field == "" && c.From == "" }

// Removed reports whether the whole member, application, role or group is gone.
func (c Change) Removed() bool { return c.Field == "" && c.To == "" }

// String is the change in words: "group till: copies: 3 -> 2".
func (c Change) String() string {
	what := c.Kind
	if c.Name != "" {
		what += " " + c.Name
	}
	switch {
	case c.Like != "":
		return fmt.Sprintf("%s: added, and looks like %s with another name", what, c.Like)
	case c.Added():
		return what + ": added"
	case c.Removed():
		return what + ": removed"
	case c.From == "":
		return fmt.Sprintf("%s: %s: %s", what, c.Field, c.To)
	case c.To == "":
		return fmt.Sprintf("%s: %s: %s -> not there", what, c.Field, c.From)
	default:
		return fmt.Sprintf("%s: %s: %s -> %s", what, c.Field, c.From, c.To)
	}
}

// tree is what a specification says, part by part: a kind, a name, the fields.
type tree map[string]map[string]map[string]any

// Compare returns the differences between two validated specifications, sorted by kind and name. It ignores the order of the groups.
// It costs time in the size of both.
func Compare(from, to *Spec) []Change {
	was, is := from.tree(), to.tree()
	var changes []Change
	for _, kind := range []string{"cluster", "timing", "electorate", "trust_refusals", "member", "application", "role", "group"} {
		for _, name := range either(was[kind], is[kind]) {
			a, before := was[kind][name]
			b, after := is[kind][name]
			switch {
			case before && after:
				changes = append(changes, compareFields(kind, name, a, b)...)
			case before:
				changes = append(changes, Change{Kind: kind, Name: name, From: text(a)})
			default:
				changes = append(changes, Change{Kind: kind, Name: name, To: text(b)})
			}
		}
	}
	return renamed(changes)
}

// tree is made from the JSON of a specification, so it has every field. Those without a kind of their own belong to the cluster.
func (s *Spec) tree() tree {
	var all map[string]any
	d := json.NewDecoder(bytes.NewReader(s.JSON()))
	d.UseNumber() // a float64 would make large numbers equal
	if err := d.Decode(&all); err != nil {
		panic(fmt.Sprintf("spec: it does not read what it has written: %v", err))
	}
	t := tree{"cluster": {"": {}}, "trust_refusals": {"": {"value": false}}, "member": {}, "application": {}, "role": {}, "group": {}}
	for field, value := range all {
		fields, _ := value.(map[string]any)
		switch field {
		case "cluster":
			t["cluster"][""]["name"] = value
		case "trust_refusals":
			t[field][""]["value"] = value
		case "timing", "electorate":
			t[field] = map[string]map[string]any{"": fields}
		case "members", "applications":
			for name, one := range fields {
				t[strings.TrimSuffix(field, "s")][name] = one.(map[string]any)
			}
		case "roles":
			for name, applications := range fields {
				t["role"][name] = map[string]any{"applications": applications}
			}
		case "groups":
			for i, one := range value.([]any) {
				g := one.(map[string]any)
				delete(g, "name")
				t["group"][s.Groups[i].Name] = g
			}
		default:
			t["cluster"][""][field] = value
		}
	}
	return t
}

func compareFields(kind, name string, was, is map[string]any) (changes []Change) {
	for _, field := range either(was, is) {
		if a, b := was[field], is[field]; !reflect.DeepEqual(a, b) {
			changes = append(changes, Change{Kind: kind, Name: name, Field: field, From: text(a), To: text(b)})
		}
	}
	return changes
}

// either returns the names of both, in order.
func either[V any](a, b map[string]V) []string {
	names := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(names)
	return slices.Compact(names)
}

// text is a value as JSON; nothing if there is none.
func text(v any) string {
	if v == nil {
		return ""
	}
	written, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("spec: %T does not encode: %v", v, err))
	}
	return string(written)
}

// renamed finds for each added group a removed one that says the same, each once.
func renamed(changes []Change) []Change {
	gone := map[string][]string{}
	for _, c := range changes {
		if c.Kind == "group" && c.Removed() {
			gone[c.From] = append(gone[c.From], c.Name)
		}
	}
	for i, c := range changes {
		if like := gone[c.To]; c.Kind == "group" && c.Added() && len(like) > 0 {
			changes[i].Like, gone[c.To] = like[0], like[1:]
		}
	}
	return changes
}
