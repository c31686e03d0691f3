package spec

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
)

// A roster finds the members that lists of candidates mean. Many groups have equal lists, so it looks each list up once.
type roster struct {
	members  map[string]Member
	all      []Tier              // members but witnesses, as equals
	ofType   map[string][]string // in the order of their names
	open     map[string]bool     // the types whose members come and go
	labels   map[string]bool     // that some member has
	capacity map[string]bool     // likewise
	groups   map[string]*Group
	found    map[string][]Tier   // by the text of the list
	united   map[[2]*Tier][]Tier // by the two lists, which are in found
	text     []byte              // of the list that is looked up
	defined  definitions         // nil: nobody has asked
	launched definitions         // likewise
}

func (s *Spec) roster() *roster {
	r := &roster{
		groups:  make(map[string]*Group, len(s.Groups)),
		members: s.Members, ofType: map[string][]string{}, labels: map[string]bool{}, capacity: map[string]bool{},
		found: map[string][]Tier{}, united: map[[2]*Tier][]Tier{},
	}
	r.open = map[string]bool{}
	for _, name := range s.OpenTypes() {
		r.open[name], r.ofType[name] = true, nil
	}
	var all Tier
	for _, name := range slices.Sorted(maps.Keys(s.Members)) {
		m := s.Members[name]
		if m.Witness {
			continue
		}
		all = append(all, name)
		if m.Type != "" {
			for _, ofType := range s.Types(m) {
				r.ofType[ofType] = append(r.ofType[ofType], name)
			}
		}
		for label := range m.Labels {
			r.labels[label] = true
		}
		for dimension := range m.Capacity {
			r.capacity[dimension] = true
		}
	}
	r.all = []Tier{all}
	for i := range s.Groups {
		r.groups[s.Groups[i].Name] = &s.Groups[i]
	}
	return r
}

// tiers returns the members that a list means, those of each tier in the order of their names. An empty list means all
// members but witnesses. Equal lists share one result, which nobody may change. The field of an error is a part of the list.
func (r *roster) tiers(list []Tier) ([]Tier, error) {
	if len(list) == 0 {
		return r.all, nil
	}
	r.text = r.text[:0]
	for _, tier := range list {
		r.text = binary.AppendUvarint(r.text, uint64(len(tier)))
		for _, name := range tier {
			r.text = append(binary.AppendUvarint(r.text, uint64(len(name))), name...)
		}
	}
	if tiers, known := r.found[string(r.text)]; known {
		return tiers, nil
	}
	tiers, seen := make([]Tier, len(list)), map[string]bool{}
	for i, tier := range list {
		if len(tier) == 0 {
			return nil, &Error{Field: fmt.Sprintf("[%d]", i), Problem: "an empty tier"}
		}
		for j, name := range tier {
			names, problem := r.lookUp(name, seen)
			if problem != "" {
				field := fmt.Sprintf("[%d]", i)
				if len(tier) > 1 {
					field += fmt.Sprintf("[%d]", j)
				}
				return nil, &Error{Field: field, Value: name, Problem: problem}
			}
			tiers[i] = append(tiers[i], names...)
		}
		slices.Sort(tiers[i])
	}
	r.found[string(r.text)] = tiers
	return tiers, nil
}

// lookUp returns the member of that name, or those of that type that were not seen.
func (r *roster) lookUp(name string, seen map[string]bool) (names []string, problem string) {
	m, isMember := r.members[name]
	ofType, isType := r.ofType[name]
	switch {
	case name == "":
		return nil, "the name is empty"
	case !isMember && !isType:
		return nil, "unknown member: it is not under members, and no member is of this type"
	case m.Witness:
		return nil, "is a witness, which runs nothing: take it out, or make it an ordinary member"
	case seen[name]:
		return nil, "duplicate slot: the member is a candidate of this group already"
	case isMember:
		ofType = []string{name}
	}
	for _, name := range ofType {
		if !seen[name] {
			seen[name] = true
			names = append(names, name)
		}
	}
	if r.open[name] {
		seen[name] = true
	} else if len(names) == 0 {
		return nil, "adds nobody: all members of this type are candidates of this group already"
	}
	return names, ""
}

// union returns the tiers of on, and below them the members of more that on has not.
func (r *roster) union(on, more []Tier) []Tier {
	if len(more) == 0 || &on[0] == &more[0] {
		return on
	}
	lists := [2]*Tier{&on[0], &more[0]}
	if tiers, known := r.united[lists]; known {
		return tiers
	}
	seen := map[string]bool{}
	for _, tier := range on {
		for _, name := range tier {
			seen[name] = true
		}
	}
	tiers := slices.Clip(on)
	for _, tier := range more {
		if rest := slices.DeleteFunc(slices.Clone(tier), func(name string) bool { return seen[name] }); len(rest) > 0 {
			tiers = append(tiers, rest)
		}
	}
	r.united[lists] = tiers
	return tiers
}

// size is how many members the tiers have.
func size(tiers []Tier) int {
	n := 0
	for _, tier := range tiers {
		n += len(tier)
	}
	return n
}
