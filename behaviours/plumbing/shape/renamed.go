package shape

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// ErrRolledBack says that a later type has stored a value under a field's new name. The value stays stored, and the earlier type may run.
var ErrRolledBack = errors.New("a release that was rolled back has written a renamed field")

// CheckRenamed returns ErrChanged if a renamed type would misread a stored value. The argument name is the type's name in the record, such
// as "state main.Wallet", and value is the stored JSON.
//
// The keys of one group may keep different types, so only the value shows which type wrote it. That type is compared with the new one, as
// in Check. After a rollback the error is ErrRolledBack. A field that was dropped with the renaming passes, whatever later releases add.
func (c Contract) CheckRenamed(record []byte, name string, value []byte) error {
	histories, err := parse(record)
	if err != nil {
		return err
	}
	var decoded any
	_ = json.Unmarshal(value, &decoded) // a protobuf message has no parts here, and stores no names
	own, isRecorded := histories[name]
	writer, isFound := writerOf(decoded, histories, name, c.Types[name])
	isRollback := isRecorded && writer.Order >= own.Order
	wasHarmless := isRecorded && len(writer.changes(name, own.first())) == 0
	if !isFound || wasHarmless {
		return nil
	}
	changes := writer.changes(name, c.Types[name])
	if isRollback && len(changes) > 0 {
		return fmt.Errorf("%w: %s", ErrRolledBack, changes[0].text)
	}
	return c.refuse(changes)
}

func (h history) first() Shape {
	if h.First != nil {
		return h.First
	}
	return h.Latest
}

// writerOf returns the type of the same state version that fits a value best, among those that know a part which the named type never had.
// It must know more parts than the named type, or else have all its fields in the value, as it has when both types have written it.
func writerOf(value any, histories map[string]history, name string, own Shape) (writer history, isFound bool) {
	known := Shape{}
	for path, kinds := range histories[name].Former {
		if len(kinds) > 0 {
			known[path] = kinds[0]
		}
	}
	maps.Copy(known, histories[name].Latest)
	maps.Copy(known, own)
	ownFit := fitOf(known, value)
	var best fit
	for _, other := range slices.Sorted(maps.Keys(histories)) {
		if firstWord(other) != firstWord(name) {
			continue
		}
		h := histories[other]
		f := fitOf(h.Latest, value)
		isCandidate := f.exceeds(ownFit) && (len(f.parts) > len(ownFit.parts) || f.absent == 0)
		if isCandidate && cmp.Or(len(f.parts)-len(best.parts), best.absent-f.absent, writer.Order-h.Order) > 0 {
			writer, best = h, f
		}
	}
	return writer, best.parts != nil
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

// A fit says how well a shape describes a decoded value.
type fit struct {
	parts  map[string]any // a sample of each part of the value that the shape has, by its path in lower case
	absent int            // how many fields of the shape the value's objects lack
}

func fitOf(s Shape, value any) fit {
	s = s.inLowerCase()
	f := fit{parts: map[string]any{}}
	f.add(s, value, "")
	for path := range s {
		_, has := f.parts[path]
		dot := strings.LastIndex(path, ".")
		isField := dot >= 0 && !strings.HasSuffix(path, "]")
		if isField && !has && f.parts[path[:dot]] != nil {
			f.absent++
		}
	}
	return f
}

func (f fit) add(s Shape, value any, path string) {
	if s[path] == "" {
		return
	}
	if f.parts[path] == nil {
		f.parts[path] = value
	}
	switch value := value.(type) {
	case []any:
		for _, element := range value {
			f.add(s, element, path+"[]")
		}
	case map[string]any:
		for key, element := range value {
			if s[path] == "map" {
				f.add(s, element, path+"[]")
			} else {
				f.add(s, element, path+"."+strings.ToLower(key))
			}
		}
	}
}

// exceeds reports whether the fit has a part that the other lacks.
func (f fit) exceeds(other fit) bool {
	for path := range f.parts {
		if _, has := other.parts[path]; !has {
			return true
		}
	}
	return false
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
