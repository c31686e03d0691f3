package spec

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// ServerType returns the name of the member type that has Votes; nothing if there is none. Its members are the servers.
func (s *Spec) ServerType() string {
	for name, t := range s.MemberTypes {
		if t.Votes {
			return name
		}
	}
	return ""
}

// HasServers reports whether the ServerType has a member. Until it has, those vote who would without it, so that a running cluster can be
// given servers.
func (s *Spec) HasServers() bool {
	if serverType := s.ServerType(); serverType != "" {
		for _, m := range s.Members {
			if m.Type == serverType {
				return true
			}
		}
	}
	return false
}

const typeLabelPrefix = "gendac.type/"

// TypeLabel returns the name of the label with which a server also runs the groups of another open type. Its value is "true". The flag
// --type server,bill sets it. In all else, such as its vote, its certificate and the type's Max, the member remains a server.
func TypeLabel(openType string) string { return typeLabelPrefix + openType }

// furtherTypes returns the types of a member's TypeLabels, sorted.
func (m Member) furtherTypes() (types []string) {
	for label := range m.Labels {
		if name, is := strings.CutPrefix(label, typeLabelPrefix); is {
			types = append(types, name)
		}
	}
	slices.Sort(types)
	return types
}

// Types returns the types whose groups a member runs: its own, and those that a server has a TypeLabel for.
func (s *Spec) Types(m Member) []string {
	types := []string{m.Type}
	if s.MemberTypes[m.Type].Votes {
		for _, name := range m.furtherTypes() {
			if s.MemberTypes[name].Open && name != m.Type {
				types = append(types, name)
			}
		}
	}
	return types
}

// checkFurtherTypes refuses a TypeLabel that would have no effect.
func (s *Spec) checkFurtherTypes(m Member) error {
	for _, name := range m.furtherTypes() {
		switch value := m.Type + "," + name; {
		case !s.MemberTypes[m.Type].Votes:
			return &Error{Field: "type", Value: value, Problem: "only a server can take a further type, and the servers' type comes first"}
		case !s.MemberTypes[name].Open:
			return &Error{Field: "type", Value: value, Problem: fmt.Sprintf("%s is no open type of cluster %s, which has %q", name, s.Cluster, s.OpenTypes())}
		}
	}
	return nil
}

func (s *Spec) checkServerType() error {
	first := ""
	for _, name := range slices.Sorted(maps.Keys(s.MemberTypes)) {
		field := join("member_types", name) + ".votes"
		switch t := s.MemberTypes[name]; {
		case !t.Votes:
		case !t.Open:
			return &Error{Field: field, Value: "true", Problem: "is for an open type: say open: true"}
		case first != "":
			return &Error{Field: field, Value: "true", Problem: "only one type votes, and " + first + " does"}
		default:
			first = name
		}
	}
	return nil
}
