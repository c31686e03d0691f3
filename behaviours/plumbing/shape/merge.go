package shape

import (
	"encoding/json"
	"maps"
	"slices"
)

// Merge returns a record with what a copy of it knows in addition, or the same bytes if that is nothing. Histories only grow, so a copy
// that knows a further part or change of a type is the later one, and decides that type's latest shape. Either may be empty.
func Merge(record, copied []byte) ([]byte, error) {
	histories, err := parse(record)
	if err != nil {
		return nil, err
	}
	others, err := parse(copied)
	if err != nil {
		return nil, err
	}
	hasGrown := false
	for name, other := range others {
		if own := histories[name]; !own.knowsAll(other) || other.Changes > own.Changes {
			histories[name], hasGrown = other.withKindsOf(own), true
		}
	}
	if !hasGrown {
		return record, nil
	}
	return json.Marshal(histories)
}

// IsPartOf reports whether the latest shapes of a record have every part of the contract's types.
func (c Contract) IsPartOf(record []byte) bool {
	histories, _ := parse(record) // a record that cannot be read has no part
	for name, own := range c.Types {
		for path, kind := range own {
			if histories[name].Latest[path] != kind {
				return false
			}
		}
	}
	return true
}

// kinds yields each path with each kind that it has had.
func (h history) kinds(yield func(path, kind string) bool) {
	for path, kinds := range h.Former {
		for _, kind := range kinds {
			if !yield(path, kind) {
				return
			}
		}
	}
	maps.All(h.Latest)(yield)
}

func (h history) knows(path, kind string) bool {
	return h.Latest[path] == kind || slices.Contains(h.Former[path], kind)
}

func (h history) knowsAll(other history) bool {
	for path, kind := range other.kinds {
		if !h.knows(path, kind) {
			return false
		}
	}
	return true
}

// withKindsOf adds the kinds of another history as former ones.
func (h history) withKindsOf(other history) history {
	if h.Former == nil {
		h.Former = map[string][]string{}
	}
	for path, kind := range other.kinds {
		if !h.knows(path, kind) {
			h.Former[path] = append(h.Former[path], kind)
		}
	}
	return h
}
