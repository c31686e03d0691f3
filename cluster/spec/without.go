package spec

import (
	"fmt"
	"slices"
)

// Without returns the specification without a member: neither the members nor the candidates of a group have it. The error is an *Error if
// there is no such member, or if a group has no other candidate. The rest is for Validate.
func (s *Spec) Without(member string) (*Spec, error) {
	next, err := ParseJSON(s.JSON())
	if err != nil {
		return nil, err
	}
	if _, has := next.Members[member]; !has && len(s.OpenTypes()) > 0 {
		return nil, &Error{Field: "members." + member, Problem: "there is no such named member; to remove an admitted one, stop it (a stopped server keeps its vote until forget_after)"}
	} else if !has {
		return nil, &Error{Field: "members." + member, Problem: "there is no such member"}
	}
	delete(next.Members, member)
	next.Electorate.Expect = min(next.Electorate.Expect, len(next.Members))
	for i := range next.Groups {
		if err := next.Groups[i].forget(member); err != nil {
			return nil, err
		}
	}
	return next, nil
}

// forget takes a member out of the lists of a group. One that would be empty after that would mean all members.
func (g *Group) forget(member string) error {
	left := func(field string, names []string) ([]string, error) {
		if slices.Equal(names, []string{member}) {
			return nil, &Error{Field: fmt.Sprintf("groups.%s.%s", g.Name, field), Problem: fmt.Sprintf("%s is the only candidate: name another one first, or remove the group", member)}
		}
		return slices.DeleteFunc(names, func(name string) bool { return name == member }), nil
	}
	var err error
	if g.Members, err = left("members", g.Members); err != nil {
		return err
	}
	for field, tiers := range map[string]*[]Tier{"on": &g.On, "standby_on": &g.StandbyOn} {
		if _, err := left(field, slices.Concat(*tiers...)); err != nil {
			return err
		}
		for i, tier := range *tiers {
			(*tiers)[i] = slices.DeleteFunc(tier, func(name string) bool { return name == member })
		}
		*tiers = slices.DeleteFunc(*tiers, func(tier Tier) bool { return len(tier) == 0 })
	}
	return nil
}
