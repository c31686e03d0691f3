package replicated

import (
	"cmp"
	"encoding"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/gendac/gendac/behaviours/plumbing/shape"
)

// sharing has each place of a state whose pointer, map or slice is also in an earlier place, with that place. Decoding makes copies of them,
// and a later request would change only one. It is a stored format.
type sharing map[string]string

// A reference is the memory that a pointer, map or slice refers to.
type reference struct {
	from, to uintptr
	of       reflect.Type
}

// sharingOf takes a pointer to a state without cycles. It fails if references overlap only in part, since a snapshot cannot keep that.
// Pieces of one []byte are an exception: they are what parsing leaves, and become copies.
func sharingOf(state any) (sharing, error) {
	if shape.CheckSharing("state", state) == nil { // this check is quicker than the search below
		return nil, nil
	}
	shared, first := sharing{}, map[reference]string{}
	var all []reference
	referenceWalk{visit: func(place string, v reflect.Value) bool {
		r := referenceOf(v)
		if earlier, isKnown := first[r]; isKnown {
			shared[place] = earlier
			return false
		}
		first[r] = place
		if !isBytes(r.of) {
			all = append(all, r)
		}
		return true
	}}.walk("state", reflect.ValueOf(state))
	slices.SortStableFunc(all, func(a, b reference) int { return cmp.Compare(a.from, b.from) })
	for i := 1; i < len(all); i++ {
		if all[i].from < all[i-1].to {
			return nil, fmt.Errorf("%.200s and %.200s share a part of their memory: keep an index or a copy in one place", first[all[i-1]], first[all[i]])
		}
	}
	return shared, nil
}

func referenceOf(v reflect.Value) reference {
	size := uintptr(1)
	if v.Kind() == reflect.Pointer {
		size = v.Type().Elem().Size()
	} else if v.Kind() == reflect.Slice {
		size = uintptr(v.Len()) * v.Type().Elem().Size()
	}
	return reference{v.Pointer(), v.Pointer() + size, v.Type()}
}

// restore makes the places of a decoded state share their memory again.
func (s sharing) restore(state any) {
	if len(s) == 0 {
		return
	}
	first := map[string]reflect.Value{}
	for _, earlier := range s {
		first[earlier] = reflect.Value{}
	}
	referenceWalk{changes: true, visit: func(place string, v reflect.Value) bool {
		place = cmp.Or(s[place], place)
		switch known, isShared := first[place]; {
		case !isShared || !v.CanSet():
		case !known.IsValid():
			if v.Kind() == reflect.Slice {
				v.SetCap(v.Len()) // or an append in one place would overwrite one in another
			}
			first[place] = v
		case known.Type() == v.Type():
			v.Set(known)
			return false
		}
		return true
	}}.walk("state", reflect.ValueOf(state))
}

// A referenceWalk visits the pointers, maps and slices of a value that refer to memory, and enters those for which visit returns true.
type referenceWalk struct {
	visit   func(place string, v reflect.Value) bool
	changes bool // visit or mapField sets values
	// mapField gets each map that the tag omitempty can leave out. It may be nil.
	mapField func(place string, m reflect.Value)
}

func (w referenceWalk) walk(place string, v reflect.Value) {
	kind := v.Kind()
	if encodesItself(v.Type()) || !shape.MayDrift(v.Type()) {
		return
	}
	if kind == reflect.Pointer || kind == reflect.Map || kind == reflect.Slice {
		if r := referenceOf(v); v.IsNil() || r.from == r.to || !w.visit(place, v) {
			return
		}
	}
	switch {
	case kind == reflect.Pointer && v.Elem().Kind() != reflect.Struct:
		w.walk(place+"*", v.Elem())
	case kind == reflect.Pointer || (kind == reflect.Interface && !v.IsNil()): // an interface is a oneof
		w.walk(place, v.Elem())
	case kind == reflect.Struct:
		for field, value := range v.Fields() {
			if w.mapField != nil && field.IsExported() && isOmittedMap(field) {
				w.mapField(place+"."+exactName(field), value)
			}
			if field.IsExported() || field.Anonymous {
				w.walk(place+"."+exactName(field), value)
			}
		}
	case kind == reflect.Interface || !shape.MayDrift(v.Type().Elem()):
	case kind == reflect.Map:
		for _, key := range sortedKeys(v) {
			item := reflect.ValueOf(pointerTo(v.MapIndex(key.value))).Elem()
			w.walk(place+"["+key.text+"]", item)
			if w.changes {
				v.SetMapIndex(key.value, item)
			}
		}
	default:
		for i := range v.Len() {
			w.walk(place+"["+strconv.Itoa(i)+"]", v.Index(i))
		}
	}
}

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
