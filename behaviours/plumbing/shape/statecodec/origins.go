package statecodec

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// The unknown fields of a list's element have to follow that element, but JSON gives it no identity. The rules:
//
//  1. If every element has a field ID of its own, that decides alone.
//  2. Otherwise an element is recognised if it is unchanged.
//  3. Or if it is edited in place: it is in the same gap between unchanged elements, and has the same label, which no other changed
//     element has. The label is all that may name it: its first field, its texts and its ids.
//  4. Any other element is removed or new. If a new one might be the edit of a removed one that has unknown fields, the list is refused:
//     one guess would lose those fields, and the other would give them to a stranger. So is a list that loses some of several
//     elements which differ only in unknown fields.

// none is the origin of a new element.
const none = -1

// A matching says which element of a list has become which.
type matching struct {
	stored, before, now []json.RawMessage
	origin              []int  // for each of now, its index in before
	taken               []bool // for each of before
}

// origins returns for each element of now its index in before. Stored has the elements of before with their unknown fields.
func origins(stored, before, now []json.RawMessage) ([]int, error) {
	m := matching{stored: stored, before: before, now: now, origin: slices.Repeat([]int{none}, len(now)), taken: make([]bool, len(before))}
	if m.matchByID() {
		return m.origin, nil
	}
	doubtful := m.matchUnchanged()
	if doubtful == none {
		doubtful = m.matchEdited()
	}
	if doubtful != none {
		return nil, fmt.Errorf("[%d] has the stored field %.40q, which this program does not know, and the change does not show which element "+
			"keeps it", doubtful, m.unknownField(doubtful))
	}
	return m.origin, nil
}

func (m *matching) pair(i, j int) { m.origin[j], m.taken[i] = i, true }

// matchByID returns false if the elements have no IDs.
func (m *matching) matchByID() bool {
	before := placesByID(m.before)
	if before == nil {
		return false
	}
	now := placesByID(m.now)
	for id, j := range now {
		if i, has := before[id]; has {
			m.pair(i, j)
		}
	}
	return now != nil
}

// placesByID returns nil unless each element has another ID.
func placesByID(list []json.RawMessage) map[string]int {
	places := map[string]int{}
	for i, element := range list {
		fields := objectOf(element)
		name, has := fields.find("ID")
		if _, isTaken := places[string(fields[name])]; !has || isTaken {
			return nil
		}
		places[string(fields[name])] = i
	}
	return places
}

// matchUnchanged pairs equal elements in their order. It returns an element whose unknown fields are in doubt, or none.
func (m *matching) matchUnchanged() (doubtful int) {
	equal := map[string][]int{}
	for i, element := range m.before {
		equal[string(element)] = append(equal[string(element)], i)
	}
	kept := map[string]int{}
	for j, element := range m.now {
		if places, n := equal[string(element)], kept[string(element)]; n < len(places) {
			m.pair(places[n], j)
			kept[string(element)]++
		}
	}
	for i, element := range m.before {
		places, n := equal[string(element)], kept[string(element)]
		if n == 0 || n == len(places) || bytes.Equal(m.stored[i], m.stored[places[0]]) {
			continue
		}
		for _, twin := range []int{i, places[0]} {
			if m.unknownField(twin) != "" {
				return twin
			}
		}
	}
	return none
}

// A changed element is in one of the two lists only.
type changed struct {
	place  int
	gap    int // the index in before of the unchanged element in front of it, or none
	label  string
	fields object
}

func changedAt(list []json.RawMessage, place, gap int) changed {
	fields := objectOf(list[place])
	return changed{place: place, gap: gap, label: labelOf(fields, firstName(list[place])), fields: fields}
}

func (m *matching) changedElements() (gone, come []changed) {
	gap := none
	for i, isTaken := range m.taken {
		if isTaken {
			gap = i
		} else {
			gone = append(gone, changedAt(m.before, i, gap))
		}
	}
	gap = none
	for j, i := range m.origin {
		if i != none {
			gap = i
		} else {
			come = append(come, changedAt(m.now, j, gap))
		}
	}
	return gone, come
}

// matchEdited pairs the elements that are edited in place. It returns an element whose unknown fields are in doubt, or none.
func (m *matching) matchEdited() (doubtful int) {
	gone, come := m.changedElements()
	goneByLabel, comeByLabel := byLabel(gone), byLabel(come)
	newTraits := map[trait]bool{}
	for _, c := range come {
		was := goneByLabel[c.label]
		if len(was) == 1 && len(comeByLabel[c.label]) == 1 && was[0].gap == c.gap {
			m.pair(was[0].place, c.place)
			continue
		}
		for _, t := range c.traits() {
			newTraits[t] = true
		}
	}
	isNew := func(t trait) bool { return newTraits[t] }
	for _, c := range gone {
		if !m.taken[c.place] && slices.ContainsFunc(c.traits(), isNew) && m.unknownField(c.place) != "" {
			return c.place
		}
	}
	return m.shifted(comeByLabel, goneByLabel)
}

// shifted returns an unchanged element with unknown fields that may only seem so, because it has moved and a new element with its label
// has appeared: [1, 2] also becomes [2, 3] if both are raised.
func (m *matching) shifted(come, gone map[string][]changed) int {
	for j, i := range m.origin {
		if i == none || i == j || len(come) == 0 {
			continue
		}
		label := changedAt(m.before, i, none).label
		isInDoubt := slices.ContainsFunc(come[label], func(c changed) bool { return m.origin[c.place] == none }) && len(gone[label]) > 0
		if isInDoubt && m.unknownField(i) != "" {
			return i
		}
	}
	return none
}

func byLabel(elements []changed) map[string][]changed {
	labelled := map[string][]changed{}
	for _, c := range elements {
		labelled[c.label] = append(labelled[c.label], c)
	}
	return labelled
}

// A trait is something that an element may have in common with its edit.
type trait struct {
	gap         int
	name, value string
}

// traits are the label, wherever the element is, and within its gap each of its fields. An element of one field has only its gap.
func (c changed) traits() []trait {
	const anywhere = none - 1
	traits := []trait{{gap: anywhere, value: c.label}}
	if len(c.fields) < 2 {
		return append(traits, trait{gap: c.gap})
	}
	for name, value := range c.fields {
		traits = append(traits, trait{gap: c.gap, name: name, value: string(value)})
	}
	return traits
}

func labelOf(fields object, first string) string {
	var label strings.Builder
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		isText := bytes.HasPrefix(fields[name], []byte(`"`))
		isID := strings.EqualFold(name, "ID") || strings.HasSuffix(name, "ID") || strings.HasSuffix(name, "Id") || strings.HasSuffix(name, "_id")
		if name == first || isText || isID {
			fmt.Fprintf(&label, "%q:%s,", name, fields[name])
		}
	}
	return label.String()
}

// firstName returns the name of an object's first field; empty for anything else.
func firstName(element []byte) string {
	d := json.NewDecoder(bytes.NewReader(element))
	if open, err := d.Token(); err != nil || open != json.Delim('{') {
		return ""
	}
	token, _ := d.Token()
	name, _ := token.(string)
	return name
}

func (m *matching) unknownField(i int) string { return unknownField(m.stored[i], m.before[i]) }

// unknownField returns the name of a field, at any depth, that only stored has. One with a zero value does not count, because a program
// that knows it reads the same without it.
func unknownField(stored, known []byte) string {
	fields, knownFields := objectOf(stored), objectOf(known)
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		name, isKnown := knownFields.find(key)
		if !isKnown && !isZero(fields[key]) {
			return key
		}
		if below := unknownField(fields[key], knownFields[name]); isKnown && below != "" {
			return below
		}
	}
	elements, knownElements := listOf(stored), listOf(known)
	for i := range min(len(elements), len(knownElements)) {
		if below := unknownField(elements[i], knownElements[i]); below != "" {
			return below
		}
	}
	return ""
}

func isZero(value []byte) bool {
	return slices.Contains([]string{"null", "false", "0", `""`, "[]", "{}"}, string(bytes.TrimSpace(value)))
}
