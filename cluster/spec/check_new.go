package spec

import (
	"maps"
	"slices"

	"github.com/gendac/gendac/actors/plumbing/clients"
)

// CheckNew refuses what is unsafe, but valid because a cluster may have stored it. Former is the specification that s replaces, or nil. What
// former has already is let through, so that it holds up no other change. Both must be validated. The error is an *Error.
func (s *Spec) CheckNew(former *Spec) error {
	had := map[Error]bool{}
	if former != nil {
		for _, flaw := range former.flaws() {
			had[flaw] = true
		}
	}
	for _, flaw := range s.flaws() {
		if !had[flaw] {
			return &flaw
		}
	}
	return nil
}

func (s *Spec) flaws() (all []Error) {
	for _, name := range slices.Sorted(maps.Keys(s.Applications)) {
		a, field := s.Applications[name], join("applications", name)
		isEndSeen := a.cleansUp() || a.Probe != nil
		if starts := clients.Starts(a.Command); starts != "" && !isEndSeen && s.failsOver(name) {
			all = append(all, Error{Field: field + ".command", Value: starts, Problem: "its service outlives it, so two can be active at once: " +
				"give the application an on_stop that ends the service, such as [docker, rm, --force, NAME]"})
		}
		if p := a.Postgres; p != nil && p.Synchronous == nil && p.lowersCommit() {
			all = append(all, Error{
				Field: field + ".postgres.settings.synchronous_commit", Value: p.Settings["synchronous_commit"],
				Problem: "can let a failover lose acknowledged commits: set it to on or remote_apply, or write synchronous: false",
			})
		}
	}
	return all
}

// failsOver reports whether an application runs in a group whose units can go to another member.
func (s *Spec) failsOver(application string) bool {
	roster := s.roster()
	return slices.ContainsFunc(s.Groups, func(g Group) bool {
		rules := s.rules(roster, g)
		return !g.Pinned && (rules.Open || size(rules.Tiers) > 1) && slices.Contains(rules.Run, application)
	})
}
