package spec

import (
	"maps"
	"slices"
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
