package shape

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// ErrChanged says that a program would misread what an earlier release has stored.
var ErrChanged = errors.New("a stored type has changed")

// A Contract is what one release stores in one group.
type Contract struct {
	Types    map[string]Shape // by a name that stays the same from release to release
	Accept   []string         // the changes to which the program consents, as Check names them
	Messages []string         // the names in Types of all messages that the group handles; nil if they are not known
}

// StateName names a version of a group's state. A migration begins a new version, which is not compared with the former one.
func StateName(version int) string {
	if version <= 1 {
		return "state"
	}
	return "state@" + strconv.Itoa(version)
}

// A history is what the releases so far have stored under one name. A record is the JSON of the histories, by name.
type history struct {
	Latest Shape `json:"latest"` // of the release that has started last
	// Former has the other kinds that each path has had. A release that has run before thus passes again, so a rollback is never refused.
	Former map[string][]string `json:"former,omitempty"`
	Order  int                 `json:"order,omitempty"` // how many names the record had before this one
	// First is the shape with which the name came, if that was after other names and the shape has changed since.
	First Shape `json:"first,omitempty"`
	// Changes counts how often Latest has changed, so that Merge can tell the later of two histories.
	Changes int `json:"changes,omitempty"`
	// Precise is false if a release that knows only coarse kinds has written the history.
	Precise bool `json:"precise,omitempty"`
	// Handled says whether the name is among the Messages of the latest release. It is nil if no release has said so.
	Handled *bool `json:"handled,omitempty"`
}

func parse(record []byte) (map[string]history, error) {
	var histories map[string]history
	if err := json.Unmarshal(record, &histories); err != nil && len(record) > 0 {
		return nil, fmt.Errorf("the record of the stored types cannot be read: %w", err)
	}
	if histories == nil {
		histories = map[string]history{}
	}
	return histories, nil
}

// Check compares the contract with a record, which may be empty. Its ErrChanged names the first change, and the consent for all.
func (c Contract) Check(record []byte) error {
	histories, err := parse(record)
	if err != nil {
		return err
	}
	var changes []change
	for _, name := range slices.Sorted(maps.Keys(c.Types)) {
		changes = append(changes, histories[name].changes(name, c.Types[name])...)
	}
	return c.refuse(append(changes, c.renamedMessages(histories)...))
}

// renamedMessages returns the messages that go while a new one comes. Pending messages are stored under their names.
func (c Contract) renamedMessages(histories map[string]history) (changes []change) {
	for _, gone := range slices.Sorted(maps.Keys(histories)) {
		h := histories[gone]
		if c.Types[gone] != nil {
			continue
		}
		isSuccessor := func(name string) bool {
			if _, isKnown := histories[name]; isKnown {
				return false
			}
			if h.Handled != nil {
				return *h.Handled
			}
			return !h.Precise && !strings.ContainsAny(gone, " @") && maps.Equal(h.Latest, c.Types[name])
		}
		if i := slices.IndexFunc(c.Messages, isSuccessor); i >= 0 {
			changes = append(changes, change{fmt.Sprintf("the message %s is gone and %s is new", gone, c.Messages[i]), gone + " dropped"})
		}
	}
	return changes
}

// refuse returns ErrChanged unless the contract accepts all the changes.
func (c Contract) refuse(changes []change) error {
	var first string
	var consents []string
	for _, ch := range changes {
		if slices.Contains(c.Accept, ch.consent) {
			continue
		}
		if len(consents) == 0 {
			first = ch.text
		}
		consents = append(consents, strconv.Quote(ch.consent))
	}
	if len(consents) == 0 {
		return nil
	}
	return fmt.Errorf("%w: %s; undo that, migrate the data, or add to Accept: %s", ErrChanged, first, strings.Join(consents, ", "))
}

// Enter returns the record after the release of the contract has started. The same record and contract give the same bytes.
func (c Contract) Enter(record []byte) ([]byte, error) {
	histories, err := parse(record)
	if err != nil {
		return nil, err
	}
	recorded := len(histories)
	for name, own := range c.Types {
		next := history{Latest: own, Former: map[string][]string{}, Order: recorded, Precise: true}
		if h, isKnown := histories[name]; isKnown {
			next.Order, next.First = h.Order, h.First
			next.Changes, next.Handled = h.Changes, h.Handled
			if !maps.Equal(h.Latest, own) {
				next.Changes++
			}
			if h.Order > 0 && h.First == nil && !maps.Equal(h.Latest, own) {
				next.First = h.Latest
			}
		}
		maps.Copy(next.Former, histories[name].Former)
		for path, kind := range histories[name].Latest {
			if own[path] != kind && !slices.Contains(next.Former[path], kind) {
				next.Former[path] = append(next.Former[path], kind)
			}
		}
		histories[name] = next
	}
	for name, h := range histories {
		if c.Messages != nil {
			h.Handled = new(slices.Contains(c.Messages, name))
			histories[name] = h
		}
	}
	return json.Marshal(histories)
}

type change struct{ text, consent string }

// changes returns the parts that are retyped, and those that go while others come. Like JSON, it ignores the case of names.
func (h history) changes(name string, own Shape) (changes []change) {
	had, has := map[string][]string{}, map[string]bool{}
	for path, kinds := range h.Former {
		had[strings.ToLower(path)] = append(had[strings.ToLower(path)], kinds...)
	}
	for path, kind := range h.Latest {
		had[strings.ToLower(path)] = append(had[strings.ToLower(path)], kind)
	}
	var judged, comes []string // the parts of a judged path need no verdict of their own
	for _, path := range slices.Sorted(maps.Keys(own)) {
		kind, kinds := own[path], had[strings.ToLower(path)]
		has[strings.ToLower(path)] = true
		switch {
		case isWithin(path, judged):
		case len(kinds) == 0:
			judged, comes = append(judged, path), append(comes, path)
		case kind == custom:
			judged = append(judged, path)
		case !h.Precise && slices.Contains(kinds, coarse(kind)):
		case !slices.Contains(kinds, kind) && !widens(kinds[len(kinds)-1], kind, own[""] == "message"):
			judged = append(judged, path)
			changes = append(changes, change{fmt.Sprintf("%s%s was %s and is %s", name, path, kinds[len(kinds)-1], kind), name + path + " " + kind})
		}
	}
	for _, path := range slices.Sorted(maps.Keys(h.Latest)) {
		if len(comes) > 0 && !has[strings.ToLower(path)] && !isWithin(path, judged) {
			judged = append(judged, path)
			changes = append(changes, change{fmt.Sprintf("%s%s is gone and %s%s is new", name, path, name, comes[0]), name + path + " dropped"})
		}
	}
	return changes
}

func isWithin(path string, outers []string) bool {
	return slices.ContainsFunc(outers, func(outer string) bool {
		return strings.HasPrefix(path, outer+".") || strings.HasPrefix(path, outer+"[")
	})
}

// wider has, for a kind, the next kinds that read all its values from JSON.
var wider = map[string][]string{
	"int8": {"int16"}, "int16": {"int32", "float32"}, "int32": {"int64", "float64"},
	"uint8": {"uint16", "int16"}, "uint16": {"uint32", "int32", "float32"}, "uint32": {"uint64", "int64", "float64"},
	"float32": {"float64"}, text: {"string"}, "time": {"string"},
}

// widens reports whether a kind reads every value of a former one.
func widens(was, is string, isProto bool) bool {
	if length, wasArray := strings.CutPrefix(was, array); wasArray {
		before, _ := strconv.Atoi(length)
		after, _ := strconv.Atoi(strings.TrimPrefix(is, array)) // zero for any other kind
		return is == "list" || after > before
	}
	if isProto && strings.HasPrefix(is, "float") { // each float has a wire type of its own
		return false
	}
	return slices.ContainsFunc(wider[was], func(next string) bool { return next == is || widens(next, is, isProto) })
}
