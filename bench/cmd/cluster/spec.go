package main

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A mix is a way to place units: one group with one application of the same name.
type mix struct {
	group  func(app string, members []string) spec.Group
	spread bool // every member is active for its share
}

// mixEach is the mix that has one unit for each member. The others have as many as they are told.
const mixEach = "each"

// mixPair is the mix that ranks the members.
const mixPair = "pair"

// mixes are all of them, by their names on the command line.
var mixes = map[string]mix{
	"partition": {spread: true, group: func(app string, _ []string) spec.Group { // one active, one standby, on any members
		return spec.Group{Run: []string{app}, Standby: 1}
	}},
	"pool": {spread: true, group: func(app string, _ []string) spec.Group { // one active on any member, no standby
		return spec.Group{Run: []string{app}}
	}},
	mixPair: {group: func(app string, members []string) spec.Group { // the first member has all, and takes them back when it returns
		packed := false
		return spec.Group{Members: members, Packed: &packed, Pair: &spec.Pair{Active: []string{app}}}
	}},
	mixEach: {spread: true, group: func(app string, _ []string) spec.Group { // waits for its member when that is lost
		return spec.Group{EachMember: []string{app}}
	}},
}

// shared says whether each member is to be active for as many units as any other, but for one of each mix.
func shared(mix []string) bool {
	return !slices.ContainsFunc(mix, func(name string) bool { return !mixes[name].spread })
}

// copiesOf shares so many units out among mixes.
func copiesOf(units, members int, mix []string) ([]int, error) {
	copies, others := make([]int, len(mix)), len(mix)
	for i, name := range mix {
		if name == mixEach {
			copies[i] = members
			units, others = units-members, others-1
		}
	}
	if units < others || others == 0 && units != 0 {
		return nil, fmt.Errorf("too few or too many units for -mix: %s has one for each member, and any other at least one", mixEach)
	}
	for i, name := range mix {
		if name != mixEach {
			copies[i] = units / others
			units, others = units-copies[i], others-1
		}
	}
	return copies, nil
}

// specOf is a cluster with a group for each mix.
func specOf(addrs map[string]string, members []string, units int, mix []string, failover string) (*spec.Spec, error) {
	copies, err := copiesOf(units, len(members), mix)
	if err != nil {
		return nil, err
	}
	s := &spec.Spec{Cluster: "bench", TrustRefusals: true, Members: map[string]spec.Member{}, Applications: map[string]spec.Application{}}
	for _, name := range members {
		s.Members[name] = spec.Member{Addr: addrs[name]}
	}
	for i, name := range mix {
		g := mixes[name].group(name, members)
		if g.Name = name; name != mixEach {
			g.Copies = copies[i]
		}
		s.Groups = append(s.Groups, g)
		s.Applications[name] = spec.Application{Failover: spec.Failover(failover)}
	}
	return s, s.Validate()
}

// A numbering gives each unit of a specification its place there, from 0. It needs no table of them.
type numbering struct {
	first   map[string]int // by group
	members []string       // in order, as the units of a group with one for each member are
}

// numberingOf also takes the members that run units and that the specification does not name.
func numberingOf(s *spec.Spec, admitted ...string) numbering {
	n, next := numbering{first: map[string]int{}, members: slices.Clone(admitted)}, 0
	for name := range s.Members {
		n.members = append(n.members, name)
	}
	slices.Sort(n.members)
	for _, g := range s.Groups {
		n.first[g.Name] = next
		if g.Pinned {
			next += len(n.members)
		} else {
			next += g.Copies
		}
	}
	return n
}

// of returns the number of the unit that an instance belongs to.
func (n numbering) of(instance string) (uint32, error) {
	var i model.Instance
	if err := i.UnmarshalText([]byte(instance)); err != nil {
		return 0, err
	}
	first := n.first[i.Unit.Group]
	if i.Unit.Copy == "" {
		return uint32(first), nil
	}
	if member := slices.Index(n.members, i.Unit.Copy); member >= 0 {
		return uint32(first + member), nil
	}
	number, err := strconv.Atoi(i.Unit.Copy)
	if err != nil {
		return 0, fmt.Errorf("%s: neither a number nor a member: %w", instance, err)
	}
	return uint32(first + number - 1), nil
}
