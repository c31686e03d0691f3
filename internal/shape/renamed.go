package shape

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
)

// CheckRenamed returns ErrChanged if a renamed type would misread a stored value. The argument name is the type's name in the record, such
// as "state main.Wallet", and value is the stored JSON.
//
// The keys of one group may keep different types, so only the value shows which type wrote it. The candidates are the types of the same
// state version that were recorded earlier. The one that knows the most parts of the value is compared with the new type, as in Check,
// unless the new type knows as many.
func (c Contract) CheckRenamed(record []byte, name string, value []byte) error {
	histories, err := parse(record)
	if err != nil {
		return err
	}
	var decoded any
	_ = json.Unmarshal(value, &decoded) // a protobuf message has no parts here, and stores no names
	own, isRecorded := histories[name]
	known := Shape{}
	for path, kinds := range own.Former {
		if len(kinds) > 0 {
			known[path] = kinds[0]
		}
	}
	maps.Copy(known, own.Latest)
	maps.Copy(known, c.Types[name])
	most := known.inLowerCase().partsOf(decoded, "")
	var changes []change
	for _, other := range slices.Sorted(maps.Keys(histories)) {
		h := histories[other]
		isEarlier := !isRecorded || h.Order < own.Order
		if !isEarlier || firstWord(other) != firstWord(name) {
			continue
		}
		if parts := h.Latest.inLowerCase().partsOf(decoded, ""); parts > most {
			most, changes = parts, h.changes(name, c.Types[name])
		}
	}
	return c.refuse(changes)
}

func firstWord(name string) string {
	word, _, _ := strings.Cut(name, " ")
	return word
}

func (s Shape) inLowerCase() Shape {
	lower := make(Shape, len(s))
	for path, kind := range s {
		lower[strings.ToLower(path)] = kind
	}
	return lower
}

// partsOf counts the parts of a decoded value, from a path on, that a shape in lower case has.
func (s Shape) partsOf(value any, path string) int {
	if s[path] == "" {
		return 0
	}
	parts := 1
	switch value := value.(type) {
	case []any:
		for _, element := range value {
			parts += s.partsOf(element, path+"[]")
		}
	case map[string]any:
		for key, element := range value {
			if s[path] == "map" {
				parts += s.partsOf(element, path+"[]")
			} else {
				parts += s.partsOf(element, path+"."+strings.ToLower(key))
			}
		}
	}
	return parts
}

// HasFields reports whether a struct or a message is part of the shape.
func (s Shape) HasFields() bool {
	for path := range s {
		if strings.Contains(path, ".") {
			return true
		}
	}
	return false
}
