package statecodec

import (
	"bytes"
	"encoding/json"
	"maps"
)

// merge carries over to now what stored has and before lacks. All three are JSON: stored is the record, before is what the program made
// of it, and now is what the program has made of that since. If nothing was carried over, the result is now.
func merge(stored, before, now []byte) (merged []byte, carried bool) {
	if len(stored) == 0 || isNull(stored) || bytes.Equal(stored, before) {
		return now, false
	}
	if s, n := objectOf(stored), objectOf(now); s != nil && n != nil && !isNull(before) {
		merged, carried = mergeObjects(s, objectOf(before), n)
	} else if s, b, n := listOf(stored), listOf(before), listOf(now); len(s) > 0 && len(s) == len(b) && n != nil {
		merged, carried = mergeLists(s, b, n)
	} else if bytes.Equal(before, now) { // such as a case of a oneof that the program does not know
		merged, carried = stored, true
	}
	if !carried {
		return now, false
	}
	return merged, true
}

func listOf(data []byte) (list []json.RawMessage) {
	if !bytes.HasPrefix(bytes.TrimSpace(data), []byte("[")) || json.Unmarshal(data, &list) != nil {
		return nil
	}
	return list
}

func mergeObjects(stored, before, now object) (merged []byte, carried bool) {
	unknown := object{}
	for key, value := range stored {
		name, known := before.find(key)
		if !known {
			name, known = now.find(key)
		}
		if !known {
			unknown[key], carried = value, true
			continue
		}
		if changed, has := now[name]; has {
			var below bool
			now[name], below = merge(value, before[name], changed)
			carried = carried || below
		}
	}
	maps.Copy(now, unknown)
	merged, err := json.Marshal(now)
	return merged, carried && err == nil
}

func mergeLists(stored, before, now []json.RawMessage) (merged []byte, carried bool) {
	for j, i := range origins(before, now) {
		if i != none {
			var below bool
			now[j], below = merge(stored[i], before[i], now[j])
			carried = carried || below
		}
	}
	merged, err := json.Marshal(now)
	return merged, carried && err == nil
}

const (
	none = -1 // the origin of a new element
	// lookAhead bounds the elements with which a changed one is compared.
	lookAhead = 32
)

// A matching says which element of a list has become which.
type matching struct {
	before, now []json.RawMessage
	origin      []int  // for each of now, its index in before
	taken       []bool // for each of before
}

// origins returns for each element of now its index in before. Elements have no identity in JSON, so one is recognised by being unchanged,
// else by a first field that no other has, else by its place between recognised ones and a field that is still the same.
func origins(before, now []json.RawMessage) []int {
	m := matching{before: before, now: now, origin: make([]int, len(now)), taken: make([]bool, len(before))}
	for j := range m.origin {
		m.origin[j] = none
	}
	m.matchUnchanged()
	m.matchByFirstField()
	m.matchByPlace()
	return m.origin
}

func (m *matching) pair(i, j int) { m.origin[j], m.taken[i] = i, true }

func (m *matching) matchUnchanged() {
	if len(m.before) == len(m.now) { // of equal elements, prefer the one in the same place
		for i := range m.now {
			if bytes.Equal(m.before[i], m.now[i]) {
				m.pair(i, i)
			}
		}
	}
	places := map[string][]int{}
	for i, element := range m.before {
		if !m.taken[i] {
			places[string(element)] = append(places[string(element)], i)
		}
	}
	for j, element := range m.now {
		if free := places[string(element)]; len(free) > 0 && m.origin[j] == none {
			m.pair(free[0], j)
			places[string(element)] = free[1:]
		}
	}
}

func (m *matching) matchByFirstField() {
	before := byFirstField(m.before)
	for first, places := range byFirstField(m.now) {
		was := before[first]
		unique := first != "" && len(places) == 1 && len(was) == 1
		if unique && !m.taken[was[0]] && m.origin[places[0]] == none {
			m.pair(was[0], places[0])
		}
	}
}

func byFirstField(list []json.RawMessage) map[string][]int {
	places := map[string][]int{}
	for i, element := range list {
		first := firstField(element)
		places[first] = append(places[first], i)
	}
	return places
}

// firstField returns the text of an object up to the end of its first value; empty for anything else.
func firstField(element []byte) string {
	d := json.NewDecoder(bytes.NewReader(element))
	if open, err := d.Token(); err != nil || open != json.Delim('{') || !d.More() {
		return ""
	}
	if _, err := d.Token(); err != nil || d.Decode(new(json.RawMessage)) != nil {
		return ""
	}
	return string(element[:d.InputOffset()])
}

func (m *matching) matchByPlace() {
	next := 0 // in before, the element after the latest origin
	for j := range m.now {
		if m.origin[j] == none {
			if i := m.mostAlike(next, j); i != none {
				m.pair(i, j)
			} else if m.isReplacedInPlace(next, j) {
				next++
			}
		}
		if m.origin[j] != none {
			next = m.origin[j] + 1
		}
	}
}

func (m *matching) isReplacedInPlace(i, j int) bool {
	return i == j && len(m.before) == len(m.now) && !m.taken[i]
}

// mostAlike searches the unrecognised elements of before that begin at from.
func (m *matching) mostAlike(from, j int) int {
	fields := objectOf(m.now[j])
	if len(fields) < 2 && m.isReplacedInPlace(from, j) { // it has no other field to be recognised by
		return from
	}
	best, most := none, 0
	for i := from; i < min(len(m.before), from+lookAhead) && !m.taken[i]; i++ {
		same := 0
		for name, value := range objectOf(m.before[i]) {
			if bytes.Equal(value, fields[name]) {
				same++
			}
		}
		if same > most {
			best, most = i, same
		}
	}
	return best
}
