package spec

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"
)

const (
	defaultOpenMax     = 100
	maxOpenMax         = 10_000
	defaultOpenForgets = Duration(time.Minute)
)

// A MemberType says how the members of one type come and go.
type MemberType struct {
	// Open admits any process of this type, under a name of its own.
	Open bool `yaml:"open,omitempty" json:"open,omitempty"`
	// Votes makes the members of this open type the servers: only they found the cluster and vote, and they keep their votes through a stop.
	Votes bool `yaml:"votes,omitempty" json:"votes,omitempty"`
	// Thin keeps the admitted members of this open type outside Raft: they hold no replica of the dictionary, and follow only what they need.
	Thin bool `yaml:"thin,omitempty" json:"thin,omitempty"`
	// Max is how many members are admitted at most; 100. Named members of the type do not count.
	Max int `yaml:"max,omitempty" json:"max,omitempty"`
	// ForgetAfter is how long an admitted member may be lost before it is forgotten; 1m.
	ForgetAfter Duration `yaml:"forget_after,omitempty" json:"forget_after,omitempty"`
}

// Limit is Max, or its default.
func (t MemberType) Limit() int { return cmp.Or(t.Max, defaultOpenMax) }

// Forgets is ForgetAfter, or its default.
func (t MemberType) Forgets() Duration { return cmp.Or(t.ForgetAfter, defaultOpenForgets) }

// OpenTypes returns the names of the open member types, sorted.
func (s *Spec) OpenTypes() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.MemberTypes)), func(name string) bool { return !s.MemberTypes[name].Open })
}

// Nameless reports whether the specification names no member. Admitted members of the VotingTypes vote then.
func (s *Spec) Nameless() bool {
	for _, m := range s.Members {
		if !m.Admitted {
			return false
		}
	}
	return true
}

// With returns the effective specification: a validated s, with the admitted members beside the named ones. It leaves out a member that
// Admits would refuse for its name or type. The result shares everything but Members with s. Its JSON, YAML and Digest are those of s.
func (s *Spec) With(admitted map[string]Member) *Spec {
	effective := *s
	effective.Members = make(map[string]Member, len(s.Members)+len(admitted))
	for name, m := range s.Members {
		if !m.Admitted {
			effective.Members[name] = m
		}
	}
	types := s.typeNames()
	for name, m := range admitted {
		_, named := effective.Members[name]
		if s.MemberTypes[m.Type].Open && !named && !types[name] {
			m.Admitted = true
			effective.Members[name] = m
		}
	}
	return &effective
}

// Declared returns the specification as the user wrote it, without admitted members. The result may be s itself.
func (s *Spec) Declared() *Spec {
	if s == nil {
		return nil
	}
	for _, m := range s.Members {
		if m.Admitted {
			return s.With(nil)
		}
	}
	return s
}

// typeNames are the types that the user has written, which no member may be called.
func (s *Spec) typeNames() map[string]bool {
	names := map[string]bool{}
	for name := range s.MemberTypes {
		names[name] = true
	}
	for _, m := range s.Members {
		if m.Type != "" && !m.Admitted {
			names[m.Type] = true
		}
	}
	return names
}

// Admits returns an *Error if a process may not ask for admission under a name and with that description. It does not count members.
func (s *Spec) Admits(name string, m Member) error {
	if err := checkName("name", name); err != nil {
		return err
	}
	switch other, taken := s.Members[name]; {
	case !s.MemberTypes[m.Type].Open:
		return &Error{Field: "type", Value: m.Type, Problem: fmt.Sprintf("is no open type of cluster %s, which has %q", s.Cluster, s.OpenTypes())}
	case taken && !other.Admitted:
		return &Error{Field: "name", Value: name, Problem: "is the name of a member of the specification: choose another"}
	case s.typeNames()[name]:
		return &Error{Field: "name", Value: name, Problem: "is the name of a type: choose another"}
	case m.Witness:
		return &Error{Field: "witness", Value: "true", Problem: "only a named member can be a witness"}
	}
	return cmp.Or(s.checkFurtherTypes(m), s.checkKind("member", m))
}

// FrontEnd reports whether no group uses an open type. Its members run nothing, and only call.
func (s *Spec) FrontEnd(openType string) bool {
	uses := func(tier Tier) bool { return slices.Contains(tier, openType) }
	for _, g := range s.Groups {
		everywhere := len(g.On) == 0 && g.AtStandby+g.AtSpares == ""
		if everywhere || slices.ContainsFunc(g.On, uses) || slices.ContainsFunc(g.StandbyOn, uses) {
			return false
		}
	}
	return s.MemberTypes[openType].Open
}

// VotingTypes returns the open types whose members may vote. That is the ServerType, if it has members. Otherwise there are none beside named
// members, and front ends count only if there is no other type.
func (s *Spec) VotingTypes() []string {
	if s.HasServers() {
		return []string{s.ServerType()}
	}
	if !s.Nameless() {
		return nil
	}
	replicas := slices.DeleteFunc(s.OpenTypes(), func(name string) bool { return s.MemberTypes[name].Thin })
	if working := slices.DeleteFunc(slices.Clone(replicas), s.FrontEnd); len(working) > 0 {
		return working
	}
	return replicas
}

// FailureDomains returns the labels of which each value stands for members that may be lost together, as far as some member has them:
// region, zone and rack, their names in Kubernetes, and then those that groups name under spread.
func (s *Spec) FailureDomains() []string {
	labels := slices.Clone(wellKnownDomains)
	for _, g := range s.Groups {
		if g.Spread != "" && !slices.Contains(labels, g.Spread) {
			labels = append(labels, g.Spread)
		}
	}
	return slices.DeleteFunc(labels, func(label string) bool {
		for _, m := range s.Members {
			if m.Labels[label] != "" {
				return false
			}
		}
		return true
	})
}

func (s *Spec) checkMemberTypes() error {
	if err := s.checkServerType(); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(s.MemberTypes)) {
		field, t := join("member_types", name), s.MemberTypes[name]
		if err := checkName(field, name); err != nil {
			return err
		}
		if _, clash := s.Members[name]; clash {
			return &Error{Field: field, Problem: "a member has this name: rename one of them"}
		}
		if err := s.checkThin(field, t); err != nil {
			return err
		}
		if !t.Open && t != (MemberType{}) {
			return &Error{Field: field + ".open", Value: "false", Problem: "max and forget_after are for an open type: say open: true, or leave them out"}
		}
		if t.Max < 0 || t.Max > maxOpenMax {
			return &Error{Field: field + ".max", Value: strconv.Itoa(t.Max), Problem: fmt.Sprintf("want 1 to %d", maxOpenMax)}
		}
		if err := checkDuration(field+".forget_after", t.ForgetAfter); err != nil {
			return err
		}
		if least := 4 * s.Timing.Election; t.ForgetAfter != 0 && t.ForgetAfter < least {
			return &Error{Field: field + ".forget_after", Value: t.ForgetAfter.String(), Problem: fmt.Sprintf("must be at least four times timing.election, so %s", least)}
		}
	}
	return nil
}

// grows reports whether a list of candidates has an open type. An empty list has all types.
func (r *roster) grows(list []Tier) bool {
	if len(list) == 0 {
		return len(r.open) > 0
	}
	return slices.ContainsFunc(slices.Concat(list...), func(name string) bool { return r.open[name] })
}

// onOpenType reports whether admitted members are candidates for some place of a group.
func (r *roster) onOpenType(g *Group) bool {
	if other := r.groups[g.AtStandby+g.AtSpares]; other != nil { // one of the two names is empty
		g = other
	}
	return r.grows(g.On) || (len(g.StandbyOn) > 0 && r.grows(g.StandbyOn))
}
