package replicated

import (
	"encoding"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/gendac/gendac/behaviours/plumbing/shape"
)

// A referenceWalk visits the pointers, maps and slices of a state that refer to memory, and enters those for which visit returns true.
type referenceWalk struct {
	visit     func(at trail, v reflect.Value) bool
	isOrdered bool // maps are walked in the same order in every process
	changes   bool // visit or mapField sets values
	// mapField gets each map that the tag omitempty can leave out. It may be nil.
	mapField func(at trail, m reflect.Value)
}

// A trail is the way from the state to a value. It is valid only during the visit that gets it.
type trail []turn

// A turn has a text, a map's key, or otherwise an index.
type turn struct {
	text  string
	key   reflect.Value
	index int
}

// String returns the name of the value's place, which is part of stored formats.
func (t trail) String() string {
	name := []byte("state")
	for _, turn := range t {
		switch {
		case turn.text != "":
			name = append(name, turn.text...)
		case turn.key.IsValid():
			name = append(name, "["+textOfKey(turn.key)+"]"...)
		default:
			name = append(name, "["+strconv.Itoa(turn.index)+"]"...)
		}
	}
	return string(name)
}

// over takes a pointer to a state without cycles.
func (w referenceWalk) over(state any) {
	const usualDepth = 16 // a deeper walk allocates at each turn
	w.walk(make(trail, 0, usualDepth), reflect.ValueOf(state))
}

func (w referenceWalk) walk(at trail, v reflect.Value) {
	kind, inside := v.Kind(), insideOf(v.Type())
	if inside.isClosed {
		return
	}
	if kind == reflect.Pointer || kind == reflect.Map || kind == reflect.Slice {
		if e := extentOf(v); v.IsNil() || e.from == e.to || !w.visit(at, v) {
			return
		}
	}
	switch {
	case kind == reflect.Pointer && v.Elem().Kind() != reflect.Struct:
		w.walk(append(at, turn{text: "*"}), v.Elem())
	case kind == reflect.Pointer || (kind == reflect.Interface && !v.IsNil()): // an interface is a oneof
		w.walk(at, v.Elem())
	case kind == reflect.Struct:
		for _, field := range inside.fields {
			next := append(at, turn{text: field.text}) //nolint:gocritic // the fields use the room behind the trail in turn
			if w.mapField != nil && field.isOmittedMap {
				w.mapField(next, v.Field(field.index))
			}
			w.walk(next, v.Field(field.index))
		}
	case !inside.hasOpenElements:
	case kind == reflect.Map:
		w.walkMap(at, v)
	default:
		for i := range v.Len() {
			w.walk(append(at, turn{index: i}), v.Index(i))
		}
	}
}

func (w referenceWalk) walkMap(at trail, m reflect.Value) {
	if w.isOrdered || w.changes {
		for _, key := range sortedKeys(m) {
			item := reflect.ValueOf(pointerTo(m.MapIndex(key.value))).Elem()
			w.walk(append(at, turn{text: "[" + key.text + "]"}), item)
			if w.changes {
				m.SetMapIndex(key.value, item)
			}
		}
		return
	}
	key, item := reflect.New(m.Type().Key()).Elem(), reflect.New(m.Type().Elem()).Elem()
	for entries := m.MapRange(); entries.Next(); {
		key.SetIterKey(entries)
		item.SetIterValue(entries)
		w.walk(append(at, turn{key: key}), item)
	}
}

// An inside says where a referenceWalk has to look in the values of a type.
type inside struct {
	isClosed        bool // nowhere
	hasOpenElements bool
	fields          []openField
}

type openField struct {
	index        int
	text         string // what the field adds to the name of a place
	isOmittedMap bool
}

var insides sync.Map // *inside by reflect.Type

func insideOf(t reflect.Type) *inside {
	if known, has := insides.Load(t); has {
		return known.(*inside)
	}
	in := &inside{isClosed: isClosed(t)}
	if kind := t.Kind(); kind == reflect.Map || kind == reflect.Slice || kind == reflect.Array {
		in.hasOpenElements = !isClosed(t.Elem())
	} else if kind == reflect.Struct {
		for field := range t.Fields() {
			isOmitted := field.IsExported() && isOmittedMap(field)
			isEncoded := field.IsExported() || field.Anonymous
			if isOmitted || (isEncoded && !isClosed(field.Type)) {
				in.fields = append(in.fields, openField{field.Index[0], "." + exactName(field), isOmitted})
			}
		}
	}
	insides.Store(t, in)
	return in
}

func isClosed(t reflect.Type) bool { return encodesItself(t) || !shape.MayDrift(t) }

// A mapKey has a text that is the same in every process.
type mapKey struct {
	value reflect.Value
	text  string
}

func sortedKeys(m reflect.Value) (keys []mapKey) {
	for _, key := range m.MapKeys() {
		keys = append(keys, mapKey{key, textOfKey(key)})
	}
	slices.SortFunc(keys, func(a, b mapKey) int { return strings.Compare(a.text, b.text) })
	return keys
}

func textOfKey(key reflect.Value) string {
	switch {
	case key.Kind() == reflect.String:
		return strconv.QuoteToASCII(key.String())
	case key.CanInt():
		return strconv.FormatInt(key.Int(), 10)
	case key.CanUint():
		return strconv.FormatUint(key.Uint(), 10)
	case isText(key.Type()):
		text, _ := pointerTo(key).(encoding.TextMarshaler).MarshalText() // encoding the state reports an error
		return strconv.QuoteToASCII(string(text))
	default:
		return fmt.Sprint(key)
	}
}
